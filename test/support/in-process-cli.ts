import { createApp } from '../../src/main/app.ts';
import { runProgram } from '../../src/main/cli/program.ts';

/** What a command wrote and how it ended. */
export interface CliOutput {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Runs a CLI command in this process, on a real database. @param answers typed at its prompts; without them it runs unattended. */
export async function runCliInProcess(
  home: string,
  words: readonly string[],
  onOut: (text: string) => void = () => undefined,
  answers: string[] | null = null,
): Promise<CliOutput> {
  const out: string[] = [];
  const err: string[] = [];
  const answer = async (question: string) => {
    err.push(`${question}\n`);
    const next = answers?.shift();
    if (next === undefined) throw new Error(`no answer to: ${question}`);
    return next;
  };
  const code = await runProgram(['--home', home, ...words], {
    terminal: {
      out: (text) => {
        out.push(text);
        onOut(text);
      },
      err: (text) => void err.push(text),
      status: () => undefined,
      interactive: answers !== null,
      redraws: false,
      columns: 100,
      ask: answer,
      askSecret: answer,
    },
    openApp: createApp,
    version: '1.2.3',
  });
  return { code, out: out.join(''), err: err.join('') };
}
