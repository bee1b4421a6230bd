import type { CallContext } from '../../../src/main/platform/call-context.ts';
import { withHosts } from '../bench-lab.ts';
import { type Muster, newMuster } from '../muster.ts';
import { type Section, waitForIdle } from '../section.ts';

/** On twenty hosts: memory during the install, a second `muster up` with no changes, and `muster status`. */
export const fleet: Section = {
  name: 'fleet',
  title: 'memory during an install of 20 hosts, second up, status',
  measure: (ctx, workspace, options) =>
    withHosts(ctx, { servers: 3, agents: 17 }, async (lab) => {
      const muster = await newMuster(workspace, lab);
      ctx.progress({ text: 'installing 3 + 17 with muster up' });
      const up = ['up', muster.site, ...muster.accept];
      const first = await muster.run(ctx, up, (text) => ctx.progress({ text: `  ${text}` }));
      const peak = first.peakMegabytes;
      ctx.progress({ text: `installed in ${first.seconds.toFixed(1)} s, peak ${peak.toFixed(0)} MB` });
      await waitForIdle(ctx, options);
      const again = await repeated(options.shortRepeats, () => unchangedUp(ctx, muster));
      const status = await repeated(
        3 * options.shortRepeats,
        async () => (await muster.run(ctx, ['status'])).seconds * 1000,
      );
      return [
        { name: 'Install 3 + 17', unit: 's', values: [first.seconds] },
        { name: '  peak resident memory', unit: 'MB', values: [peak], target: { atMost: 200 } },
        { name: 'Second muster up, 20 hosts', unit: 's', values: again, target: { atMost: 5 } },
        { name: 'muster status, 20 hosts', unit: 'ms', values: status, target: { atMost: 300 } },
      ];
    }),
};

/** @throws Error if the run changed something. */
async function unchangedUp(ctx: CallContext, muster: Muster): Promise<number> {
  const { seconds, output } = await muster.run(ctx, ['up', muster.site, ...muster.accept]);
  if (!output.includes('No changes')) throw new Error(`A second muster up changed something:\n${output}`);
  ctx.progress({ text: `second muster up: ${seconds.toFixed(1)} s` });
  return seconds;
}

async function repeated(times: number, work: () => Promise<number>): Promise<readonly number[]> {
  const values: number[] = [];
  for (let round = 0; round < times; round += 1) values.push(await work());
  return values;
}
