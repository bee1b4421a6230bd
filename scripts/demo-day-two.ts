import type { CallContext } from '../src/main/platform/call-context.ts';
import type { Lab } from '../test/lab/lab.ts';

export interface DayTwoDemo {
  readonly lab: Lab;
  readonly log: (text: string) => void;
  /** Runs the CLI on this terminal. @returns its exit code. */
  readonly muster: (words: readonly string[]) => Promise<number>;
}

/** Kubernetes needs about 50 s to notice a dead node. */
const NOT_READY_MS = 180_000;

/**
 * Removes the initial server and rolls that back, then cuts the power of a server and replaces it with the spare host.
 * @throws Error if a command fails.
 */
export async function showDayTwo(ctx: CallContext, { lab, log, muster }: DayTwoDemo): Promise<void> {
  const kubectl = (words: string) => lab.sh('server-2', `k3s kubectl ${words}`);
  const step = async (purpose: string, ...words: readonly string[]) => {
    log(`${purpose}: muster ${words.join(' ')}`);
    const code = await muster(words);
    ctx.signal.throwIfAborted();
    if (code !== 0) throw new Error(`muster ${words.join(' ')} exited with code ${code}.`);
    console.log(await kubectl('get nodes'), await kubectl('get pods -o wide'));
  };
  await step('removing the initial server', 'remove', 'server-1');
  await step('bringing it back', 'rollback', '--yes', 'demo');
  log('cutting the power of server-3, and waiting until Kubernetes notices');
  await lab.kill('server-3');
  const until = ctx.clock.now() + NOT_READY_MS;
  while (
    !(await kubectl('get node server-3').catch(() => '')).includes('NotReady') &&
    ctx.clock.now() < until
  )
    await ctx.clock.sleep(2000, ctx.signal);
  await step('replacing it', 'replace', 'server-3', '--with', 'bare-1');
}
