import { describe, expect, it } from 'vitest';
import type { ChangingPhase, UndoStep, WriteTools } from '../../../src/main/orchestrator/engine/phase.ts';
import { prepareHosts } from '../../../src/main/orchestrator/operations/converge/prepare-hosts.ts';
import { fixStorage } from '../../../src/main/orchestrator/operations/onboard/storage-prerequisites.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { Command } from '../../../src/main/ports/commands.ts';
import type { ChangeAction } from '../../../src/shared/model/change.ts';
import type { NodeStatus } from '../../../src/shared/model/node.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';

interface World {
  readonly actions?: readonly ChangeAction[];
  readonly status?: NodeStatus;
  readonly isInstalled?: boolean;
  readonly isRemoved?: boolean;
  readonly prepared?: boolean;
}

/** By default, other tooling has joined the host that the run prepared. */
async function rollBack({ rollback }: ChangingPhase, world: World) {
  const { actions = ['join'], status = 'pending', isInstalled = true, prepared = false } = world;
  const a1 = nodeRow('a1', 'agent', { status });
  let isChanged = false;
  const read = async (_ctx: unknown, { argv }: Command) => {
    if (argv.includes('/var/lib/muster/packages.json')) return { stdout: '[["open-iscsi"]]' };
    return { stdout: isInstalled && argv.includes('systemctl') ? 'LoadState=loaded' : '' };
  };
  const tools = {
    desired: {
      site: { name: 'Mill' },
      cluster: clusterRow(),
      nodes: [a1],
      targets: new Map([[a1.id, {}]]),
      changes: actions.map((action) => ({ action, nodeId: a1.id })),
      removedByRollback: new Set(world.isRemoved ? [a1.id] : []),
    },
    nodeById: () => a1,
    hosts: { reader: async () => ({ read }), writer: async () => ({}) },
    bundles: {},
    playbooks: {
      run: async () => {
        isChanged = true;
        return { hosts: new Map([[a1.id, { ok: true }]]) };
      },
    },
  } as unknown as WriteTools;
  const before = { prepared, names: [], packageInstalls: 0, startsIscsid: false, state: [] };
  const step = { id: 'step', nodeId: a1.id, node: a1, appliedAt: null, before } as unknown as UndoStep;
  const check = await rollback?.isUndone(rootContext(), step, tools);
  const result = (await rollback?.undo(rootContext(), [step], tools))?.get(step.id);
  return { check, result, isChanged };
}

const restored = { check: { state: 'pending' }, result: { ok: true }, isChanged: true };

describe.each([prepareHosts, fixStorage])('the rollback of $id', (phase) => {
  it.each([false, true])(
    'keeps the changes on a host that other tooling joined (prepared before: %s)',
    async (prepared) => {
      expect(await rollBack(phase, { prepared })).toEqual({
        check: {
          state: 'met',
          evidence: expect.stringMatching(/changes kept, because \w+ is installed on a1/),
        },
        result: { ok: true },
        isChanged: false,
      });
    },
  );

  it.each<[string, World]>([
    ['has nothing installed', { isInstalled: false }],
    ['is uninstalled by the same rollback', { isRemoved: true }],
    ['was a member before', { actions: ['prepare'], status: 'active' }],
    ['gets its old role back', { actions: ['remove', 'join'], status: 'active' }],
  ])('restores a host that %s', async (_name, world) => {
    expect(await rollBack(phase, world)).toMatchObject(restored);
  });
});

it('restores the node names on a host that an earlier run prepared and installed', async () => {
  expect(await rollBack(prepareHosts, { prepared: true, status: 'active' })).toMatchObject(restored);
});
