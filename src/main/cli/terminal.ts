import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { Writable } from 'node:stream';
import { cancelledError } from '../platform/call-context.ts';

export interface Question {
  /** Printed above the question, when it is asked. */
  readonly preface?: string;
  /** Aborting cancels the question. */
  readonly signal?: AbortSignal;
}

export interface Terminal {
  /** Standard output. It is buffered while a question is open. */
  out(text: string): void;
  /** Standard error. */
  err(text: string): void;
  /** Draws a status line, such as upload progress, which the next output replaces. Does nothing unless `redraws` is set. */
  status(text: string): void;
  /** Whether the user can answer questions. */
  readonly interactive: boolean;
  /** Whether lines may be redrawn. */
  readonly redraws: boolean;
  readonly columns: number;
  /**
   * Returns the typed line. Concurrent questions are asked one at a time.
   * @throws MusterError `cancelled` on Ctrl-C or end of input; the signal's reason if it aborts.
   */
  ask(question: string, options?: Question): Promise<string>;
  /** Like `ask`, without echo. */
  askSecret(question: string, options?: Question): Promise<string>;
}

export interface TerminalStreams {
  readonly input: Readable & { readonly isTTY?: boolean };
  readonly output: Writable & { readonly isTTY?: boolean; readonly columns?: number };
  readonly error: Writable & { readonly isTTY?: boolean };
  readonly interrupt: () => void;
}

export function processTerminal(): Terminal {
  const { stdin, stdout, stderr } = process;
  // In raw mode, Ctrl-C arrives as a key, not as a signal. On Windows, sending the signal would end the process without
  // calling its listeners.
  const interrupt = () => process.emit('SIGINT', 'SIGINT') || process.kill(process.pid, 'SIGINT');
  return createTerminal({ input: stdin, output: stdout, error: stderr, interrupt });
}

const CLEAR_LINE = '\r\u001b[2K';

export function createTerminal({ input, output, error, interrupt }: TerminalStreams): Terminal {
  let buffered: string[] | null = null;
  let interrupted = false;
  let hasStatusLine = false;
  const enqueue = createQueue();
  const redraws = output.isTTY === true && process.env.TERM !== 'dumb';
  const columns = output.columns ?? 100;
  const clear = () => {
    if (hasStatusLine) output.write(CLEAR_LINE);
    hasStatusLine = false;
  };

  const askNow = async (question: string, options: Question, secret: boolean): Promise<string> => {
    options.signal?.throwIfAborted();
    if (interrupted) throw cancelledError();
    clear();
    buffered = [];
    try {
      error.write(`${options.preface ?? ''}${secret ? question : ''}`);
      return await readAnswer({
        input,
        output: secret ? mute() : error,
        question: secret ? '' : question,
        signal: options.signal,
        onInterrupt: () => {
          interrupted = true;
          interrupt();
        },
      });
    } finally {
      if (secret) error.write('\n');
      const texts = buffered;
      buffered = null;
      for (const text of texts) output.write(text);
    }
  };
  return {
    out: (text) => {
      clear();
      if (buffered === null) output.write(text);
      else buffered.push(text);
    },
    err: (text) => {
      clear();
      error.write(text);
    },
    status: (text) => {
      if (!redraws || buffered !== null) return;
      output.write(`${CLEAR_LINE}${text.slice(0, columns - 1)}`);
      hasStatusLine = true;
    },
    interactive: input.isTTY === true && error.isTTY === true,
    redraws,
    columns,
    ask: (question, options = {}) => enqueue(() => askNow(question, options, false)),
    askSecret: (question, options = {}) => enqueue(() => askNow(question, options, true)),
  };
}

/** Runs tasks one at a time, in order. */
function createQueue(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const result = last.then(work);
    // The caller handles the error. The next task only waits.
    last = result.catch(() => undefined);
    return result;
  };
}

/** Discards the echo of readline. */
function mute(): Writable {
  return new Writable({ write: (_chunk, _encoding, done) => done() });
}

interface ReadOptions {
  readonly input: Readable;
  readonly output: Writable;
  readonly question: string;
  readonly signal: AbortSignal | undefined;
  readonly onInterrupt: () => void;
}

function readAnswer({ input, output, question, signal, onInterrupt }: ReadOptions): Promise<string> {
  const lines = createInterface({ input, output, terminal: true });
  return new Promise<string>((resolve, reject) => {
    const onAbort = () => {
      reject(signal?.reason);
      lines.close();
    };
    signal?.addEventListener('abort', onAbort, { once: true });
    lines.once('SIGINT', () => {
      reject(cancelledError());
      onInterrupt();
      lines.close();
    });
    lines.once('close', () => {
      signal?.removeEventListener('abort', onAbort);
      reject(cancelledError());
    });
    lines.question(question, (answer) => {
      resolve(answer);
      lines.close();
    });
  });
}
