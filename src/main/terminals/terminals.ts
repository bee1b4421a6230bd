import { TERMINAL_LIMIT, type TerminalSize } from '../../shared/contract/terminals.ts';
import { MusterError } from '../../shared/model/error.ts';
import { type NodeId, type TerminalId, terminalIdSchema } from '../../shared/model/ids.ts';
import type { Clock } from '../platform/clock.ts';
import { newId } from '../platform/ids.ts';
import type { Logger } from '../platform/log.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { HostShells } from '../ports/hosts.ts';
import type { StreamRedactor } from '../ports/secrets.ts';
import type { TerminalServices } from '../ports/terminals.ts';
import { startRecorder } from './recorder.ts';
import { followTerminal, TerminalSession } from './session.ts';
import { Uploads } from './uploads.ts';

/** Terminals per host. A connection has eight sessions for them. */
const HOST_LIMIT = 8;

export interface TerminalsOptions {
  readonly hosts: HostShells;
  readonly clock: Clock;
  readonly log: Logger;
  readonly createRedactor: () => StreamRedactor;
  /**
   * Called for each connection, so that edits to the host take effect.
   * @throws MusterError `not-found`.
   */
  readonly targetOf: (nodeId: NodeId) => HostTarget;
  /** The directory for a new recording: that of the cluster's run, if there is one. */
  readonly recordingDirectory: (nodeId: NodeId) => string;
}

export interface Terminals extends TerminalServices {
  /** How many terminals and uploads `closeAll` would end. */
  active(): { readonly terminals: number; readonly uploads: number };
  closeAll(): Promise<void>;
}

export function createTerminals(options: TerminalsOptions): Terminals {
  const { hosts, clock, targetOf } = options;
  const sessions = new Map<TerminalId, TerminalSession>();
  /** Terminals whose recording is starting. A second request must not create a second file. */
  const startingRecordings = new Set<TerminalId>();
  const uploads = new Uploads();

  const session = (id: TerminalId): TerminalSession => {
    const found = sessions.get(id);
    if (found !== undefined) return found;
    throw new MusterError('not-found', 'This terminal is no longer open.', {
      fix: 'Open a new terminal to the host.',
    });
  };
  const close = async (id: TerminalId) => {
    const closing = sessions.get(id);
    sessions.delete(id);
    await closing?.close();
  };
  return {
    list: () => [...sessions.values()].map(({ terminal }) => terminal),
    open: (nodeId, size) => {
      const target = targetOf(nodeId);
      checkLimits([...sessions.values()], target);
      const opened = createSession(options, target, size);
      const { id } = opened.terminal;
      sessions.set(id, opened);
      return opened.terminal;
    },
    output: (id, signal) => followTerminal(session(id), { clock, signal }),
    write: async (ids, data) => {
      // When broadcasting, one blocked terminal must not delay the others.
      if (ids.length > 1) return ids.filter((id) => !writeWithoutWaiting(sessions.get(id), data));
      const accepted = await Promise.all(ids.map((id) => writeTo(sessions.get(id), data)));
      return ids.filter((_, index) => accepted[index] !== true);
    },
    resize: (id, size) => session(id).resize(size),
    reconnect: (id) => session(id).reconnect(),
    close,
    record: async (id, on) => {
      const target = session(id);
      if (!on) await target.stopRecording();
      else if (!target.isRecording && !startingRecordings.has(id)) {
        startingRecordings.add(id);
        await startRecording(options, target).finally(() => startingRecordings.delete(id));
      }
      return target.terminal;
    },
    send: (ctx, id, { sizeBytes, ...request }) => {
      const { nodeId } = session(id).terminal;
      return uploads.start(sizeBytes, () => hosts.startUpload(ctx, targetOf(nodeId), request));
    },
    sendChunk: (id, at, data) => uploads.write(id, at, data),
    sendEnd: (id) => uploads.end(id),
    sendCancel: (id) => uploads.cancel(id),
    active: () => ({ terminals: [...sessions.values()].filter(isConnected).length, uploads: uploads.count }),
    closeAll: async () => {
      await Promise.all([uploads.close(), ...[...sessions.keys()].map(close)]);
    },
  };
}

function isConnected({ terminal: { state } }: TerminalSession): boolean {
  return state.kind === 'open' || state.kind === 'opening';
}

function createSession(options: TerminalsOptions, target: HostTarget, size: TerminalSize): TerminalSession {
  const { hosts, clock, log, targetOf } = options;
  return new TerminalSession({
    id: terminalIdSchema.parse(newId('terminal', clock.now())),
    nodeId: target.nodeId,
    hostname: target.name,
    user: target.credential.user,
    size,
    ctx: { clock, log },
    connect: (ctx, now) => hosts.shell(ctx, targetOf(target.nodeId), now),
  });
}

/**
 * Writes without waiting for the host.
 * @returns false if the terminal is not open.
 */
function writeWithoutWaiting(session: TerminalSession | undefined, data: Buffer): boolean {
  if (session?.terminal.state.kind !== 'open') return false;
  void session.write(data);
  return true;
}

async function writeTo(session: TerminalSession | undefined, data: Buffer): Promise<boolean> {
  return session !== undefined && (await session.write(data));
}

function checkLimits(open: readonly TerminalSession[], { name, nodeId }: HostTarget): void {
  const active = open.filter(({ hasEnded }) => !hasEnded);
  if (open.length >= TERMINAL_LIMIT)
    throw new MusterError('bad-input', `${TERMINAL_LIMIT} terminals are already open.`, {
      fix: 'Close a terminal that you no longer need.',
    });
  if (active.filter(({ terminal }) => terminal.nodeId === nodeId).length >= HOST_LIMIT)
    throw new MusterError(
      'bad-input',
      `${HOST_LIMIT} terminals to ${name} are already open, which is the limit for one SSH connection.`,
      {
        fix: `Close a terminal to ${name} that you no longer need.`,
      },
    );
}

async function startRecording(options: TerminalsOptions, session: TerminalSession): Promise<void> {
  const { terminal, size, log, flow } = session;
  const cursor = flow.addReader(log.end);
  try {
    const recorder = await startRecorder({
      directory: options.recordingDirectory(terminal.nodeId),
      hostname: terminal.hostname,
      size,
      clock: options.clock,
      redactor: options.createRedactor(),
      log,
      cursor,
      onDidStop: (recording) => session.recordingStopped(recording),
    });
    session.setRecorder(recorder);
    // The terminal ended while the file was being created, so nothing else would close the file.
    if (session.hasEnded) await session.stopRecording();
  } catch (error) {
    cursor.close();
    throw new MusterError('bad-input', `Cannot save a recording of ${terminal.hostname} on this laptop.`, {
      fix: 'Check the free space and permissions of the data directory.',
      detail: error instanceof Error ? error.message : String(error),
    });
  }
}
