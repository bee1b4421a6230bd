import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { executeDryRun } from '../../../src/main/orchestrator/engine/dry-run.ts';
import { defaultRunOptions, makePlan } from '../../../src/main/orchestrator/engine/make-plan.ts';
import type {
  ChangingPhase,
  CheckResult,
  Phase,
  Preview,
  PreviewTools,
  ReadOnlyPhase,
} from '../../../src/main/orchestrator/engine/phase.ts';
import { inOneBatch, nodeOf } from '../../../src/main/orchestrator/phases/steps.ts';
import { cancelledError, rootContext } from '../../../src/main/platform/call-context.ts';
import { type DryRunLine, nothingToDo } from '../../../src/shared/model/dry-run.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { install as installInfo } from '../../../src/shared/operations/install.ts';
import { type EngineHarness, engineHarness } from '../../support/engine-harness.ts';
import { type ToyState, toyPhase } from '../../support/toy-phase.ts';

let harness: EngineHarness;
let toys: ToyState;

beforeEach(() => {
  harness = engineHarness({ servers: 1, agents: 1 });
  toys = { done: new Set(), log: [] };
});
afterEach(() => harness.close());

interface DryRunOptions {
  readonly ctx?: ReturnType<typeof rootContext>;
  readonly skip?: ReadonlyMap<string, string>;
  readonly deadlineMs?: number;
}

async function check(phases: readonly Phase[], { ctx, skip, deadlineMs = 2000 }: DryRunOptions = {}) {
  const operation = { ...installInfo, phases } as const;
  const plan = makePlan({
    operation,
    desired: harness.desired,
    findings: [],
    deadlineMs: deadlineMs,
    madeAt: new Date(0).toISOString(),
    options: { ...defaultRunOptions, ...(skip && { skip }) },
  });
  const lines: DryRunLine[] = [];
  // The toy phases use no other tools.
  const tools = { desired: harness.desired, nodeById: harness.nodeById } as unknown as PreviewTools;
  const result = await executeDryRun(ctx ?? rootContext(), plan, operation, {
    tools,
    pollMs: 2,
    parallel: 5,
    onLine: (line) => lines.push(line),
  });
  return { ...result, reported: lines.flatMap(describeLine), lines };
}

function describeLine(line: DryRunLine): string[] {
  if (line.type === 'phase') return [`# ${line.title} ${line.number}/${line.of}`];
  return [`${line.host} ${line.status}: ${line.text}`];
}

/** A read-only phase with the same result for every host. */
function readOnlyPhase(verify: () => Promise<CheckResult>, id = 'seeing'): ReadOnlyPhase {
  return {
    kind: 'observe',
    id,
    title: `See ${id}`,
    purpose: 'See.',
    undo: 'Nothing.',
    plan: ({ nodes }) => inOneBatch(id, nodes, ({ hostname }) => `See ${hostname}`),
    verify,
  };
}

const isMet = async (): Promise<CheckResult> => ({ state: 'met', evidence: 'as it should be' });
const isBroken = new MusterError('node-failed', 'it broke', { fix: 'Fix it.' });

function previewing(preview: Omit<Preview, 'nodeId'>): NonNullable<ChangingPhase['preview']> {
  return async (_ctx, batch) => batch.map((step) => ({ ...preview, nodeId: step.nodeId }));
}

describe('a dry run', () => {
  it('reports what would and would not change, and changes nothing', async () => {
    toys.done.add('toy/s1');
    const { reported, summary, error } = await check([readOnlyPhase(isMet), toyPhase(toys)]);
    expect(reported).toEqual([
      '# See seeing 1/2',
      's1 passed: as it should be',
      'a1 passed: as it should be',
      '# Toy toy 2/2',
      's1 unchanged: s1 plays',
      'a1 would-change: check 0',
    ]);
    expect(summary).toEqual({ unchanged: 1, wouldChange: 1, unknown: 0 });
    expect(error).toBeNull();
    expect(toys.log).toEqual([]);
    expect(nothingToDo(summary)).toBe(false);
  });

  it('reports no changes if the desired state is already met', async () => {
    for (const host of ['s1', 'a1']) toys.done.add(`toy/${host}`);
    const { summary } = await check([toyPhase(toys), readOnlyPhase(isMet)]);
    expect(summary).toEqual({ unchanged: 2, wouldChange: 0, unknown: 0 });
    expect(nothingToDo(summary)).toBe(true);
  });

  it('omits phases that only serve the run itself', async () => {
    const { reported, summary } = await check([
      { ...toyPhase(toys), alwaysRuns: true },
      readOnlyPhase(isMet),
    ]);
    expect(reported[0]).toBe('# See seeing 1/1');
    expect(nothingToDo(summary)).toBe(true);
  });

  it('reports a later phase as unknown if an earlier one would change a host', async () => {
    const { reported, summary, error } = await check([toyPhase(toys), readOnlyPhase(isMet)]);
    expect(reported.slice(-2)).toEqual([
      's1 unknown: until "Toy toy" is done',
      'a1 unknown: until "Toy toy" is done',
    ]);
    expect(error).toBeNull();
    expect(summary).toEqual({ unchanged: 0, wouldChange: 2, unknown: 0 });
  });

  it('still checks later phases after a change that affects only the laptop', async () => {
    const { reported } = await check([{ ...toyPhase(toys), changes: 'laptop' }, readOnlyPhase(isMet)]);
    expect(reported.at(-1)).toBe('a1 passed: as it should be');
  });

  it('ends with the error of a failed read-only step, after checking its whole batch', async () => {
    const half: ReadOnlyPhase = {
      ...readOnlyPhase(isMet),
      verify: async (_ctx, step) =>
        nodeOf(step).hostname === 's1' ? { state: 'failed', error: isBroken } : isMet(),
    };
    const { reported, error, summary } = await check([half, toyPhase(toys), readOnlyPhase(isMet, 'more')]);
    expect(error).toBe(isBroken);
    expect(reported).toEqual([
      '# See seeing 1/3',
      's1 failed: it broke',
      'a1 passed: as it should be',
      '# Toy toy 2/3',
      's1 unknown: until "See seeing" is done',
      'a1 unknown: until "See seeing" is done',
      '# See more 3/3',
      's1 unknown: until "See seeing" is done',
      'a1 unknown: until "See seeing" is done',
    ]);
    expect(summary.unknown).toBe(2);
  });

  it("waits for a read-only step, up to the phase's timeout", async () => {
    const notYet = async (): Promise<CheckResult> => ({
      state: 'pending',
      waitingFor: 'rain',
      reason: 'sun',
      fix: 'Dance.',
    });
    const { error } = await check([readOnlyPhase(notYet)], { deadlineMs: 30 });
    expect(error?.code).toBe('deadline');
    expect(error?.message).toMatch(/waiting for rain; last status: sun$/);
    expect(error?.fix).toEqual(['Dance.']);
  });

  it('reports a skipped phase with the reason', async () => {
    const { reported, summary } = await check([{ ...toyPhase(toys), skipWarning: 'May be.' }], {
      skip: new Map([['toy', 'no toys here']]),
    });
    expect(reported.slice(1)).toEqual(['s1 skipped: no toys here', 'a1 skipped: no toys here']);
    expect(nothingToDo(summary)).toBe(true);
  });

  it('stops when cancelled, without reporting unchecked steps', async () => {
    const stop = new AbortController();
    stop.abort(cancelledError());
    const { reported, error } = await check([readOnlyPhase(isMet), toyPhase(toys)], {
      ctx: rootContext({ stopSoon: stop.signal }),
    });
    expect(error?.code).toBe('cancelled');
    expect(reported).toEqual(['# See seeing 1/2']);
  });
});

