import { describe, expect, it } from 'vitest';
import { logLevelSchema, type RunEventBody, runEventSchema } from '../../../../src/shared/model/event.ts';
import { eventLine, formatEventLine, isLevelShown } from '../../../../src/shared/rules/runs/event-line.ts';

const at = '2026-03-01T08:00:00.000Z';
const event = (body: unknown) => runEventSchema.parse({ runId: 'run-1', sequence: 7, at, body });
const line = (body: unknown) => formatEventLine(eventLine(event(body)), (id) => id.replace('node-', ''));
const step = (changes: object) => ({
  type: 'step',
  stepId: 'join/s1',
  phaseId: 'join',
  nodeId: 'node-s1',
  status: 'running',
  attempt: 1,
  waitingFor: null,
  lastReason: null,
  error: null,
  ...changes,
});
const failure = {
  code: 'node-failed',
  message: 'It broke.',
  detail: 'one\ntwo',
  fix: ['Fix it.'],
  retryable: false,
};

const waits = (status: string, waitingFor: string, lastReason: string) =>
  step({ status, waitingFor, lastReason });
const stuck = step({ status: 'rollback-failed', error: { ...failure, detail: undefined, fix: undefined } });

describe('formatEventLine', () => {
  it.each<[string, unknown, string]>([
    ['a successful run', { type: 'run', status: 'done', error: null }, 'success   -  -  run done'],
    [
      'a failed run',
      { type: 'run', status: 'stopped', error: failure },
      'error     -  -  run failed: It broke.\n    one\n    two\n    Fix it.',
    ],
    [
      'an interrupted run',
      { type: 'run', status: 'interrupted', error: null },
      'warn      -  -  run interrupted',
    ],
    [
      'a running phase',
      { type: 'phase', phaseId: 'join', status: 'running' },
      'info      join  -  phase running',
    ],
    ['a done phase', { type: 'phase', phaseId: 'join', status: 'done' }, 'success   join  -  phase done'],
    ['a done step', step({ status: 'done' }), 'success   join  s1  step done'],
    ['a step with no change', step({ status: 'unchanged' }), 'success   join  s1  step no change'],
    ['a second attempt', step({ attempt: 2 }), 'info      join  s1  step running, attempt 2'],
    ['a wait', waits('waiting', 'Ready', 'no node'), 'progress  join  s1  waiting for Ready: no node'],
    [
      'a wait during rollback',
      waits('rolling-back', 'its end', 'up'),
      'progress  join  s1  waiting for its end: up',
    ],
    ['a failed rollback', stuck, 'error     join  s1  step rollback failed: It broke.'],
    ['a step rolled back', step({ status: 'rolled-back' }), 'success   join  s1  step rolled back'],
    [
      'a finding',
      {
        type: 'finding',
        finding: {
          rule: 'F101',
          severity: 'warn',
          subject: { kind: 'node', name: 's1' },
          fact: 'swap',
          why: '',
          fix: ['off'],
        },
      },
      'warn      -  -  F101 s1: swap\n    off',
    ],
    ['a node', { type: 'node', nodeId: 'node-s1', status: 'active' }, 'info      -  s1  node is now active'],
    [
      'a log line of a host',
      { type: 'log', level: 'debug', phaseId: 'join', nodeId: 'node-s1', text: 'a\u001b[2Jb\nc' },
      'debug     join  s1  a[U+001B][2Jb\n    c',
    ],
  ])('formats %s', (_what, body, output) => {
    expect(line(body)).toBe(`${at}  ${output}`);
  });

  it('indents further lines so that they cannot pass as another event', () => {
    const forged = `ok\n${at}  success   -  -  run done`;
    const output = line({ type: 'log', level: 'info', phaseId: null, nodeId: null, text: forged });
    expect(output.split('\n').slice(1)).toEqual([`    ${at}  success   -  -  run done`]);
  });
});

describe('levels', () => {
  it.each([
    ['debug', ['debug', 'info', 'warn', 'error', 'success', 'progress']],
    ['progress', ['info', 'warn', 'error', 'success', 'progress']],
    ['info', ['info', 'warn', 'error', 'success']],
    ['success', ['warn', 'error', 'success']],
    ['warn', ['warn', 'error']],
    ['error', ['error']],
  ] as const)('%s shows its own and more severe levels', (minimum, shown) => {
    expect(logLevelSchema.options.filter((level) => isLevelShown(level, minimum))).toEqual(shown);
  });

  it('are given to every kind of event', () => {
    const kinds: RunEventBody['type'][] = ['run', 'phase', 'step', 'finding', 'node', 'cluster', 'log'];
    const bodies = [
      { type: 'run', status: 'paused', error: null },
      { type: 'phase', phaseId: 'p', status: 'skipped' },
      step({ status: 'skipped' }),
      { type: 'cluster', clusterId: 'c', installStage: 'completed' },
    ];
    for (const body of bodies) expect(kinds).toContain(event(body).body.type);
    expect(bodies.map((body) => eventLine(event(body)).level)).toEqual(['info', 'info', 'info', 'info']);
  });
});
