import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ChangingPhase } from '../../../src/main/orchestrator/engine/phase.ts';
import { nodeOf } from '../../../src/main/orchestrator/phases/steps.ts';
import { cancelledError, rootContext } from '../../../src/main/platform/call-context.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { RunId } from '../../../src/shared/model/ids.ts';
import type { RunStep } from '../../../src/shared/model/run.ts';
import { type EngineHarness, engineHarness } from '../../support/engine-harness.ts';
import { type ToyState, toyPhase } from '../../support/toy-phase.ts';

let harness: EngineHarness;
let toys: ToyState;

beforeEach(() => {
  harness = engineHarness({ servers: 3, agents: 2 });
  toys = { done: new Set(), log: [] };
});
afterEach(() => harness.close());

function statuses(steps: readonly RunStep[]): Record<string, string> {
  return Object.fromEntries(steps.map(({ stepId, status }) => [stepId, status]));
}

const installing = { during: 'installing', after: 'active' } as const;

describe('a run', () => {
  it('applies every step once, in batch order, and ends as done', async () => {
    const result = await harness.run({ phases: [toyPhase(toys, { size: 2 })] });
    expect(result).toMatchObject({ status: 'done', error: null });
    expect(toys.log).toEqual(['toy: s1 s2', 'toy: s3 a1', 'toy: a2']);
    expect(new Set(Object.values(statuses(harness.journal.steps(result.run.id))))).toEqual(new Set(['done']));
    expect(harness.journal.run(result.run.id)?.status).toBe('done');
  });

  it('ends as unchanged, without applying anything, if the desired state is already met', async () => {
    const phases = [toyPhase(toys)];
    await harness.run({ phases });
    toys.log.length = 0;
    const second = await harness.run({ phases });
    expect(second.status).toBe('unchanged');
    expect(toys.log).toEqual([]);
    expect(new Set(Object.values(statuses(harness.journal.steps(second.run.id))))).toEqual(
      new Set(['unchanged']),
    );
  });

  it('continues after a failure without repeating completed steps', async () => {
    const broken = await harness.run({ phases: [toyPhase(toys, { size: 1, fails: new Set(['s3']) })] });
    expect(broken.status).toBe('stopped');
    expect(broken.error?.message).toBe('s3: the toy broke');
    expect(broken.error?.fix).toEqual(['Get another.']);
    expect(toys.log).toEqual(['toy: s1', 'toy: s2', 'toy: s3']);
    toys.log.length = 0;
    const second = await harness.run({ phases: [toyPhase(toys, { size: 1 })] });
    expect(second.status).toBe('done');
    expect(toys.log).toEqual(['toy: s3', 'toy: a1', 'toy: a2']);
  });

  it('gives every step of a batch an outcome before it stops, and leaves later ones pending', async () => {
    const phases = [toyPhase(toys, { fails: new Set(['s2', 'a1']) }), toyPhase(toys, { id: 'later' })];
    const result = await harness.run({ phases });
    expect(result.error?.message).toBe('s2: the toy broke (and 1 more in the same phase)');
    expect(statuses(harness.journal.steps(result.run.id))).toMatchObject({
      'toy/s1': 'done',
      'toy/s2': 'failed',
      'toy/s3': 'done',
      'toy/a1': 'failed',
      'toy/a2': 'done',
      'later/s1': 'pending',
    });
    expect(harness.journal.phases(result.run.id).map(({ status }) => status)).toEqual(['failed', 'pending']);
  });

  it('does not change a host that it cannot check, and says why', async () => {
    const torn = new MusterError('remote-command', 's2 does not say.', { fix: 'Look there.' });
    const toy = toyPhase(toys);
    const verify: ChangingPhase['verify'] = (ctx, step, tools) =>
      nodeOf(step).hostname === 's2' ? Promise.reject(torn) : toy.verify(ctx, step, tools);
    const result = await harness.run({ phases: [{ ...toy, nodeStatus: installing, verify }] });
    expect(result).toMatchObject({ status: 'stopped', error: { message: 's2 does not say.' } });
    expect(toys.log).toEqual(['toy: s1 s3 a1 a2']);
    const row = harness.journal.steps(result.run.id).find(({ stepId }) => stepId === 'toy/s2');
    expect(row).toMatchObject({ status: 'failed', attempt: 0, error: { code: 'remote-command' } });
    expect(harness.desired.nodes.map(({ id }) => harness.nodeById(id).status)[1]).toBe('pending');
  });

  it('retries a check after a transient error, and does not treat a bug as an unmet condition', async () => {
    toys.done.add('toy/s1');
    const toy = toyPhase(toys, { nodes: ({ nodes }) => nodes.slice(0, 1) });
    const unreachable = new MusterError('host-unreachable', 's1 is away.', { retryable: true });
    const faults: unknown[] = [unreachable, unreachable];
    const verify: ChangingPhase['verify'] = async (ctx, step, tools) => {
      if (faults.length > 0) throw faults.pop();
      return toy.verify(ctx, step, tools);
    };
    const phases = [{ ...toy, verify }];
    const first = await harness.run({ phases });
    expect(harness.journal.steps(first.run.id).map(({ status }) => status)).toEqual(['unchanged']);
    faults.push(unreachable, unreachable, unreachable);
    expect((await harness.run({ phases })).error).toMatchObject({ code: 'host-unreachable' });
    faults.push(new TypeError('undefined is not a host'));
    expect((await harness.run({ phases })).error).toMatchObject({ code: 'internal' });
    expect(toys.log).toEqual([]);
  });

  it('waits for the other steps of a batch if the journal rejects one outcome', async () => {
    const full = new MusterError('disk-full', "The laptop's disk is full.");
    const result = await harness.run(
      { phases: [toyPhase(toys, { checksUntilMet: 5 })] },
      {
        crash: (point, { stepId }) => {
          if (point === 'step-applied' && stepId === 'toy/s1') throw full;
        },
      },
    );
    expect(result).toMatchObject({ status: 'stopped', error: full });
    const steps = harness.journal.steps(result.run.id);
    expect(steps.map(({ status }) => status).filter((status) => status !== 'done')).toEqual(['running']);
  });

  it('waits until the condition is met, and reports the reason meanwhile', async () => {
    const result = await harness.run({
      phases: [toyPhase(toys, { checksUntilMet: 3, nodes: ({ nodes }) => nodes.slice(0, 1) })],
    });
    const waits = harness.journal
      .events(result.run.id, 0, 1000)
      .flatMap(({ body }) => (body.type === 'step' && body.status === 'waiting' ? [body.lastReason] : []));
    expect(waits).toEqual(['check 0', 'check 1', 'check 2']);
    expect(result.status).toBe('done');
  });

  it('says what it was waiting for when a phase times out', async () => {
    const result = await harness.run(
      { phases: [toyPhase(toys, { stuck: new Set(['a2']) })] },
      { deadlineMs: 80 },
    );
    expect(result.status).toBe('stopped');
    expect(result.error?.code).toBe('deadline');
    expect(result.error?.message).toMatch(
      /^a2: The phase "Toy toy" took longer than 1 s\. It was waiting for a2 to play; last status: check \d+$/,
    );
    expect(statuses(harness.journal.steps(result.run.id))['toy/a2']).toBe('failed');
  });

  it("uses the site file's timeout, also if it was edited after the plan was made", async () => {
    const phases = [toyPhase(toys, { stuck: new Set(['a2']) })];
    const { run } = await harness.run({ phases }, { deadlineMs: 80 });
    harness.desired.cluster.timeouts = { toy: 1.6 / 60 };
    expect((await harness.resume(run.id, { phases })).error?.message).toContain('took longer than 2 s');
  });

  it('stops immediately when the user cancels', async () => {
    const stop = new AbortController();
    harness.journal.onDidAppend((events) => {
      const waits = events.some(({ body }) => body.type === 'step' && body.status === 'waiting');
      if (waits) stop.abort(cancelledError());
    });
    const phases = [toyPhase(toys, { stuck: new Set(['s1']) }), toyPhase(toys, { id: 'later' })];
    const result = await harness.run({ phases }, { ctx: rootContext({ signal: stop.signal }) });
    expect(result).toMatchObject({
      status: 'cancelled',
      error: { fix: [{ action: 'resume', target: 'edge' }] },
    });
    expect(statuses(harness.journal.steps(result.run.id))).toMatchObject({
      'toy/s1': 'interrupted',
      'later/s1': 'pending',
    });
    expect(toys.log).toEqual(['toy: s1 s2 s3 a1 a2']);
  });

  it('applies a step only when its gate is met', async () => {
    let checks = 0;
    const gate = async () => {
      checks += 1;
      return checks > 2
        ? ({ state: 'met', evidence: 'open' } as const)
        : ({ state: 'pending', waitingFor: 'the gate', reason: `shut ${checks}` } as const);
    };
    const result = await harness.run({ phases: [toyPhase(toys, { gate })] });
    expect(result.status).toBe('done');
    expect(checks).toBe(3);
  });
});