describe('a preview', () => {
  it('says what a step would change, with its diff', async () => {
    const preview = previewing({ would: 'change', text: 'Write a file', diff: '+line\n' });
    const { lines, summary } = await check([{ ...toyPhase(toys), preview }]);
    expect(lines.at(-1)).toMatchObject({ status: 'would-change', text: 'Write a file', diff: '+line\n' });
    expect(summary.wouldChange).toBe(2);
  });

  it('is not requested for a step that needs no change', async () => {
    toys.done.add('toy/s1');
    const asked: string[] = [];
    const preview: ChangingPhase['preview'] = async (_ctx, batch) => {
      asked.push(...batch.map((step) => nodeOf(step).hostname));
      return [];
    };
    const { reported } = await check([{ ...toyPhase(toys), preview }]);
    expect(asked).toEqual(['a1']);
    expect(reported.at(-1)).toBe('a1 would-change: check 0');
  });

  it('that finds no changes is reported as unknown, because the check is not met', async () => {
    const preview = previewing({ would: 'nothing', text: 'check mode found no changes', diff: null });
    const { reported, summary } = await check([{ ...toyPhase(toys), preview }]);
    expect(reported.at(-1)).toBe('a1 unknown: because check mode found no changes, but check 0');
    expect(summary.unknown).toBe(2);
  });

  it('may report a step as unknown', async () => {
    const preview = previewing({ would: 'unknown', text: 'until "Stage bundle" is done', diff: null });
    const { summary } = await check([{ ...toyPhase(toys), preview }]);
    expect(summary).toEqual({ unchanged: 0, wouldChange: 0, unknown: 2 });
  });
});

describe('a step that depends on an earlier one', () => {
  const closedGate = async (): Promise<CheckResult> => ({
    state: 'pending',
    waitingFor: 'the door',
    reason: 'it is shut',
  });
  const fails = (error: MusterError) => ({
    ...toyPhase(toys, { id: 'later' }),
    verify: () => Promise.reject(error),
  });

  it('is unknown if its gate is not met because of that step', async () => {
    const { reported } = await check([toyPhase(toys), toyPhase(toys, { id: 'later', gate: closedGate })]);
    expect(reported.at(-1)).toBe('a1 unknown: until "Toy toy" is done');
  });

  it('names what its gate waits for if no earlier step would change that', async () => {
    const { reported } = await check([toyPhase(toys, { gate: closedGate })]);
    expect(reported.at(-1)).toBe('a1 unknown: until the door (it is shut)');
  });

  it('is unknown if its check fails because of that step', async () => {
    const { reported, error } = await check([toyPhase(toys), fails(isBroken)]);
    expect(reported.at(-1)).toBe('a1 unknown: until "Toy toy" is done');
    expect(error).toBeNull();
  });

  it('would change if its check fails and no earlier step explains it', async () => {
    const verify = async (): Promise<CheckResult> => ({ state: 'failed', error: isBroken });
    const { reported } = await check([{ ...toyPhase(toys), verify }]);
    expect(reported.at(-1)).toBe('a1 would-change: it broke');
  });

  it('is unknown if it cannot be checked, because a run would not apply it', async () => {
    const { reported } = await check([fails(isBroken)]);
    expect(reported.at(-1)).toBe('a1 unknown: because it broke');
  });

  it('ends the dry run if its host is unreachable', async () => {
    const gone = new MusterError('host-unreachable', 'a1 is gone');
    const { error, reported } = await check([toyPhase(toys), fails(gone), readOnlyPhase(isMet)]);
    expect(error).toBe(gone);
    expect(reported.at(-1)).toBe('a1 unknown: until "Toy toy" is done');
  });
});
