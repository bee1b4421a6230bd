import { describe, expect, it } from 'vitest';
import type { CheckResult, LiveCluster, ReadTools } from '../../../src/main/orchestrator/engine/phase.ts';
import { verifyCluster } from '../../../src/main/orchestrator/operations/converge/verify-cluster.ts';
import { distributionAbsent } from '../../../src/main/orchestrator/waits/distribution-absent.ts';
import {
  installedVersion,
  parseProperties,
  parseVersion,
  unitActive,
} from '../../../src/main/orchestrator/waits/distribution-running.ts';
import { serverVotes } from '../../../src/main/orchestrator/waits/etcd.ts';
import { firstUnmet } from '../../../src/main/orchestrator/waits/first-unmet.ts';
import { createLiveCluster } from '../../../src/main/orchestrator/waits/live-cluster.ts';
import { nodeReady } from '../../../src/main/orchestrator/waits/node-conditions.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { ClusterNode, NodeCondition } from '../../../src/main/ports/cluster-api.ts';
import type { ReadCommand } from '../../../src/main/ports/commands.ts';
import type { HostTarget } from '../../../src/main/ports/host-target.ts';
import type { ReadRunner } from '../../../src/main/ports/hosts.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { Node } from '../../../src/shared/model/node.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';
import { etcdAnswers, etcdMember } from '../../support/etcd-answers.ts';
import { sampleFacts } from '../../support/site-samples.ts';

const cluster = clusterRow();
const server = nodeRow('s2', 'server');

function condition(
  type: string,
  status: NodeCondition['status'],
  reason = 'Because',
  message = '',
): NodeCondition {
  return { type, status, reason, message, lastHeartbeatTime: null };
}

function live(changes: Partial<ClusterNode> = {}): LiveCluster {
  const node: ClusterNode = {
    name: 's2',
    labels: {},
    annotations: {},
    taints: [],
    conditions: [condition('Ready', 'True'), condition('EtcdIsVoter', 'True')],
    unschedulable: false,
    deleting: false,
    kubeletVersion: cluster.version,
    bootId: 'boot',
    uid: 'u1',
    resourceVersion: '1',
    internalIp: server.internalIp,
    ...changes,
  };
  return { isReachable: true, via: server, nodes: [node] };
}

describe('a node counts as Ready', () => {
  const cases: readonly [string, LiveCluster, string | null][] = [
    ['when its condition says True', live(), null],
    [
      'not while it is Unknown',
      live({ conditions: [condition('Ready', 'Unknown', 'NodeStatusUnknown')] }),
      'Ready is Unknown (NodeStatusUnknown)',
    ],
    [
      'not while its network is missing',
      live({ conditions: [condition('Ready', 'False', 'KubeletNotReady', 'cni plugin not initialized')] }),
      'the CNI canal has not started on it',
    ],
    ['not without conditions', live({ conditions: [] }), 'it has no Ready condition yet'],
    ['not when the cluster does not know it', live({ name: 'other' }), 'it has not registered yet'],
    ['not while it is deleted', live({ deleting: true }), 'it is being deleted'],
    [
      'not in another version',
      live({ kubeletVersion: 'v1.19.0' }),
      'its kubelet is v1.19.0, expected v1.20.2+rke2r1',
    ],
    ['not when the API does not answer', { isReachable: false, reason: 'refused' }, 'refused'],
  ];
  it.each(cases)('%s', (_name, state, reason) => {
    const result = nodeReady(state, server, cluster);
    expect(result.state).toBe(reason === null ? 'met' : 'pending');
    expect(result.state === 'pending' ? result.reason : null).toBe(reason);
  });
});

