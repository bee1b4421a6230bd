import { describe, expect, it } from 'vitest';
import type {
  PreviewTools,
  ReadTools,
  Step,
  WriteTools,
} from '../../../src/main/orchestrator/engine/phase.ts';
import { deleteSecrets } from '../../../src/main/orchestrator/operations/uninstall/index.ts';
import { connect, gatherFacts } from '../../../src/main/orchestrator/phases/connect.ts';
import { apiIsReady, serverMayJoin } from '../../../src/main/orchestrator/phases/distribution-node.ts';
import { stageBundle } from '../../../src/main/orchestrator/phases/stage-bundle.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { HostTarget } from '../../../src/main/ports/host-target.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { commandStep } from '../../../src/shared/model/fix.ts';
import { stepIdSchema } from '../../../src/shared/model/ids.ts';
import type { Node } from '../../../src/shared/model/node.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';
import { etcdAnswers } from '../../support/etcd-answers.ts';
import { sampleCredential, sampleFacts } from '../../support/site-samples.ts';

const nodes = [nodeRow('a1', 'agent'), nodeRow('a2', 'agent')];

function stepOn(node: Node): Step {
  return { id: stepIdSchema.parse(`x/${node.hostname}`), nodeId: node.id, title: 'x', node, appliedAt: null };
}

function targetOf(node: Node): HostTarget {
  const { id: nodeId, hostname: name, internalIp: address } = node;
  return { nodeId, name, address, port: 22, credential: sampleCredential(), jump: null };
}

/** Tools with only the given parts. */
function toolsWith(parts: object): WriteTools {
  const targets = new Map(nodes.map((node) => [node.id, targetOf(node)]));
  const desired = { cluster: clusterRow(), nodes, targets };
  // The phases under test use nothing else.
  return { desired, startedAt: new Date(0).toISOString(), ...parts } as unknown as WriteTools;
}

describe('connecting', () => {
  const [node = nodeRow('a1', 'agent')] = nodes;
  const check = (error: MusterError, msAfterStart: number) => {
    const tools: ReadTools = toolsWith({ hosts: { reader: () => Promise.reject(error) } });
    const clock = { now: () => msAfterStart, sleep: () => Promise.resolve() };
    return connect.verify(rootContext({ clock }), stepOn(node), tools);
  };
  const unreachable = new MusterError('host-unreachable', 'a1 did not answer.', { retryable: true });

  it('retries an unreachable host, and says which one it is waiting for', async () => {
    expect(await check(unreachable, 1000)).toEqual({
      state: 'pending',
      waitingFor: 'a1 to respond',
      reason: 'a1 did not answer.',
    });
  });

  it('gives up soon, with the connection error instead of a timeout', async () => {
    expect(await check(unreachable, 6000)).toEqual({ state: 'failed', error: unreachable });
  });

  it('does not retry a rejected login', async () => {
    const refused = new MusterError('host-login', 'a1 does not accept the key.');
    await expect(check(refused, 0)).rejects.toBe(refused);
  });
});

describe('gathering facts', () => {
  const fault = new MusterError('host-unreachable', 'a1 went away.', { retryable: true });
  const kept: string[] = [];
  const tools = () =>
    toolsWith({
      hosts: {
        facts: (_ctx: unknown, { name }: HostTarget) =>
          name === 'a1' ? Promise.reject(fault) : Promise.resolve(sampleFacts()),
      },
      saveFacts: (id: string) => void kept.push(id),
    });
  const check = (node: Node) => gatherFacts.verify(rootContext(), stepOn(node), tools());

  it('saves the facts, and fails immediately for an unreachable host', async () => {
    const [lost, there] = await Promise.all(nodes.map(check));
    expect(lost).toEqual({ state: 'failed', error: fault });
    expect(there).toMatchObject({ state: 'met', evidence: expect.stringMatching(/ CPU, .* GiB$/) });
    expect(kept).toEqual(['node-a2']);
  });
});

