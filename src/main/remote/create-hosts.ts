import type { Duplex } from 'node:stream';
import { MusterError } from '../../shared/model/error.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { Clock } from '../platform/clock.ts';
import type { Command } from '../ports/commands.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { ExecResult, HostKeyDecider, Hosts, ReadRunner, WriteRunner } from '../ports/hosts.ts';
import type { SecretVault } from '../ports/secrets.ts';
import type { HostKeyStore } from '../ports/stores.ts';
import { checkExit } from './exec/command-errors.ts';
import { createKillers } from './exec/group-killer.ts';
import { openGit } from './exec/open-git.ts';
import { createRemote, type Remote } from './exec/remote.ts';
import { gatherFacts } from './facts/gather-facts.ts';
import { uploadFile, writeFile } from './file-transfer.ts';
import { openShell } from './shells/open-shell.ts';
import { startSftpUpload } from './shells/sftp-upload.ts';
import { isChannelRefusal, LostBeforeStart } from './ssh/connection.ts';
import { describeTarget, messageOf } from './ssh/errors.ts';
import { HostKeys } from './ssh/host-keys.ts';
import { ConnectionPool } from './ssh/pool.ts';
import { readBanner } from './ssh/read-banner.ts';
import { RejectedLogins } from './ssh/rejected-logins.ts';
import { Semaphore } from './ssh/semaphore.ts';

/** Concurrent handshakes for runs, over all hosts. */
const MAX_HANDSHAKES = 8;
/** Terminals have their own limit, so that they do not wait behind a run that connects to twenty hosts. */
const MAX_SHELL_HANDSHAKES = 4;

export interface HostsOptions {
  readonly vault: SecretVault;
  readonly hostKeys: HostKeyStore;
  readonly decider: HostKeyDecider;
  readonly clock: Clock;
  /** The socket of the user's ssh-agent. Defaults to SSH_AUTH_SOCK. */
  readonly agentSocket?: string;
  /** Whether gathering facts may download a package on the host as a test. Defaults to true. */
  readonly mayDownload?: boolean;
}

/** The caller must call `close`: open connections keep the process alive. */
export function createHosts({
  vault,
  hostKeys,
  decider,
  clock,
  agentSocket,
  mayDownload = true,
}: HostsOptions): Hosts {
  const connector = {
    vault,
    agentSocket: agentSocket ?? process.env.SSH_AUTH_SOCK,
    hostKeys: new HostKeys(hostKeys, decider, clock),
  };
  const rejected = new RejectedLogins();
  const pool = new ConnectionPool({ ...connector, handshakes: new Semaphore(MAX_HANDSHAKES) }, rejected);
  // Terminals have their own connections, because a shell with endless output saturates its connection and uses up sessions.
  const shells = new ConnectionPool(
    { ...connector, handshakes: new Semaphore(MAX_SHELL_HANDSHAKES) },
    rejected,
  );
  const killers = createKillers();
  const remote = (target: HostTarget) => createRemote({ pool, vault, killers, rejected }, target);
  return {
    reader: async (ctx, target) => {
      await pool.get(ctx, target);
      return readRunner(remote(target));
    },
    writer: async (ctx, target) => {
      await pool.get(ctx, target);
      return writeRunner(remote(target));
    },
    execInNewLogin: async (ctx, target, method, command) => {
      const connection = await pool.open(ctx, target, method);
      const single = { get: () => Promise.resolve(connection) };
      try {
        return await run(ctx, createRemote({ pool: single, vault, killers, rejected }, target), command);
      } finally {
        await connection.close();
      }
    },
    facts: (ctx, target, scope) => gatherFacts(ctx, remote(target), scope, { mayDownload }),
    tunnel: (ctx: CallContext, target: HostTarget, port: number): Promise<Duplex> =>
      openTunnel(ctx, pool, { target, port }),
    openGit: (ctx, target, request) => openGit(ctx, pool, { ...request, target }),
    shell: (ctx, target, size) => openShell(ctx, shells, { target, size }),
    startUpload: (ctx, target, request) => startSftpUpload(ctx, shells, { ...request, target }),
    checkKey: (ctx, target) => pool.checkKey(ctx, target),
    readBanner: (ctx, endpoint) => readBanner(ctx, endpoint),
    close: async () => {
      await Promise.all([pool.close(), shells.close()]);
    },
  };
}

function readRunner(remote: Remote): ReadRunner {
  return { target: remote.target, read: (ctx, command) => run(ctx, remote, command) };
}

function writeRunner(remote: Remote): WriteRunner {
  return {
    ...readRunner(remote),
    exec: (ctx, command) => run(ctx, remote, command),
    upload: (ctx, request) => uploadFile(ctx, remote, request),
    write: (ctx, request) => writeFile(ctx, remote, request),
  };
}

async function run(ctx: CallContext, remote: Remote, command: Command): Promise<ExecResult> {
  const { argv, sudo = false, stdin = '', onStdout, allowExit = [] } = command;
  const result = await remote.run(ctx, { argv, root: sudo, input: stdin, ...(onStdout && { onStdout }) });
  return checkExit(result, { target: remote.target, argv, allowExit, redact: remote.redact });
}

export interface TunnelEnd {
  readonly target: HostTarget;
  /** A port on the host's loopback interface. */
  readonly port: number;
}

/** @throws MusterError `host-unreachable` if nothing is listening or the host forbids forwarding, and login errors. */
async function openTunnel(ctx: CallContext, pool: ConnectionPool, end: TunnelEnd): Promise<Duplex> {
  const attempt = async () => (await pool.get(ctx, end.target)).forward(ctx, '127.0.0.1', end.port);
  try {
    return await attempt();
  } catch (error) {
    if (error instanceof LostBeforeStart) return attempt();
    if (!isChannelRefusal(error)) throw error;
    const why = messageOf(error).replace(/^.*Channel open failure: /, '');
    const message = `Port ${end.port} of ${describeTarget(end.target)} cannot be reached through SSH: ${why.toLowerCase()}.`;
    throw new MusterError('host-unreachable', message, {
      fix: 'Check that the service is running, and that AllowTcpForwarding is enabled in sshd_config.',
      retryable: true,
      cause: error,
    });
  }
}
