import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import {
  markCounts,
  matrixOf,
  onlyMark,
  stepDurationMs,
  stepMark,
  tabStopOf,
} from '../../../src/renderer/features/run/matrix/matrix.ts';
import { notesOf } from '../../../src/renderer/features/run/note-list.tsx';
import { RunScreen } from '../../../src/renderer/features/run/run-screen.tsx';
import { nextNeedingAttention, readRunState } from '../../../src/renderer/features/run/run-state.ts';
import { gaugeTimes, PhaseGauge } from '../../../src/renderer/features/run/status-band.tsx';
import { loadedLive } from '../../../src/renderer/stores/projections/live.ts';
import { type RunView, runViewOf } from '../../../src/renderer/stores/projections/run-projection.ts';
import { createViewStore } from '../../../src/renderer/stores/view/view-store.ts';
import type { RunEventBody } from '../../../src/shared/model/event.ts';
import { nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { applyRunEvents, endedRun, eventsOf, freshRun, noLog, stepBody } from './samples.ts';

function viewAfter(bodies: readonly RunEventBody[]): RunView {
  const view = runViewOf(freshRun());
  const next = applyRunEvents(view, eventsOf(view.snapshot.run.id, bodies));
  if (next === null) throw new Error('events with a gap');
  return next;
}

describe('matrix', () => {
  it('has a column for each phase and a row for each node, servers first, the cluster last', () => {
    const matrix = matrixOf(freshRun());
    expect(matrix.columns.map(({ number, phase }) => `${number} ${phase.id}`).slice(0, 2)).toEqual([
      '1 connect',
      '2 gather-facts',
    ]);
    expect(matrix.groups.map(({ id, rows }) => [id, rows.length])).toEqual([
      ['servers', 3],
      ['agents', 5],
      ['cluster', 1],
    ]);
  });

  it('has no cell where a phase does not apply to a node', () => {
    const [servers] = matrixOf(freshRun()).groups;
    const cells = servers?.rows[0]?.cells.map((cell) => cell?.step.phaseId ?? null);
    expect(cells?.[6]).toBe('install-initial-server');
    expect(cells?.[7]).toBeNull();
  });

  it.each([
    ['pending', 'pending', 'pending'],
    ['pending', 'running', 'queued'],
    ['running', 'running', 'running'],
    ['done', 'done', 'done'],
    ['unchanged', 'done', 'unchanged'],
    ['failed', 'failed', 'failed'],
  ] as const)('shows a %s step of a %s phase as %s', (status, phase, mark) => {
    expect(stepMark({ status }, phase)).toBe(mark);
  });

  it('counts every cell once, and includes common marks with a count of 0', async () => {
    const { run } = await endedRun('good');
    const counts = markCounts(matrixOf(run));
    expect([...counts.values()].reduce((sum, count) => sum + count)).toBe(run.steps.length);
    expect(counts.get('failed')).toBe(0);
  });

  it('keeps only rows with the filtered mark', async () => {
    const { run } = await endedRun('fails');
    const left = onlyMark(matrixOf(run), 'failed').groups.flatMap(({ rows }) => rows);
    expect(left.map(({ node }) => node?.hostname)).toEqual(['km7-a3']);
    expect(onlyMark(matrixOf(run), null).groups).toHaveLength(3);
  });

  it('has one tab stop: the last focused cell, or else the first visible one', async () => {
    const { run } = await endedRun('fails');
    const matrix = matrixOf(run);
    expect(tabStopOf(matrix, { mark: null, last: null })).toBe('connect/km7-s1');
    expect(tabStopOf(matrix, { mark: null, last: 'join-servers/km7-s2' })).toBe('join-servers/km7-s2');
    const failed = onlyMark(matrix, 'failed');
    expect(tabStopOf(failed, { mark: 'failed', last: 'join-servers/km7-s2' })).toBe('join-agents/km7-a3');
    expect(tabStopOf(onlyMark(matrix, 'waiting'), { mark: 'waiting', last: null })).toBeNull();
  });

  it('measures a step up to its end, or up to now', () => {
    const startedAt = '2026-11-20T12:00:00.000Z';
    expect(stepDurationMs({ startedAt: null, finishedAt: null }, 0)).toBeNull();
    expect(stepDurationMs({ startedAt, finishedAt: '2026-11-20T12:01:00.000Z' }, 0)).toBe(60_000);
    expect(stepDurationMs({ startedAt, finishedAt: null }, Date.parse(startedAt) + 5000)).toBe(5000);
    expect(stepDurationMs({ startedAt, finishedAt: null }, Date.parse(startedAt) - 5000)).toBe(0);
  });
});

describe('run state', () => {
  const wait = (host: string) =>
    stepBody('join-servers', host, 'waiting', { waitingFor: 'voter', lastReason: 'learner' });

  it('reports the longest wait, and counts the others', () => {
    const state = readRunState(
      viewAfter([wait('km7-s3'), wait('km7-s2'), stepBody('connect', 'km7-a1', 'running')]),
    );
    expect(state).toMatchObject({ kind: 'waiting', others: 1, step: { stepId: 'join-servers/km7-s3' } });
  });

  it('reports running steps when nothing waits', () => {
    expect(readRunState(viewAfter([stepBody('connect', 'km7-s1', 'running')]))).toMatchObject({
      kind: 'working',
    });
    expect(readRunState(viewAfter([]))).toEqual({ kind: 'between' });
    expect(
      readRunState(viewAfter([wait('km7-s2'), { type: 'run', status: 'cancelled', error: null }])),
    ).toEqual({ kind: 'ended' });
  });
});

describe('a run that is rolled back', () => {
  const render = (run: RunView) =>
    renderToStaticMarkup(
      <RunScreen
        live={loadedLive(run, run.snapshot.takenAt, Date.now())}
        view={createViewStore({ read: () => null, write: () => undefined }, false)}
        log={noLog}
        durations={null}
        skipWarnings={new Map()}
        onHistory={() => undefined}
        onFix={() => undefined}
        pausing={false}
        onPause={() => undefined}
        onCancel={() => undefined}
        onReport={() => undefined}
        onResume={() => undefined}
        onRollBack={() => undefined}
        onLeave={() => undefined}
      />,
    );
  const back = { type: 'run', status: 'rolling-back', error: null } as const;

  it('is not shown as failed during the rollback', () => {
    const html = render(viewAfter([back, stepBody('connect', 'km7-s1', 'rolling-back')]));
    expect(html).toMatch(/Rolling back &quot;[^:]+&quot;:<\/b> km7-s1/);
    expect(html).not.toContain('Failed.');
    expect(html).toContain('Cancel…');
    expect(html).not.toContain('Roll back…');
    expect(html).not.toContain('band-red');
  });

  it('is not shown as failed after a partial rollback', () => {
    const html = render(viewAfter([back, { type: 'run', status: 'stopped', error: null }]));
    expect(html).toContain('Partly rolled back.');
    expect(html).toContain('Resume…');
    expect(html).not.toContain('band-red');
  });

  it('has a note for the host whose rollback failed', () => {
    const view = viewAfter([
      back,
      stepBody('connect', 'km7-s1', 'rollback-failed'),
      { type: 'run', status: 'needs-attention', error: null },
    ]);
    expect(notesOf(view).notes.map(({ id }) => id)).toContain('connect/km7-s1');
    const html = render(view);
    expect(html).toContain('Rollback of km7-s1 failed in');
    expect(html).toContain('The rollback stopped.');
    expect(html).toContain('Resume rollback…');
    expect(html).not.toContain('>km7-s1 failed in');
  });
});

describe('notes', () => {
  it('are sorted by failures, blocking findings, waits and warnings, then by row', () => {
    const finding = (severity: 'block' | 'warn' | 'ok', name: string): RunEventBody => ({
      type: 'finding',
      finding: { rule: 'F101', severity, subject: { kind: 'node', name }, fact: 's', why: 'w', fix: [] },
    });
    const { notes } = notesOf(
      viewAfter([
        finding('warn', 'km7-a1'),
        finding('warn', 'km7-s1'),
        finding('ok', 'km7-s2'),
        stepBody('connect', 'km7-a2', 'waiting', { waitingFor: 'x' }),
        finding('block', 'km7-a3'),
        stepBody('connect', 'km7-a4', 'failed'),
      ]),
    );
    expect(notes.map(({ id }) => id)).toEqual([
      'connect/km7-a4',
      'F101/km7-a3',
      'connect/km7-a2',
      'F101/km7-s1',
    ]);
    expect(notes.at(-1)).toMatchObject({ subjects: ['km7-s1', 'km7-a1'] });
  });
});

describe('the next cell that needs attention', () => {
  const cell = (host: string, phaseId = 'connect') => ({
    nodeId: nodeIdSchema.parse(`node-${host}`),
    phaseId,
  });

  it('is in the next row, and wraps around', () => {
    const { snapshot } = viewAfter([
      stepBody('connect', 'km7-a2', 'failed'),
      stepBody('connect', 'km7-s2', 'failed'),
      stepBody('connect', 'km7-s1', 'done'),
    ]);
    expect(nextNeedingAttention(snapshot, null)).toEqual(cell('km7-s2'));
    expect(nextNeedingAttention(snapshot, cell('km7-s2'))).toEqual(cell('km7-a2'));
    expect(nextNeedingAttention(snapshot, cell('km7-a2'))).toEqual(cell('km7-s2'));
    expect(nextNeedingAttention(viewAfter([]).snapshot, null)).toBeNull();
  });

  it('is never a waiting step', () => {
    const { snapshot } = viewAfter([stepBody('connect', 'km7-s2', 'waiting', { waitingFor: 'x' })]);
    expect(nextNeedingAttention(snapshot, null)).toBeNull();
  });
});

describe('the gauge of a phase', () => {
  const phase = { phase: { id: 'connect', deadlineMs: 60_000 }, startedAt: '2026-11-20T12:00:00.000Z' };
  const column = phase as Parameters<typeof gaugeTimes>[0];
  const now = Date.parse('2026-11-20T12:00:14.000Z');

  it('shows the usual range only when there are earlier runs', () => {
    const phases = [{ phaseId: 'connect', minMs: 20_000, maxMs: 55_000 }];
    expect(gaugeTimes(column, { runs: 2, total: null, phases }, now)).toMatchObject({
      nowMs: 14_000,
      timeoutMs: 60_000,
      usual: { minMs: 20_000 },
    });
    expect(gaugeTimes(column, null, now)?.usual).toBeNull();
    expect(gaugeTimes({ ...column, startedAt: null }, null, now)).toBeNull();
    const html = renderToStaticMarkup(<PhaseGauge nowMs={14_000} timeoutMs={60_000} usual={null} />);
    expect(html).toContain('phase time 14 s · no estimate yet · timeout 1 min');
  });
});

describe('run screen', () => {
  const noop = () => undefined;
  const render = (view: RunView) =>
    renderToStaticMarkup(
      <RunScreen
        live={loadedLive(view, view.snapshot.takenAt, Date.now())}
        view={createViewStore({ read: () => null, write: noop }, false)}
        log={noLog}
        durations={null}
        skipWarnings={new Map()}
        onHistory={() => undefined}
        onFix={() => undefined}
        pausing={false}
        onPause={() => undefined}
        onCancel={noop}
        onReport={noop}
        onResume={noop}
        onRollBack={noop}
        onLeave={noop}
      />,
    );

  it('shows a waiting run, and offers to cancel it', () => {
    const html = render(
      viewAfter([
        { type: 'phase', phaseId: 'join-servers', status: 'running' },
        stepBody('join-servers', 'km7-s2', 'waiting', { waitingFor: 'a voter', lastReason: 'learner' }),
      ]),
    );
    expect(html).toContain('km7-s2 is waiting for');
    expect(html).toContain('last status: learner');
    expect(html).toContain('Cancel…');
    expect(html).not.toContain('class="stamp');
    expect(html).toContain('aria-label="km7-s2, Join servers: waiting');
  });

  it('shows why a run failed, and offers to resume it', async () => {
    const { run } = await endedRun('fails');
    const html = render(runViewOf(run));
    expect(html).toMatch(/data-run-status="stopped"><svg.*?<\/svg> failed \d\d:\d\d</);
    expect(html).not.toContain('class="stamp');
    expect(html).toContain('km7-a3 failed in &quot;Join other agents&quot;');
    expect(html).toContain('>Resume…<');
    expect(html).toContain('Roll back…');
    expect(html).not.toContain('Cancel…');
  });

  it.each([
    ['done', true],
    ['unchanged', true],
    ['rolled-back', true],
    ['cancelled', false],
    ['paused', false],
    ['interrupted', false],
    ['needs-attention', false],
  ] as const)('stamps only a final status: %s, %s', (status, stamped) => {
    const html = render(viewAfter([{ type: 'run', status, error: null }]));
    expect(html.includes('class="stamp')).toBe(stamped);
  });

  it('shows hostile output as text', () => {
    const html = render(
      viewAfter([
        stepBody('connect', 'km7-s1', 'waiting', {
          waitingFor: '<script>x</script>',
          lastReason: '"><img onerror=1>',
        }),
      ]),
    );
    expect(html).not.toMatch(/<script>|<img/);
  });
});