it.each([
  ['rke2', 'calico', /muster logs s2 --list.*helm-install-rke2-calico/],
  ['k3s', 'flannel', /muster logs s2 --unit k3s`/],
  ['k3s', 'none', /Install your CNI/],
] as const)('names the log to read when the CNI of %s with %s does not start', (distribution, cni, fix) => {
  const message = 'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady';
  const state = live({ conditions: [condition('Ready', 'False', 'KubeletNotReady', message)] });
  expect(JSON.stringify(nodeReady(state, server, { ...cluster, distribution, cni }))).toMatch(fix);
});

describe('a server is an etcd voter', () => {
  it.each([
    ['when its own etcd lists it as one', etcdAnswers({ s2: 'up' }), { state: 'met' }],
    [
      'not as a learner',
      { etcdMembers: async () => [etcdMember('s2', true)] },
      { state: 'pending', reason: 'it is a learner' },
    ],
    [
      'not if it is no member',
      { etcdMembers: async () => [etcdMember('s1')] },
      { state: 'pending', reason: 'it is not a member' },
    ],
    [
      'not while only other servers answer',
      etcdAnswers({ s1: 'up', s2: 'down' }),
      { state: 'pending', waitingFor: 's2 to become an etcd voter' },
    ],
  ])('%s', async (_name, clusterAccess, expected) => {
    const desired = { cluster, targets: new Map([[server.id, { name: 's2' }]]) };
    const tools = { desired, clusterAccess } as unknown as ReadTools; // The check uses nothing else.
    expect(await serverVotes(rootContext(), server, tools)).toMatchObject(expected);
  });
});

describe('a list of conditions', () => {
  it('stops at the first unmet one', async () => {
    const checked: string[] = [];
    const check = (name: string, result: CheckResult) => () => {
      checked.push(name);
      return result;
    };
    const result = await firstUnmet([
      check('a', { state: 'met', evidence: 'a' }),
      check('b', { state: 'pending', waitingFor: 'b', reason: 'slow' }),
      check('c', { state: 'met', evidence: 'c' }),
    ]);
    expect(result).toMatchObject({ waitingFor: 'b' });
    expect(checked).toEqual(['a', 'b']);
  });
});

describe('the live cluster', () => {
  const ask = (error: MusterError) => {
    const initial = nodeRow('s1', 'server', { isInitial: true });
    const target = { name: 's1' } as HostTarget; // Only passed through.
    return createLiveCluster({
      desired: { ...siteOf(initial), targets: new Map([[initial.id, target]]) },
      clusterAccess: {
        connect: () => Promise.reject(error),
        connectDirectly: () => Promise.reject(error),
        readUserKubeconfig: () => Promise.reject(error),
        adminKubeconfig: () => Promise.reject(error),
        etcdMembers: () => Promise.reject(error),
        etcdLeader: async () => null,
        removeEtcdMember: () => Promise.reject(error),
        namesMissingFromCertificate: () => Promise.reject(error),
        close: () => Promise.resolve(),
      },
      nodeById: () => initial,
    })(rootContext());
  };
  const siteOf = (node: Node) => ({
    site: { id: node.siteId, name: 'site', notes: '' },
    cluster,
    nodes: [node],
    bundle: null,
  });

  it('is waited for while no server is reachable', async () => {
    const unreachable = new MusterError('cluster-api', 'The API on s1 does not answer.', { retryable: true });
    expect(await ask(unreachable)).toEqual({ isReachable: false, reason: 'The API on s1 does not answer.' });
  });

  it('fails immediately if a host key has changed', async () => {
    const changed = new MusterError('host-key-changed', 'The host key of s1 has changed.');
    await expect(ask(changed)).rejects.toBe(changed);
  });

  it('is verified although it has nodes that are not in the site file', async () => {
    const initial = nodeRow('s2', 'server', { isInitial: true });
    const found = live();
    const stranger = { ...(found.isReachable ? found.nodes : [])[0], name: 'stray' } as ClusterNode;
    const tools = {
      desired: { ...siteOf(initial), targets: new Map([[initial.id, { name: 's2' }]]) },
      nodeById: () => initial,
      clusterAccess: etcdAnswers({ s2: 'up' }),
      liveCluster: async () => ({
        isReachable: true,
        via: initial,
        nodes: [...(found.isReachable ? found.nodes : []), stranger],
      }),
    } as unknown as ReadTools; // The phase uses nothing else.
    const [[step] = []] = verifyCluster.plan(tools.desired);
    if (step === undefined) throw new Error('the phase has no step');
    expect(
      await verifyCluster.verify(rootContext(), { ...step, node: null, appliedAt: null }, tools),
    ).toEqual({
      state: 'met',
      evidence: '1 node Ready, 1 voter, v1.20.2+rke2r1',
    });
  });
});

/** Responds like a host. Any other command is a mistake in the test. */
function runnerThat(answers: { readonly unit: string; readonly journal?: string }): ReadRunner {
  return {
    // The conditions under test never use the target.
    target: undefined as never,
    read: async (_ctx, { argv }: ReadCommand) => {
      if (argv[0] === 'systemctl') return { exitCode: 0, stdout: answers.unit, stderr: '' };
      if (argv[0] === 'journalctl' && answers.journal !== undefined) {
        return { exitCode: 0, stdout: answers.journal, stderr: '' };
      }
      throw new Error(`unexpected command ${argv.join(' ')}`);
    },
  };
}

function unit(activeState: string, loadState = 'loaded'): string {
  return `LoadState=${loadState}\nActiveState=${activeState}\nSubState=auto-restart\n`;
}

describe('a unit', () => {
  const check = (runner: ReadRunner, since: number | null) =>
    unitActive(rootContext(), { runner, node: server, unit: 'rke2-server', since });

  it('is met when it is active', async () => {
    expect((await check(runnerThat({ unit: unit('active') }), 1)).state).toBe('met');
  });

  it('is pending with its state before the step is applied', async () => {
    expect(await check(runnerThat({ unit: unit('activating') }), null)).toMatchObject({
      state: 'pending',
      waitingFor: 'rke2-server on s2',
      reason: 'activating (auto-restart)',
    });
    expect(await check(runnerThat({ unit: unit('inactive', 'not-found') }), null)).toMatchObject({
      reason: 'not installed',
    });
  });

  it('fails immediately on a fatal journal message', async () => {
    const journal =
      'time="2026-01-02T03:04:05Z" level=fatal msg="Error: preparing server: failed to validate token: token CA hash does not match the Cluster CA certificate hash: a != b"\n';
    const result = await check(runnerThat({ unit: unit('activating'), journal }), 1);
    expect(result.state).toBe('failed');
    expect(result.state === 'failed' ? result.error.message : '').toMatch(
      /^s2: The join token is for a different cluster/,
    );
    expect(result.state === 'failed' ? result.error.fix : []).toHaveLength(1);
  });

  it.each([
    [1, 'pending'],
    [2, 'pending'],
    [3, 'failed'],
  ])('with three restarts and %i exits in this attempt is %s', async (exits, state) => {
    const exit = 'level=fatal msg="Shutdown request received: apiserver exited"\n';
    const start = `Starting rke2...\n${exit}a.service: Main process exited\na.service: Scheduled restart job\n`;
    const status = `${unit('activating')}NRestarts=3\nInvocationID=${'a'.repeat(32)}\n`;
    const current = runnerThat({ unit: status, journal: exit });
    const all = runnerThat({ unit: status, journal: start.repeat(exits) });
    const read: ReadRunner['read'] = (ctx, command) =>
      (command.argv.at(-1)?.startsWith('_SYSTEMD_INVOCATION_ID') ? current : all).read(ctx, command);
    expect((await check({ ...current, read }, 1)).state).toBe(state);
  });

  it('reads only the journal of its current invocation', async () => {
    const asked: string[] = [];
    const invocation = '0123456789abcdef0123456789abcdef';
    const runner = runnerThat({ unit: `${unit('activating')}InvocationID=${invocation}\n`, journal: '' });
    const listening: ReadRunner = {
      ...runner,
      read: (ctx, command) => {
        asked.push(command.argv.join(' '));
        return runner.read(ctx, command);
      },
    };
    await check(listening, 1);
    expect(asked.at(-1)).toMatch(
      new RegExp(`^journalctl .*--unit rke2-server _SYSTEMD_INVOCATION_ID=${invocation}$`),
    );
  });

  it('reports the last informative journal line while it may still start', async () => {
    const journal =
      'time="2026-01-02T03:04:05Z" level=error msg="Failed to validate connection to cluster at https://10.0.0.1:9345: failed to get CA certs: dial tcp 10.0.0.1:9345: connect: connection refused"\n';
    const result = await check(runnerThat({ unit: unit('activating'), journal }), 1);
    expect(result).toMatchObject({
      state: 'pending',
      reason: expect.stringContaining('connection refused'),
    });
  });
});

describe('RKE2 or K3s is uninstalled from a host', () => {
  /** A host with these units and paths. */
  const check = (there: { readonly units?: readonly string[]; readonly paths?: readonly string[] }) => {
    const runner: ReadRunner = {
      target: { name: 's2' } as HostTarget,
      read: async (_ctx, { argv }: ReadCommand) => {
        const [program] = argv;
        const output = (stdout: string) => ({ exitCode: 0, stdout, stderr: '' });
        if (program === 'systemctl') {
          const units = argv.slice(argv.indexOf('--') + 1);
          const state = (unit: string) => ((there.units ?? []).includes(unit) ? 'loaded' : 'not-found');
          return output(units.map((unit) => `Id=${unit}\nLoadState=${state(unit)}\n`).join('\n'));
        }
        if (program !== 'find') throw new Error(argv.join(' '));
        return output(argv.filter((path) => (there.paths ?? []).includes(path)).join('\n'));
      },
    };
    return distributionAbsent(rootContext(), { runner, node: server, cluster });
  };

  it('when no unit or file is left, regardless of the data directory', async () => {
    expect((await check({ paths: [cluster.dataDir] })).state).toBe('met');
  });

  it.each([
    ['unit rke2-agent', { units: ['rke2-agent.service'] }],
    ['/etc/rancher/rke2/config.yaml', { paths: ['/etc/rancher/rke2/config.yaml'] }],
    ['/var/lib/muster/install.json', { paths: ['/var/lib/muster/install.json'] }],
  ])('not while %s exists', async (left, there) => {
    expect(await check(there)).toMatchObject({ state: 'pending', reason: `${left} still exists` });
  });
});

describe('the version on a host', () => {
  const { distribution, version } = cluster;
  const runStart = '2026-03-01T08:00:00.000Z';
  const seen = (observedAt: string, found: string): Node => ({
    ...server,
    facts: sampleFacts({ observedAt, installed: [{ distribution, version: found, paths: [], units: [] }] }),
  });
  const check = async (node: Node, factsSince: string | null) => {
    let asked = 0;
    const runner: ReadRunner = {
      target: { name: 's2' } as HostTarget,
      read: async () => {
        asked += 1;
        return { exitCode: 0, stdout: `${distribution} version ${version} (abc)\n`, stderr: '' };
      },
    };
    const result = await installedVersion(rootContext(), { runner, node, cluster, factsSince });
    return { state: result.state, asked };
  };

  it('is taken from the facts of this run, without running the binary again', async () => {
    expect(await check(seen(runStart, version), runStart)).toEqual({ state: 'met', asked: 0 });
  });

  it.each([
    ['facts of an earlier run', seen('2026-03-01T07:59:59.999Z', version), runStart],
    ['facts that say another version', seen(runStart, 'v1.0.0+rke2r1'), runStart],
    ['no facts', server, runStart],
    ['a step that has acted', seen(runStart, version), null],
  ])('is read from the host with %s', async (_what, node, factsSince) => {
    expect(await check(node, factsSince)).toEqual({ state: 'met', asked: 1 });
  });
});

describe('command output', () => {
  it('is parsed', () => {
    expect(parseVersion('rke2 version v1.36.4+rke2r1 (abc)\ngo version go1.24 X:boringcrypto\n')).toBe(
      'v1.36.4+rke2r1',
    );
    expect(parseVersion('k3s: not found')).toBeNull();
    expect(parseProperties('A=1\nB=x=y\n\nC\n')).toEqual(
      new Map([
        ['A', '1'],
        ['B', 'x=y'],
      ]),
    );
  });
});
