import { withHosts } from '../bench-lab.ts';
import { ansibleSetup } from '../comparisons.ts';
import { ratios } from '../metrics.ts';
import { newMuster } from '../muster.ts';
import { alternate, type Section, waitForIdle } from '../section.ts';

/** `muster check` on twenty fresh hosts with a new database, compared with `ansible -m setup`. */
export const preflight: Section = {
  name: 'preflight',
  title: 'preflight of 20 hosts, compared with ansible -m setup',
  measure: (ctx, workspace, options) =>
    withHosts(ctx, { servers: 3, agents: 17 }, async (lab) => {
      await waitForIdle(ctx, options);
      const muster = async () => {
        const command = await newMuster(workspace, lab);
        const { seconds } = await command.run(ctx, ['check', command.site, ...command.accept]);
        ctx.progress({ text: `muster check: ${seconds.toFixed(1)} s` });
        return seconds;
      };
      const ansible = async () => {
        const { seconds } = await ansibleSetup(ctx, workspace, lab);
        ctx.progress({ text: `ansible -m setup: ${seconds.toFixed(1)} s` });
        return seconds;
      };
      const { first, second } = await alternate(options.shortRepeats, muster, ansible);
      return [
        { name: 'Preflight of 20 hosts', unit: 's', values: first },
        { name: '  ansible -m setup on the same hosts', unit: 's', values: second },
        { name: '  speedup', unit: '×', values: ratios(second, first), target: { atLeast: 5 } },
      ];
    }),
};
