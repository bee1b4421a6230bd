import { describe, expect, it } from 'vitest';
import { nodeIdSchema } from '../../../../src/shared/model/ids.ts';
import type { NodeRole } from '../../../../src/shared/model/node.ts';
import { dropOutcome } from '../../../../src/shared/rules/placement/drop-outcome.ts';
import {
  changedPlacements,
  type PlacedHost,
  type PlacementNode,
  withInitial,
} from '../../../../src/shared/rules/placement/placement.ts';
import { moveRefusal, saveRefusal } from '../../../../src/shared/rules/placement/refusal.ts';
import { cluster, host, hosts, ids, savedHosts } from './samples.ts';

const running = cluster({ installStage: 'completed' });

function installed(servers: number, edits: Readonly<Record<string, Partial<PlacementNode>>> = {}) {
  const nodes = hosts({ servers, agents: 1, spare: 1 }).map(
    (node): PlacementNode => ({
      ...node,
      status: node.role === null ? 'pending' : 'active',
      ...edits[node.hostname],
    }),
  );
  return savedHosts(nodes, running);
}

const drop = (before: readonly PlacedHost[], names: readonly string[], role: NodeRole | null) =>
  dropOutcome(running, before, { ids: ids(...names), role });
const initialOf = (placed: readonly PlacedHost[]) =>
  placed.filter(({ desired }) => desired.isInitial).map(({ node }) => node.hostname);

describe('placement in a running cluster', () => {
  it.each([
    [null, null],
    ['server', 'It rejoins with the server role.'],
  ] as const)('says that an agent dropped on %s is drained when the plan runs', (role, detail) => {
    const outcome = drop(installed(3), ['a1'], role);
    expect(saveRefusal(running, outcome.hosts)).toBeNull();
    expect(outcome.statements[0]).toEqual({
      severity: 'warn',
      message: 'a1 will be drained and removed when the plan runs.',
      detail,
    });
  });

  it('allows removing a majority of the servers, because they leave one at a time', () => {
    expect(drop(installed(3), ['s2', 's3'], null).refusal).toBeNull();
  });

  it('refuses to remove the last server, and points to Uninstall', () => {
    const { refusal, hosts: after } = drop(installed(2), ['s1', 's2'], null);
    expect(refusal?.fix).toContain('"Uninstall"');
    expect(saveRefusal(running, after)).toEqual(refusal);
  });

  it('lets a running server take over from the initial server', () => {
    const outcome = drop(installed(3, { s2: { status: 'failed' } }), ['s1'], null);
    expect(initialOf(outcome.hosts)).toEqual(['s3']);
    expect(outcome.moving).toBe(1);
    expect(outcome.statements.at(-1)?.message).toBe('s3 takes over as the initial server.');
    expect(saveRefusal(running, outcome.hosts)).toBeNull();
  });

  it('lets a new server take over from the only running one', () => {
    const added = drop(installed(1), ['h1'], 'server').hosts;
    expect(initialOf(added)).toEqual(['s1']);
    expect(initialOf(drop(added, ['s1'], null).hosts)).toEqual(['h1']);
  });

  it('has no changes after the initial server is dragged out and back', () => {
    const out = drop(installed(3), ['s1'], null).hosts;
    expect(changedPlacements(drop(out, ['s1'], 'server').hosts).size).toBe(0);
  });

  it('moves the initial server to another server, but never to an installed agent', () => {
    const before = drop(installed(2), ['a1'], 'server').hosts;
    const refusalFor = (name: string) =>
      moveRefusal(running, { before, after: withInitial(before, nodeIdSchema.parse(name)) });
    expect(refusalFor('s2')).toBeNull();
    expect(refusalFor('a1')?.message).toBe('a1 is still installed as an agent.');
    expect(drop(before, ['s1', 's2'], null).refusal?.message).toBe('edge would have no initial server.');
  });

  it('shows a saved reassignment as the saved role, and cancels it when the node returns', () => {
    const before = installed(1, { a1: { reassignment: 'spare' } });
    expect(before[0]?.saved).toEqual({ role: null, isInitial: false });
    expect(drop(before, ['a1'], 'agent').statements[0]?.message).toBe('a1 will not be drained or removed.');
  });

  it('omits a host that was deleted from the site once its node is removed', () => {
    const names = (status: PlacementNode['status']) =>
      savedHosts([host('a1', 'agent', { status, reassignment: 'absent' })], running).length;
    expect([names('active'), names('removed')]).toEqual([1, 0]);
  });
});
