import { describe, expect, it } from 'vitest';
import { defaultRunOptions, makePlan } from '../../../src/main/orchestrator/engine/make-plan.ts';
import type {
  Desired,
  Phase,
  ReadTools,
  Step,
  UndoStep,
} from '../../../src/main/orchestrator/engine/phase.ts';
import {
  nodesRemovedBy,
  type PastRun,
  planRollback,
} from '../../../src/main/orchestrator/engine/plan-rollback.ts';
import { joinFirstAgent } from '../../../src/main/orchestrator/operations/converge/join-nodes.ts';
import { onboard } from '../../../src/main/orchestrator/operations/onboard/index.ts';
import { joinsOnce, nodesReady, onCanary } from '../../../src/main/orchestrator/operations/onboard/join.ts';
import { watchJoin } from '../../../src/main/orchestrator/operations/onboard/watch-join.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { ClusterNode } from '../../../src/main/ports/cluster-api.ts';
import type { NodeChange } from '../../../src/shared/model/change.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { Node } from '../../../src/shared/model/node.ts';
import { stepsToUndo } from '../../../src/shared/model/rollback.ts';
import { summarizeGroups } from '../../../src/shared/rules/runs/summarize-groups.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';
import { changeOf } from '../../support/node-change.ts';

const root = rootContext();
const ctx = { ...root, clock: { ...root.clock, now: () => 0, sleep: async () => undefined } };
const cluster = clusterRow({ installStage: 'completed' });
const s1 = nodeRow('s1', 'server', { isInitial: true, status: 'active' });
const [s2, a1, a2] = [nodeRow('s2', 'server'), nodeRow('a1', 'agent'), nodeRow('a2', 'agent')];

function joining(added: readonly Node[], more: Partial<NodeChange> = {}): Desired {
  return {
    cluster,
    nodes: [s1, ...added],
    limit: added.map(({ hostname }) => hostname),
    changes: added.map(({ id, hostname, role }) =>
      changeOf('join', hostname, { nodeId: id, role: role ?? 'agent', ...more }),
    ),
    targets: new Map([[a1.id, { credential: { auth: { method: 'key' } } }]]),
  } as unknown as Desired;
}

function stepsOf(desired: Desired, skip = new Map<string, string>()): readonly string[] {
  const options = { ...defaultRunOptions, skip };
  return makePlan({ operation: onboard, desired, findings: [], madeAt: '', options })
    .phases.filter((phase) => phase.skip === null)
    .flatMap(({ batches }) => batches.flat().map(({ id }) => id));
}

describe('the canary', () => {
  const relevant = (id: string) => /^join|canary/.test(id);

  it('passes the network, storage and monitoring checks before any other node joins', () => {
    expect(stepsOf(joining([s2, a1, a2])).filter(relevant)).toEqual([
      'join-first-agent/a1',
      'check-canary-network/a1',
      'check-canary-storage/a1',
      'check-canary-monitoring/a1',
      'join-servers/s2',
      'join-agents/a2',
    ]);
  });

  it('is checked only once if it is the only node', () => {
    expect(stepsOf(joining([a1])).filter(relevant)).toEqual(['join-first-agent/a1']);
  });

  it('has no check that the user skipped', () => {
    expect(stepsOf(joining([a1, a2]), new Map([['check-storage', 'known']])).join()).not.toContain('storage');
  });

  it('needs no API at a resume, unless it was installed again', async () => {
    const saved = new Map<string, string>();
    const check = (installationStartedAt: string, state: string) =>
      onCanary<Phase>({ ...nodesReady, verify: async () => ({ state, evidence: '' }) as never }).verify(
        ctx,
        { node: a1 } as Step,
        {
          nodeById: () => ({ ...a1, installationStartedAt }),
          runData: { read: (name: string) => saved.get(name) ?? null, save: saved.set.bind(saved) },
        } as unknown as ReadTools,
      );
    await check('first', 'met');
    expect([(await check('first', 'pending')).state, (await check('second', 'pending')).state]).toEqual([
      'met',
      'pending',
    ]);
  });
});

describe('a script for new hosts', () => {
  const list = [{ name: 'disks', runOn: 'new-hosts', script: 'true' }];
  const scripts = (desired: Desired) =>
    stepsOf({
      ...desired,
      cluster: {
        ...cluster,
        onboarding: { scripts: { preValidation: list, postValidation: list } },
      } as never,
    }).filter((id) => id.includes('disks'));

  it('never runs on a member that is checked again', () => {
    expect(scripts({ ...joining([]), limit: ['s1'] })).toEqual([]);
  });

  it('runs on a watched host only after its join', () => {
    expect(scripts(joining([a1], { watch: 'new' }))).toEqual(['post-scripts.disks/a1']);
  });
});

describe('the summary', () => {
  const { groups = [] } = onboard;

  it('has nine groups, which contain every phase except the report', () => {
    const ids = onboard.phases.map(({ id }) => id).filter((id) => id !== 'report');
    expect(groups).toHaveLength(9);
    expect(groups.flatMap(({ phaseIds }) => phaseIds).toSorted()).toEqual(ids.toSorted());
  });

  it('does not call a group done while one of its phases is open', () => {
    const times = { startedAt: '2026-01-01T00:00:00Z', finishedAt: '2026-01-01T00:00:02Z' };
    const planned = [{ id: 'check-canary-storage' }, { id: 'check-storage' }];
    const summary = summarizeGroups(groups, planned, [
      { phaseId: 'check-canary-storage', status: 'done', ...times },
    ]);
    expect(summary[3]).toMatchObject({ id: 'storage_integration', status: 'pending', durationMs: 2000 });
  });
});

