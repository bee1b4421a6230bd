import { interruptText } from '../../shared/words/cli.ts';
import { cancelledError, ShutdownError } from '../platform/call-context.ts';
import type { stopSignals } from '../platform/stop-signals.ts';
import { exitCodes } from './exit-codes.ts';

type Signal = (typeof stopSignals)[number];

type OutputListener = (error: NodeJS.ErrnoException) => void;

/** The part of `process` that is used here. */
export interface SignalSource {
  readonly stdout: {
    on(name: 'error', listener: OutputListener): unknown;
    removeListener(name: 'error', listener: OutputListener): unknown;
  };
  on(name: Signal, listener: () => void): unknown;
  removeListener(name: Signal, listener: () => void): unknown;
  exit(code: number): void;
}

export interface Interrupts {
  /** Stops everything, remote work included. */
  readonly signal: AbortSignal;
  /** Requests a stop after the current steps. */
  readonly stopSoon: AbortSignal;
  /** While `work` runs, the first Ctrl-C only sets `stopSoon`. At other times it stops everything. */
  withGracefulStop<T>(work: () => Promise<T>): Promise<T>;
  dispose(): void;
}

/**
 * The first Ctrl-C stops after the current steps, the second stops them, and the third exits. SIGTERM and SIGHUP act
 * like the second, but let playbooks finish on their hosts.
 */
export function createInterrupts(source: SignalSource, print: (text: string) => void): Interrupts {
  const soon = new AbortController();
  const now = new AbortController();
  let gracefulCount = 0;
  const stopNow = (text: string, reason: Error) => {
    print(`\n${text}\n`);
    soon.abort(reason);
    now.abort(reason);
  };
  const onInterrupt = () => {
    if (now.signal.aborted) source.exit(exitCodes.cancelled);
    else if (gracefulCount > 0 && !soon.signal.aborted) {
      print(`\n${interruptText.stopSoon}\n`);
      soon.abort(cancelledError());
    } else stopNow(interruptText.stopNow, cancelledError());
  };
  const onTerminate = () => {
    if (!now.signal.aborted) stopNow(interruptText.shutdown, new ShutdownError());
  };
  const onOutputError: OutputListener = (error) => {
    // The reader may exit early (`muster logs | head`). A run continues, because it has its own log and report.
    if (isReaderGone(error) && gracefulCount === 0) source.exit(exitCodes.ok);
  };
  source.stdout.on('error', onOutputError);
  source.on('SIGINT', onInterrupt);
  source.on('SIGTERM', onTerminate);
  source.on('SIGHUP', onTerminate);
  return {
    signal: now.signal,
    stopSoon: soon.signal,
    withGracefulStop: async (work) => {
      gracefulCount += 1;
      try {
        return await work();
      } finally {
        gracefulCount -= 1;
      }
    },
    dispose: () => {
      source.stdout.removeListener('error', onOutputError);
      source.removeListener('SIGINT', onInterrupt);
      source.removeListener('SIGTERM', onTerminate);
      source.removeListener('SIGHUP', onTerminate);
    },
  };
}

/** Whether the pipe or the terminal was closed. */
export function isReaderGone({ code }: NodeJS.ErrnoException): boolean {
  return code === 'EPIPE' || code === 'EIO';
}