describe('staging a bundle', () => {
  const [node = nodeRow('a1', 'agent')] = nodes;
  const kubelet = {
    name: 'a1',
    kubeletVersion: clusterRow().version,
    conditions: [{ type: 'Ready', status: 'True' }],
  };
  const check = async ({ installed, appliedAt = null }: { installed: string; appliedAt?: number | null }) => {
    const asked: string[] = [];
    const read = (_ctx: unknown, { argv }: { readonly argv: readonly string[] }) => {
      asked.push(argv.join(' '));
      const stdout = argv.includes('--version')
        ? `rke2 version ${installed} (abc)`
        : 'ActiveState=active\nLoadState=loaded\n';
      return Promise.resolve({ exitCode: 0, stdout, stderr: '' });
    };
    let summed = 0;
    const { desired, ...rest } = toolsWith({
      hosts: { reader: () => Promise.resolve({ read }) },
      nodeById: () => node,
      liveCluster: () => Promise.resolve({ isReachable: true, via: node, nodes: [kubelet] }),
      bundles: {
        filesFor: () => [],
        findGaps: () => {
          summed += 1;
          return Promise.resolve([]);
        },
      },
    });
    const bundle = { path: '/media/usb', files: [] };
    const tools = { ...rest, desired: { ...desired, cluster: clusterRow(), bundle } } as unknown as ReadTools;
    const result = await stageBundle.verify(rootContext(), { ...stepOn(node), appliedAt: appliedAt }, tools);
    return { verdict: result, summed, asked };
  };

  it('computes no checksums on a node that has already joined', async () => {
    const { verdict: result, summed } = await check({ installed: clusterRow().version });
    expect(result).toMatchObject({ state: 'met', evidence: expect.stringContaining('not needed') });
    expect(summed).toBe(0);
  });

  it('verifies checksums on a node with another version', async () => {
    const { verdict: result, summed } = await check({ installed: 'v1.1.1+rke2r1' });
    expect(result).toMatchObject({ state: 'met', evidence: expect.stringContaining('checksums match') });
    expect(summed).toBe(1);
  });

  it('always verifies checksums after an upload', async () => {
    const { summed, asked } = await check({ installed: clusterRow().version, appliedAt: 1 });
    expect(summed).toBe(1);
    expect(asked).toEqual([]);
  });
});

describe('a dry run of staging', () => {
  const files = ['k3s', 'images.tar.zst', 'install.sh'].map((name) => ({ name, sizeBytes: 3 * 2 ** 20 }));
  const [node = nodeRow('a1', 'agent')] = nodes;

  const previewOf = (gaps: readonly (readonly [index: number, reason: string])[]) => {
    const { desired, ...rest } = toolsWith({
      hosts: { reader: () => Promise.resolve({}) },
      nodeById: () => node,
      bundles: {
        stagingDirectory: '/staged',
        filesFor: () => files,
        findGaps: () => Promise.resolve(gaps.map(([index, reason]) => ({ file: files[index], reason }))),
      },
    });
    const bundle = { path: '/media/usb', files: [] };
    const tools = {
      ...rest,
      desired: { ...desired, cluster: clusterRow(), bundle },
    } as unknown as PreviewTools;
    return stageBundle.preview?.(rootContext(), [stepOn(node)], tools);
  };

  it('lists the files to upload and those they would replace', async () => {
    expect(
      await previewOf([
        [0, 'missing'],
        [1, 'checksum'],
      ]),
    ).toEqual([
      {
        nodeId: node.id,
        would: 'change',
        text: 'Upload 2 of 3 bundle files, 6 MiB',
        diff: '# Upload bundle\n+/staged/k3s (3 MiB)\n-/staged/images.tar.zst (wrong checksum)\n+/staged/images.tar.zst (3 MiB)\n',
      },
    ]);
  });

  it('reports no changes if nothing is missing', async () => {
    expect(await previewOf([])).toMatchObject([{ would: 'nothing', diff: null }]);
  });
});

describe('a gate that keeps nodes from joining', () => {
  it('names the server that is down, and says what to do if it is permanently lost', async () => {
    const joining = nodeRow('s4', 'server');
    const all = [...['s1', 's2', 's3'].map((name) => nodeRow(name, 'server', { status: 'active' })), joining];
    const tools = toolsWith({
      desired: {
        cluster: clusterRow(),
        nodes: all,
        targets: new Map(all.map((node) => [node.id, targetOf(node)])),
      },
      clusterAccess: etcdAnswers({ s1: 'down', s2: 'up', s3: 'up' }),
      nodeById: (id: string) => all.find((node) => node.id === id),
    });
    expect(await serverMayJoin(rootContext(), [stepOn(joining)], tools)).toMatchObject({
      state: 'pending',
      waitingFor: 'a safe time for s4 to join etcd',
      fix: ['Start s1 again.', commandStep('If a server is permanently lost', 'remove', 's1')],
    });
  });

  it('holds agents back while the API is unreachable', async () => {
    const tools = toolsWith({ liveCluster: async () => ({ isReachable: false, reason: 'refused' }) });
    expect(await apiIsReady(rootContext(), nodes.map(stepOn), tools)).toMatchObject({
      state: 'pending',
      reason: 'refused',
    });
  });
});

describe('deleting the secrets of a cluster', () => {
  it('works on a laptop that has no key to decrypt them', async () => {
    const kept = new Set(['cluster-token', 'cluster-kubeconfig']);
    const vault = {
      has: ({ kind }: { kind: string }) => kept.has(kind),
      open: () => {
        throw new MusterError('secret-sealed', 'The key is not here.');
      },
      forget: ({ kind }: { kind: string }) => kept.delete(kind),
    };
    const tools = toolsWith({ vault, desired: { cluster: clusterRow() } });
    const step = { id: stepIdSchema.parse('x'), nodeId: null, title: 'x', node: null, appliedAt: null };
    expect((await deleteSecrets.verify(rootContext(), step, tools)).state).toBe('pending');
    await deleteSecrets.run(rootContext(), [step], tools);
    expect((await deleteSecrets.verify(rootContext(), step, tools)).state).toBe('met');
  });
});