describe('a join by other tooling', () => {
  const desired = joining([a1], { watch: 'new' });
  const step = { node: a1, nodeId: a1.id, appliedAt: 0 } as Step;
  const registered = (more: Partial<ClusterNode> = {}) =>
    ({
      name: 'a1',
      internalIp: a1.internalIp,
      kubeletVersion: cluster.version,
      labels: {},
      conditions: [{ type: 'Ready', status: 'True' }],
      ...more,
    }) as ClusterNode;
  const toolsWith = (
    nodes: readonly ClusterNode[],
    output: string | MusterError = '',
    more: Partial<Desired> = {},
  ) =>
    ({
      desired: { ...desired, ...more },
      nodeById: () => a1,
      liveCluster: async () => ({ isReachable: true, via: s1, nodes }),
      hosts: {
        reader: async () => {
          if (output instanceof MusterError) throw output;
          return { read: async () => ({ stdout: output }) };
        },
      },
    }) as unknown as ReadTools;

  it('needs no host and no bundle before it starts', () => {
    expect(
      stepsOf(desired)
        .filter((id) => id.endsWith('/a1'))
        .slice(0, 3),
    ).toEqual(['activate-gitops/a1', 'watch-join/a1', 'take-over-nodes/a1']);
  });

  it("counts as this run's although it was over before the phase started", async () => {
    const tools = toolsWith([registered()]);
    expect((await watchJoin.verify(ctx, { ...step, appliedAt: null }, tools)).state).toBe('pending');
    expect((await watchJoin.verify(ctx, step, tools)).state).toBe('met');
  });

  it.each([
    [[registered({ name: 'localhost' })], '', 'has joined under another name, localhost'],
    [[registered(), registered({ name: 'a1.site' })], '', 'has joined under another name, a1.site'],
    [[registered({ internalIp: '10.9.9.9' })], '', 'has joined from 10.9.9.9'],
    [[registered({ kubeletVersion: 'v1.0.0' })], '', 'has joined with v1.0.0'],
    [[registered({ labels: { 'node-role.kubernetes.io/control-plane': 'true' } })], '', 'as a server'],
    [[], 'status: error', 'cloud-init has failed on a1'],
  ])('fails at once if waiting cannot help: %#', async (nodes, output, text) => {
    expect(await watchJoin.verify(ctx, step, toolsWith(nodes, output))).toMatchObject({
      error: { message: expect.stringContaining(text) },
    });
  });

  it('waits for a key to be accepted, but never repeats a rejected password', async () => {
    const rejected = new MusterError('host-login', 'rejected');
    expect(await watchJoin.verify(ctx, step, toolsWith([], rejected))).toMatchObject({
      waitingFor: 'a login on a1',
    });
    const targets = new Map([[a1.id, { credential: { auth: { method: 'password' } } }]]) as never;
    await expect(watchJoin.verify(ctx, step, toolsWith([], rejected, { targets }))).rejects.toBe(rejected);
  });

  it('is rolled back without touching another machine of the same name', async () => {
    const tools = toolsWith([registered({ internalIp: '10.9.9.9' })]);
    expect(await watchJoin.rollback?.isUndone(ctx, step as UndoStep, tools)).toMatchObject({ state: 'met' });
  });

  it('is rolled back if the run stopped after its commit, before the watch started', () => {
    const plan = makePlan({ operation: onboard, desired, findings: [], madeAt: '' });
    const undoneAfter = (started: string) => {
      const steps = plan.phases.flatMap(({ id: phaseId, batches }) =>
        batches.flat().map(({ id, nodeId }) => ({
          stepId: id,
          phaseId,
          nodeId,
          status: 'pending',
          before: phaseId === started ? {} : null,
        })),
      );
      const past = { run: { plan }, steps } as unknown as PastRun;
      return stepsToUndo(
        planRollback({ past, operation: onboard, limit: { kind: 'all' }, initialServer: null }),
      ).map(({ stepId }) => stepId);
    };
    expect(undoneAfter('activate-gitops')).toEqual(['watch-join/a1', 'activate-gitops/a1']);
    expect(undoneAfter('none')).toEqual([]);
  });

  it.each([
    ['new', [a1.id]],
    ['member', []],
  ] as const)('leaves the cluster in a rollback only if it is new: %s', (watch, removed) => {
    const phases = [{ batches: [[{ action: 'undo', phaseId: 'watch-join', nodeId: a1.id }]] }];
    expect([...nodesRemovedBy({ phases } as never, onboard, joining([a1], { watch }).changes)]).toEqual(
      removed,
    );
  });

  it('cannot be combined with fixes on the host', async () => {
    const tools = toolsWith([], '', { watchJoin: true, fix: true });
    await expect(onboard.observe?.(ctx, tools)).rejects.toThrow('cannot fix hosts that other tooling joins');
  });

  it('is never taken for the join that Muster planned', async () => {
    const tools = toolsWith([registered()], 'LoadState=loaded');
    await expect(joinsOnce(joinFirstAgent).verify(ctx, step, tools)).rejects.toThrow(
      'Other tooling has installed a1',
    );
  });
});
