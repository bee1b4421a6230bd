import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import { loadText } from './describe-machine.ts';
import type { Metric } from './metrics.ts';
import type { Workspace } from './muster.ts';

/** Some metrics that are measured on the same hosts. */
export interface Section {
  readonly name: string;
  /** What it measures, for the help. */
  readonly title: string;
  measure(ctx: CallContext, workspace: Workspace, options: BenchOptions): Promise<readonly Metric[]>;
}

export interface BenchOptions {
  /** How often things that take seconds are measured. */
  readonly shortRepeats: number;
  /** How often things that take minutes are measured. */
  readonly longRepeats: number;
  /** How long to wait for the load to drop before each measurement. */
  readonly maxWaitSeconds: number;
  /** Another built checkout of Muster to compare the install with. */
  readonly baseline?: string | undefined;
  /** A checkout of k3s-ansible. */
  readonly k3sAnsible?: string | undefined;
}

const IDLE_LOAD = 3;
const POLL_MS = 5000;

/** Waits a while for the load to drop. If it does not, the measurement runs anyway and the load is printed. */
export async function waitForIdle(ctx: CallContext, { maxWaitSeconds }: BenchOptions): Promise<void> {
  const until = ctx.clock.now() + maxWaitSeconds * 1000;
  const busy = () => (loadavg()[0] ?? 0) >= IDLE_LOAD && ctx.clock.now() < until;
  if (busy())
    ctx.progress({
      text: `load ${loadText()}: waiting up to ${maxWaitSeconds} s for the machine to become idle`,
    });
  while (busy()) await ctx.clock.sleep(POLL_MS, ctx.signal);
  ctx.progress({ text: `load ${loadText()}` });
}

/** Measures two things in alternating order, so that background load affects both. */
export async function alternate(
  times: number,
  first: () => Promise<number>,
  second: () => Promise<number>,
): Promise<{ readonly first: readonly number[]; readonly second: readonly number[] }> {
  const values = { first: [] as number[], second: [] as number[] };
  for (let round = 0; round < times; round += 1) {
    const order = round % 2 === 0 ? (['first', 'second'] as const) : (['second', 'first'] as const);
    for (const which of order) values[which].push(await (which === 'first' ? first : second)());
  }
  return values;
}

/** Appends the CPU seconds that this process and its finished children use during each call. Lab hosts are not counted. */
export function addCpuTime(samples: number[], work: () => Promise<number>): () => Promise<number> {
  const used = () => {
    // Fields 14 to 17 of proc_pid_stat(5), in hundredths of a second.
    const ticks = readFileSync('/proc/self/stat', 'utf8')
      .replace(/^.*\) /, '')
      .split(' ')
      .slice(11, 15);
    return ticks.reduce((sum, each) => sum + Number(each), 0) / 100;
  };
  return async () => {
    const before = used();
    const result = await work();
    samples.push(used() - before);
    return result;
  };
}
