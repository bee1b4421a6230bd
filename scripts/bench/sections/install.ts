import { join } from 'node:path';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import { resetHosts, withHosts } from '../bench-lab.ts';
import { plainInstall } from '../comparisons.ts';
import { replaySeconds } from '../long-run.ts';
import { ratios } from '../metrics.ts';
import { type Muster, newMuster } from '../muster.ts';
import { alternate, type Section, waitForIdle } from '../section.ts';

/**
 * `muster up` from bare hosts to a verified cluster, compared with `plain-install.sh`; then `muster rollback` of it, and its journal written once more.
 * Hosts are reset before each.
 */
export const install: Section = {
  name: 'install',
  title:
    'install of 3 servers and 2 agents, compared with a plain shell script; its rollback and its journal',
  measure: (ctx, workspace, options) =>
    withHosts(ctx, { servers: 3, agents: 2 }, async (lab) => {
      const rollbacks: number[] = [];
      const shares: number[] = [];
      const onFreshHosts = async (name: string, work: () => Promise<number>) => {
        await resetHosts(ctx, lab);
        await waitForIdle(ctx, options);
        ctx.progress({ text: `installing with ${name}` });
        const seconds = await work();
        ctx.progress({ text: `${name}: ${seconds.toFixed(1)} s` });
        return seconds;
      };
      const { baseline } = options;
      const competitor =
        baseline === undefined
          ? {
              name: 'plain shell script, same steps',
              atMost: 1.2,
              install: () => plainInstall(ctx, workspace, lab),
            }
          : {
              name: 'the baseline',
              atMost: 1,
              install: async () => {
                const muster = await newMuster(workspace, lab, baseline);
                return run(ctx, muster, ['up', muster.site, ...muster.accept]);
              },
            };
      const { first, second } = await alternate(
        options.longRepeats,
        () =>
          onFreshHosts('muster up', async () => {
            const muster = await newMuster(workspace, lab);
            const { seconds } = await run(ctx, muster, ['up', muster.site, ...muster.accept]);
            shares.push((replaySeconds(join(muster.directory, 'home'), muster.directory) / seconds) * 100);
            ctx.progress({ text: 'rolling back with muster rollback' });
            rollbacks.push((await run(ctx, muster, ['rollback', '--yes', 'bench'])).seconds);
            return seconds;
          }),
        () => onFreshHosts(competitor.name, async () => (await competitor.install()).seconds),
      );
      return [
        { name: 'Install 3 + 2', unit: 's', values: first },
        { name: `  ${competitor.name}`, unit: 's', values: second },
        {
          name: '  ratio',
          unit: '×',
          values: ratios(first, second),
          target: { atMost: competitor.atMost },
        },
        { name: '  its journal, written event by event', unit: '%', values: shares, target: { atMost: 1 } },
        { name: 'Rollback 3 + 2', unit: 's', values: rollbacks },
        {
          name: '  ratio to the install',
          unit: '×',
          values: ratios(rollbacks, first),
          target: { atMost: 0.5 },
        },
      ];
    }),
};

function run(ctx: CallContext, muster: Muster, words: readonly string[]) {
  return muster.run(ctx, words, (text) => ctx.progress({ text: `  ${text}` }));
}
