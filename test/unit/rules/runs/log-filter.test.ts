import { describe, expect, it } from 'vitest';
import type { LogFilter, RunEvent, RunEventBody } from '../../../../src/shared/model/event.ts';
import { nodeIdSchema, runIdSchema } from '../../../../src/shared/model/ids.ts';
import { createLogFilter } from '../../../../src/shared/rules/runs/log-filter.ts';
import { stepBody } from '../../renderer/samples.ts';

const s2 = nodeIdSchema.parse('node-km7-s2');
const all: LogFilter = { depth: 'main', nodeId: null, phaseId: null, text: '' };

function shownSequences(filter: Partial<LogFilter>, bodies: readonly RunEventBody[]): readonly number[] {
  const matches = createLogFilter({ ...all, ...filter });
  const runId = runIdSchema.parse('run-1');
  const events = bodies.map((body, index): RunEvent => ({ runId, sequence: index + 1, at: '', body }));
  return events.filter(matches).map(({ sequence }) => sequence);
}

const wait = (host: string, lastReason: string, waitingFor = 'voter') =>
  stepBody('join-servers', host, 'waiting', { waitingFor, lastReason });
const logBody = (
  level: 'debug' | 'info' | 'warn' | 'error',
  text: string,
  about: object = {},
): RunEventBody => ({
  type: 'log',
  level,
  phaseId: null,
  nodeId: null,
  text,
  ...about,
});
const finding = (severity: 'ok' | 'warn' | 'block'): RunEventBody => ({
  type: 'finding',
  finding: {
    rule: 'F101',
    severity,
    subject: { kind: 'node', name: 'n' },
    fact: 'Seen',
    why: '',
    fix: ['Fix it'],
  },
});

describe('log filter', () => {
  it('shows a wait only once until its condition changes', () => {
    const bodies = [
      stepBody('join-servers', 'km7-s2', 'running'),
      wait('km7-s2', '9 behind'),
      wait('km7-s3', '9 behind'),
      wait('km7-s2', '5 behind'),
      wait('km7-s2', 'not ready', 'Ready'),
      stepBody('join-servers', 'km7-s2', 'done'),
      stepBody('join-servers', 'km7-s2', 'running', { attempt: 2 }),
      wait('km7-s2', '9 behind'),
    ];
    expect(shownSequences({}, bodies)).toEqual([1, 2, 3, 5, 6, 7, 8]);
    expect(shownSequences({ depth: 'everything' }, bodies)).toHaveLength(8);
  });

  it.each([
    ['everything', [1, 2, 3, 4, 5, 6, 7]],
    ['main', [2, 3, 4, 6, 7]],
    ['warnings', [3, 4, 6, 7]],
    ['errors', [4, 7]],
  ] as const)('shows %s', (depth, expected) => {
    const bodies = [
      logBody('debug', 'd'),
      logBody('info', 'i'),
      logBody('warn', 'w'),
      logBody('error', 'e'),
      finding('ok'),
      finding('warn'),
      finding('block'),
    ];
    expect(shownSequences({ depth }, bodies)).toEqual(expected);
  });

  it('includes phase-only and node-only lines when filtering by both', () => {
    const bodies = [
      stepBody('join-servers', 'km7-s2', 'running'),
      stepBody('join-servers', 'km7-s3', 'running'),
      stepBody('connect', 'km7-s2', 'done'),
      { type: 'phase', phaseId: 'join-servers', status: 'running' } as const,
      logBody('info', 'both', { phaseId: 'join-servers', nodeId: s2 }),
      logBody('info', 'node', { nodeId: s2 }),
      logBody('info', 'other phase', { phaseId: 'connect', nodeId: s2 }),
      logBody('info', 'phase', { phaseId: 'join-servers' }),
      logBody('info', 'neither'),
    ];
    expect(shownSequences({ nodeId: s2, phaseId: 'join-servers' }, bodies)).toEqual([1, 4, 5, 6]);
    expect(shownSequences({ nodeId: s2 }, bodies)).toEqual([1, 3, 5, 6, 7]);
    expect(shownSequences({ phaseId: 'join-servers' }, bodies)).toEqual([1, 2, 4, 5, 8]);
  });

  it('searches case-insensitively, including detail lines', () => {
    const bodies = [logBody('info', 'Token CA hash'), logBody('info', 'other'), finding('warn')];
    expect(shownSequences({ text: 'ca HASH' }, bodies)).toEqual([1]);
    expect(shownSequences({ text: 'fix' }, bodies)).toEqual([3]);
    expect(shownSequences({ text: '.*' }, bodies)).toEqual([]);
  });
});
