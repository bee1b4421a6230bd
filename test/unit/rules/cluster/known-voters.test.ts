import { describe, expect, it } from 'vitest';
import { nodeIdSchema } from '../../../../src/shared/model/ids.ts';
import {
  knownVoters,
  type VoterStep,
  votersAfter,
  votersAtStart,
} from '../../../../src/shared/rules/cluster/voters.ts';
import { changeOf } from '../../../support/node-change.ts';

const [one, two] = ['node-1', 'node-2'].map((name) => nodeIdSchema.parse(name));
const step = (phaseId: string, nodeId: VoterStep['nodeId'] = null, status: VoterStep['status'] = 'done') => ({
  phaseId,
  nodeId,
  status,
});

describe('knownVoters', () => {
  it('lists the servers whose join step is done, with the time of the last check', () => {
    const steps = [
      { ...step('join-servers', two, 'unchanged'), finishedAt: '2026-01-01T00:00:02Z' },
      { ...step('install-initial-server', one), finishedAt: '2026-01-01T00:00:01Z' },
      { ...step('join-agents', two), finishedAt: '2026-01-01T00:00:03Z' },
      { ...step('verify-cluster'), finishedAt: null },
    ];
    expect(knownVoters(steps)).toEqual({ nodeIds: [one, two], at: '2026-01-01T00:00:02Z' });
    const verified = [
      ...steps.slice(0, 3),
      { ...step('verify-cluster'), finishedAt: '2026-01-01T00:00:09Z' },
    ];
    expect(knownVoters(verified)).toEqual({ nodeIds: [one, two], at: '2026-01-01T00:00:09Z' });
  });

  it.each(['failed', 'running', 'rolled-back', 'interrupted'] as const)(
    'drops a server whose join step is %s',
    (status) => {
      const both = { nodeIds: [one, two], at: 'then' } as never;
      expect(votersAfter(both, step('join-servers', two, status), 'now')).toEqual({
        nodeIds: [one],
        at: 'then',
      });
      expect(
        votersAfter({ nodeIds: [two], at: 'then' } as never, step('join-servers', two, status), 'now'),
      ).toBeNull();
    },
  );

  it('keeps the servers of a running cluster that have no step, and drops a removed one', () => {
    const nodes = ['s1', 's2', 's3', 's4'].map(
      (name) => ({ id: nodeIdSchema.parse(name), role: 'server', status: 'active' }) as const,
    );
    const changes = [
      changeOf('join', 's4', { role: 'server' }),
      changeOf('remove', 's1', { role: 'server' }),
    ];
    const atStart = votersAtStart({ changes, madeAt: '0' }, nodes);
    expect(knownVoters([], atStart)).toEqual({ nodeIds: ['s1', 's2', 's3'], at: '0' });
    const steps = [
      { ...step('join-servers', nodeIdSchema.parse('s4')), finishedAt: '1' },
      { ...step('remove-servers', nodeIdSchema.parse('s1')), finishedAt: '2' },
    ];
    expect(knownVoters(steps, atStart)?.nodeIds).toEqual(['s2', 's3', 's4']);
    expect(votersAtStart({ madeAt: '0' }, nodes)).toBeNull();
  });

  it('returns null if no join step is done', () => {
    expect(knownVoters([])).toBeNull();
    expect(votersAfter(null, step('verify-cluster'), 'now')).toBeNull();
    expect(votersAfter(null, step('verify-cluster', null, 'failed'), 'now')).toBeNull();
    expect(votersAfter(null, step('join-agents', one), 'now')).toBeNull();
  });
});