describe('a cluster', () => {
  const phases = () => [
    { ...toyPhase(toys, { id: 'first' }), installStage: 'joining-servers' as const },
    { ...toyPhase(toys, { id: 'last' }), installStage: 'completed' as const },
  ];
  const stages = (runId: RunId) =>
    harness.journal
      .events(runId, 0, 1000)
      .flatMap(({ body }) => (body.type === 'cluster' ? [body.installStage] : []));

  it('reaches its install stages in order, and never returns to an earlier one when checked again', async () => {
    const first = await harness.run({ phases: phases() });
    expect(stages(first.run.id)).toEqual(['joining-servers', 'completed']);
    const second = await harness.run({ phases: phases() });
    expect(second.status).toBe('unchanged');
    expect(stages(second.run.id)).toEqual([]);
    expect(harness.stores.clusters.byId(harness.desired.cluster.id)?.installStage).toBe('completed');
  });
});

describe('a node', () => {
  it('is installing during its step and active once the step is done', async () => {
    const result = await harness.run({ phases: [toyPhase(toys, { size: 1, nodeStatus: installing })] });
    const moves = harness.journal
      .events(result.run.id, 0, 1000)
      .flatMap(({ body }) =>
        body.type === 'node' ? [`${harness.nodeById(body.nodeId).hostname} ${body.status}`] : [],
      );
    expect(moves.slice(0, 4)).toEqual(['s1 installing', 's1 active', 's2 installing', 's2 active']);
    expect(harness.stores.nodes.ofCluster(harness.desired.cluster.id).map(({ status }) => status)).toEqual(
      Array(5).fill('active'),
    );
  });

  it('stays pending when an uninstall fails on a host that was never installed', async () => {
    const nodeStatus = { during: 'draining', after: 'removed' } as const;
    await harness.run({ phases: [toyPhase(toys, { nodeStatus, fails: new Set(['a1']) })] });
    const left = harness.stores.nodes.ofCluster(harness.desired.cluster.id);
    expect(left).toMatchObject([{ hostname: 'a1', status: 'pending' }]);
  });

  it('is failed with the reason when its step fails, and active again after a successful run', async () => {
    await harness.run({ phases: [toyPhase(toys, { nodeStatus: installing, fails: new Set(['a1']) })] });
    const failed = harness.stores.nodes
      .ofCluster(harness.desired.cluster.id)
      .find(({ hostname }) => hostname === 'a1');
    expect(failed).toMatchObject({ status: 'failed', installationError: 'the toy broke' });
    await harness.run({ phases: [toyPhase(toys, { nodeStatus: installing })] });
    const retried = harness.stores.nodes
      .ofCluster(harness.desired.cluster.id)
      .find(({ hostname }) => hostname === 'a1');
    expect(retried).toMatchObject({ status: 'active', installationError: null });
  });

  it('becomes active when it is already in the desired state', async () => {
    for (const node of harness.desired.nodes) toys.done.add(`toy/${node.hostname}`);
    const result = await harness.run({ phases: [toyPhase(toys, { nodeStatus: installing })] });
    expect(result.status).toBe('unchanged');
    expect(toys.log).toEqual([]);
    expect(harness.stores.nodes.ofCluster(harness.desired.cluster.id).map(({ status }) => status)).toEqual(
      Array(5).fill('active'),
    );
  });
});
