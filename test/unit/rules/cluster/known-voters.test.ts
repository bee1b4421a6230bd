import { describe, expect, it } from 'vitest';
import { nodeIdSchema } from '../../../../src/shared/model/ids.ts';
import { knownVoters, type VoterStep, votersAfter } from '../../../../src/shared/rules/cluster/voters.ts';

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

  it('returns null if no join step is done', () => {
    expect(knownVoters([])).toBeNull();
    expect(votersAfter(null, step('verify-cluster'), 'now')).toBeNull();
    expect(votersAfter(null, step('verify-cluster', null, 'failed'), 'now')).toBeNull();
    expect(votersAfter(null, step('join-agents', one), 'now')).toBeNull();
  });
});
