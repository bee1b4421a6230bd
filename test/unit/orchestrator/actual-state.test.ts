import { describe, expect, it } from 'vitest';
import type { LiveCluster, ReadTools } from '../../../src/main/orchestrator/engine/phase.ts';
import { compareWithActual, readActualState } from '../../../src/main/orchestrator/phases/actual-state.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { type ErrorCode, MusterError } from '../../../src/shared/model/error.ts';
import type { Node, NodeStatus } from '../../../src/shared/model/node.ts';
import { clusterRow, nodeRow, sampleFacts } from '../../support/descriptions.ts';
import { etcdAnswers } from '../../support/etcd-answers.ts';

const version = 'v1.20.2+rke2r1';
const newer = 'v1.21.3+rke2r1';
const difference = { setting: 'cni', actual: 'a', desired: 'b', kind: 'immutable' } as const;

function serverWith(changes: Partial<Node>, installed: string | null = version): Node {
  const units = installed === null ? [] : [{ name: 'rke2-server', active: 'active', enabled: 'enabled' }];
  const found = { distribution: 'rke2', version: installed, paths: ['/etc/rancher/rke2'], units } as const;
  const facts = sampleFacts({ installed: [{ ...found, paths: [...found.paths] }] });
  return nodeRow('s1', 'server', { isInitial: true, status: 'active', facts, ...changes });
}

interface ClusterState {
  readonly node: Node;
  readonly installStage?: 'none' | 'completed';
  readonly version?: string;
  /** Null if the API is unreachable. */
  readonly running?: string | null;
  readonly ready?: boolean;
  readonly reading?: ErrorCode;
  readonly tlsSans?: string[];
}

/** Findings as `F145 block s1: …`. */
async function findingsFor(clusterState: ClusterState): Promise<readonly string[]> {
  const { node, running = version, ready = true, installStage = 'completed', tlsSans = [] } = clusterState;
  const live: LiveCluster =
    running === null
      ? { isReachable: false, reason: 'connection refused' }
      : {
          isReachable: true,
          via: node,
          nodes: [
            {
              name: node.hostname,
              labels: {},
              annotations: {},
              taints: [],
              conditions: [
                {
                  type: 'Ready',
                  status: ready ? 'True' : 'False',
                  reason: '',
                  message: '',
                  lastHeartbeatTime: null,
                },
              ],
              unschedulable: false,
              deleting: false,
              kubeletVersion: running,
              bootId: 'b',
              uid: 'u1',
              resourceVersion: '1',
              internalIp: node.internalIp,
            },
          ],
        };
  const read = () =>
    clusterState.reading === undefined
      ? Promise.resolve({ exitCode: 0, stdout: 'ActiveState=active', stderr: '' })
      : Promise.reject(new MusterError(clusterState.reading, 'It failed.', { detail: 'password: secret' }));
  const tools = {
    desired: {
      cluster: clusterRow({ installStage, version: clusterState.version ?? version, tlsSans }),
      nodes: [node],
      targets: new Map([[node.id, { name: 's1' }]]),
      mayCreateCluster: true,
    },
    hosts: { reader: () => Promise.resolve({ read }) },
    vault: { open: () => null },
    liveCluster: () => Promise.resolve(live),
    nodeById: () => node,
    clusterAccess: {
      ...etcdAnswers({ s1: 'up' }),
      namesMissingFromCertificate: () => Promise.reject(new MusterError('host-unreachable', 'No answer.')),
    },
    readSecrets: async () => new Map(),
    installedSettings: { compare: () => ({ differences: [difference], managed: node }) },
    // The comparison uses nothing else.
  } as unknown as ReadTools;
  const actual = await readActualState(rootContext(), tools, async () => node.facts ?? sampleFacts());
  const { findings } = await compareWithActual(rootContext(), actual, tools);
  return findings.map(({ rule, severity, subject, fact }) => `${rule} ${severity} ${subject.name}: ${fact}`);
}

const file =
  'F145 block s1: cni cannot change after the install: it is a on the host, but the site file says b';

describe('comparing installed nodes', () => {
  it('blocks a setting that cannot be applied', async () => {
    expect(await findingsFor({ node: serverWith({}) })).toEqual([file]);
  });

  it('compares the files if the API is unreachable, and says what is unknown', async () => {
    expect(await findingsFor({ node: serverWith({}), running: null })).toEqual([
      file,
      'F145 warn edge: labels, taints and running versions are unknown: connection refused',
    ]);
  });

  it.each<[string, Partial<ClusterState>, NodeStatus, boolean]>([
    ['never installed', {}, 'pending', false],
    ['taken out', {}, 'removed', false],
    ['half installed', { ready: false, installStage: 'none' }, 'failed', false],
    ['half installed, with an unknown version', { running: null, installStage: 'none' }, 'installing', false],
    ['Ready, though its run was stopped', { installStage: 'none' }, 'failed', true],
    ['the initial server of a finished cluster, found down by a later run', { ready: false }, 'failed', true],
  ])('checks a node that is %s: %s', async (_what, clusterState, status, compared) => {
    const findings = await findingsFor({ node: serverWith({ status }), ...clusterState });
    expect(findings.includes(file)).toBe(compared);
  });

  it('reports an API certificate that cannot be read, instead of assuming that it has all names', async () => {
    expect(await findingsFor({ node: serverWith({}), tlsSans: ['api.site'] })).toContain(
      'F233 warn s1: its TLS names are unknown: No answer.',
    );
  });

  it('ignores a host with a new disk', async () => {
    expect(await findingsFor({ node: serverWith({}, null) })).toEqual([]);
  });

  it('blocks if the files cannot be read, without showing their content', async () => {
    const findings = await findingsFor({ node: serverWith({}), reading: 'remote-command' });
    expect(findings).toContain('F145 block s1: its settings cannot be read: It failed.');
    expect(findings.join()).not.toContain('secret');
  });
});

describe('the version of installed nodes', () => {
  const versions = async (
    clusterState: Partial<ClusterState>,
    installed = version,
    status: NodeStatus = 'active',
  ) =>
    (await findingsFor({ node: serverWith({ status }, installed), ...clusterState })).filter((text) =>
      text.startsWith('F146'),
    );

  it.each<[string, Partial<ClusterState>, string, string]>([
    [
      'a newer one in the site file',
      { version: newer },
      version,
      `RKE2 ${version} is installed and running; the site file says ${newer}`,
    ],
    [
      'one that was installed and not started',
      { version: newer },
      newer,
      `RKE2 ${newer} is installed, but ${version} is running; the site file says ${newer}`,
    ],
    [
      'the same, with the site file unchanged',
      {},
      newer,
      `RKE2 ${newer} is installed, but ${version} is running; the site file says ${version}`,
    ],
    [
      'one that is down',
      { version: newer, running: null },
      version,
      `RKE2 ${version} is installed; the site file says ${newer}`,
    ],
  ])('blocks %s', async (_what, clusterState, installed, seen) => {
    expect(await versions(clusterState, installed)).toEqual([`F146 block s1: ${seen}`]);
  });

  it('blocks if a node with an unfinished install has another version', async () => {
    const clusterState = { version: newer, ready: false, installStage: 'none' } as const;
    expect(await versions(clusterState, version, 'failed')).toHaveLength(1);
  });

  it('passes if it matches', async () => {
    expect(await versions({})).toEqual([]);
  });
});
