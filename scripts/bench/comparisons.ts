import { mkdir, mkdtemp, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import type { Lab, LabHost } from '../../test/lab/lab.ts';
import { tryRun } from '../../test/lab/run-command.ts';
import { knownHosts } from './bench-lab.ts';
import type { Workspace } from './muster.ts';
import { type Timing, timed } from './timed-program.ts';

/** Muster and its comparisons use the same login. */
const USER = 'keyed';

/**
 * `ansible -m setup` on all hosts in parallel, with pipelining and new connections. Unlike Muster it does not use sudo, which
 * favors Ansible.
 */
export function ansibleSetup(ctx: CallContext, workspace: Workspace, lab: Lab): Promise<Timing> {
  const inventory = {
    all: {
      hosts: Object.fromEntries(lab.hosts.map(({ name, address }) => [name, { ansible_host: address }])),
    },
  };
  return runOnControlNode(ctx, workspace, lab, {
    argv: ['ansible', 'all', '-m', 'setup', '-o'],
    inventory: JSON.stringify(inventory),
  });
}

/** An Ansible command on this machine, with one fork per host, pipelining and shared SSH connections. */
export async function runOnControlNode(
  ctx: CallContext,
  { directory }: Workspace,
  lab: Lab,
  command: {
    readonly argv: readonly string[];
    readonly inventory: string;
    readonly env?: Readonly<Record<string, string>>;
  },
): Promise<Timing> {
  const own = await mkdtemp(join(directory, 'a-'));
  const sockets = join(own, 'cp');
  await mkdir(sockets);
  const config = join(own, 'ansible.cfg');
  await writeFile(config, '');
  const inventory = join(own, 'hosts.yml');
  await writeFile(inventory, command.inventory);
  const checks = [
    'StrictHostKeyChecking=yes',
    `UserKnownHostsFile=${await knownHosts(lab, own)}`,
    'IdentitiesOnly=yes',
  ];
  try {
    return await timed(ctx, {
      argv: [...command.argv, '-i', inventory, '-f', String(lab.hosts.length)],
      cwd: own,
      env: {
        ...command.env,
        ANSIBLE_CONFIG: config,
        ANSIBLE_HOME: join(own, 'home'),
        ANSIBLE_LOCAL_TEMP: join(own, 'tmp'),
        ANSIBLE_REMOTE_USER: USER,
        ANSIBLE_PRIVATE_KEY_FILE: lab.keyPath,
        ANSIBLE_PIPELINING: 'true',
        // The default of 10 s is too short for a host with a CPU quota.
        ANSIBLE_TIMEOUT: '120',
        ANSIBLE_PYTHON_INTERPRETER: '/usr/bin/python3',
        ANSIBLE_SSH_CONTROL_PATH_DIR: sockets,
        ANSIBLE_SSH_ARGS: ['ControlMaster=auto', 'ControlPersist=60s', ...checks]
          .map((o) => `-o ${o}`)
          .join(' '),
      },
    });
  } finally {
    await closeMasters(sockets);
  }
}

/** Ends the connections that Ansible's ssh keeps open in the background. */
async function closeMasters(sockets: string): Promise<void> {
  for (const name of await readdir(sockets)) {
    await tryRun('ssh', ['-F', 'none', '-o', `ControlPath=${join(sockets, name)}`, '-O', 'exit', 'any']);
  }
}

/** The same cluster brought up by `plain-install.sh`. */
export async function plainInstall(
  ctx: CallContext,
  { directory, bundle }: Workspace,
  lab: Lab,
): Promise<Timing> {
  const own = await mkdtemp(join(directory, 'p-'));
  const listed = (role: LabHost['role']) =>
    lab.hosts
      .filter((host) => host.role === role)
      .map(({ name, address }) => `${name}=${address}`)
      .join(' ');
  const script = join(import.meta.dirname, 'plain-install.sh');
  return timed(ctx, {
    argv: [script, bundle, USER, lab.keyPath, await knownHosts(lab, own), join(own, 'kubeconfig')],
    cwd: own,
    env: { SERVERS: listed('server'), AGENTS: listed('agent') },
    onLine: (text) => ctx.progress({ text: `  ${text.trim()}` }),
  });
}
