import { expect, it } from 'vitest';
import type { Step, WriteTools } from '../../../src/main/orchestrator/engine/phase.ts';
import { fixStorage } from '../../../src/main/orchestrator/operations/onboard/storage-prerequisites.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { type Command, iscsiStateCommand, longhornHostCommand } from '../../../src/main/ports/commands.ts';
import type { PlaybookRequest } from '../../../src/main/ports/playbook-runner.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';

const ctx = rootContext();
const a1 = nodeRow('a1', 'agent');
const step = { id: 'step', nodeId: a1.id, node: a1, appliedAt: null } as Step;

interface Host {
  readonly missing: string;
  readonly state: string;
  /** After the fix. */
  readonly stateAfter: string;
}

/** Fixes a host that has one earlier package install, then rolls it back. @returns the changes in order. */
async function fixAndRollBack(host: Host): Promise<readonly string[]> {
  const done: string[] = [];
  let { state } = host;
  let installs = [['curl']];
  const read = async (_ctx: unknown, { stdin }: Command) => {
    if (stdin === longhornHostCommand().stdin) return { stdout: host.missing };
    return { stdout: stdin === iscsiStateCommand().stdin ? state : JSON.stringify(installs) };
  };
  const exec = async (_ctx: unknown, { argv }: Command) => {
    done.push(argv.join(' '));
    // The service's unit has `Also=iscsid.socket`.
    if (argv[1] === 'disable') state = state.replaceAll(/^enabled .*/gm, '');
    return { exitCode: 0 };
  };
  const tools = {
    desired: {
      site: { name: 'Mill' },
      cluster: clusterRow({ onboarding: { storage: { nfs: true } } }),
      nodes: [a1],
      targets: new Map([[a1.id, {}]]),
    },
    nodeById: () => a1,
    hosts: { reader: async () => ({ read }), writer: async () => ({ exec }) },
    bundles: {},
    playbooks: {
      run: async (_ctx: unknown, { packageChange }: PlaybookRequest) => {
        done.push(JSON.stringify(packageChange));
        if (packageChange?.state === 'present') installs = [...installs, packageChange.names];
        return { hosts: new Map([[a1.id, { ok: true }]]) };
      },
    },
  } as unknown as WriteTools;
  const before = (await fixStorage.before?.(ctx, step, tools)) ?? {};
  await fixStorage.run(ctx, [step], tools);
  state = host.stateAfter;
  await fixStorage.rollback?.undo(ctx, [{ ...step, before }], tools);
  return done;
}

const running = 'active iscsid.service\nenabled iscsid.service';

it('rolls back only the packages and modules that it added, and keeps older configuration', async () => {
  const state = 'loaded libiscsi\nconfigured open-iscsi';
  const stateAfter = `${state}\n${running}\nloaded iscsi_tcp`;
  expect(await fixAndRollBack({ missing: 'iscsiadm\nmultipath\napt', state, stateAfter })).toEqual([
    '{"state":"present","names":["open-iscsi"]}',
    'modprobe iscsi_tcp',
    'systemctl enable --now iscsid.service',
    'systemctl stop -- iscsid.service',
    'systemctl disable -- iscsid.service',
    '{"state":"restored","keep":1,"purgeExcept":["open-iscsi"]}',
    'rmmod iscsi_tcp',
  ]);
});

it('leaves a socket enabled that was enabled before', async () => {
  const state = 'enabled iscsid.socket';
  const done = await fixAndRollBack({ missing: 'iscsid', state, stateAfter: `${state}\n${running}` });
  expect(done.at(-1)).toBe('systemctl enable -- iscsid.socket');
});

it('never stops an iscsid that it did not start', async () => {
  expect(await fixAndRollBack({ missing: 'nfs', state: '', stateAfter: running })).toEqual([
    '{"state":"present","names":["nfs-utils"]}',
    '{"state":"restored","keep":1,"purgeExcept":[]}',
  ]);
});
