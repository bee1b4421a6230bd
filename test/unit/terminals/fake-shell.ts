import type { RemoteShell, ShellEnd, ShellSize } from '../../../src/main/ports/hosts.ts';

/** Emits what a test prints, and records what is typed. */
export interface FakeShell extends RemoteShell {
  readonly typed: string[];
  readonly sizes: ShellSize[];
  readonly isPaused: boolean;
  print(text: string): void;
  end(end: ShellEnd): void;
}

export function fakeShell(): FakeShell {
  const { promise: ended, resolve } = Promise.withResolvers<ShellEnd>();
  const typed: string[] = [];
  const sizes: ShellSize[] = [];
  let isPaused = false;
  let listener: (chunk: Buffer) => void = () => undefined;
  return {
    typed,
    sizes,
    ended,
    end: resolve,
    get isPaused() {
      return isPaused;
    },
    print: (text) => listener(Buffer.from(text)),
    onOutput: (next) => {
      listener = next;
    },
    pause: () => {
      isPaused = true;
    },
    resume: () => {
      isPaused = false;
    },
    write: async (data) => void typed.push(data.toString()),
    resize: (size) => void sizes.push(size),
    close: () => resolve({ kind: 'exited', code: null, signal: 'HUP' }),
  };
}
