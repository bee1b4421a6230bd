import { readFile, writeFile } from 'node:fs/promises';
import { parseDocument } from 'yaml';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import { acceptOptions } from '../../../test/support/accepted-site.ts';
import { withHosts } from '../bench-lab.ts';
import { ratios } from '../metrics.ts';
import { type Muster, newMuster } from '../muster.ts';
import { type Section, waitForIdle } from '../section.ts';

const AGENTS = 2;
const NEW_AGENT = `agent-${AGENTS + 1}`;

/** `muster up` on a running cluster: without changes, and with one more agent. */
export const changes: Section = {
  name: 'changes',
  title: `muster up on a running cluster of 3 servers and ${AGENTS} agents: without changes, and with one more agent`,
  measure: (ctx, workspace, options) =>
    withHosts(ctx, { servers: 3, agents: AGENTS + 1 }, async (lab) => {
      const muster = await newMuster(workspace, lab);
      const up = async (onLine?: (line: string) => void) =>
        (await muster.run(ctx, ['up', muster.site], onLine)).seconds;
      const whole = await installWithoutNewAgent(ctx, muster);
      const unchanged: number[] = [];
      for (let round = 0; round < options.shortRepeats; round += 1) {
        await waitForIdle(ctx, options);
        unchanged.push(await up());
      }
      await writeFile(muster.site, whole);
      const [added, joined]: [number[], number[]] = [[], []];
      for (let round = 0; round < options.longRepeats; round += 1) {
        if (round > 0) await muster.run(ctx, ['rollback', '--yes', 'bench']);
        await muster.run(ctx, ['plan', muster.site, ...muster.accept]);
        await waitForIdle(ctx, options);
        // The node's own time runs from its first change until it is Ready.
        const marks = new Map<string, number>();
        added.push(
          await up((line) =>
            marks.set(/\] (Stage bundle|Write report)/.exec(line)?.[1] ?? '', performance.now()),
          ),
        );
        joined.push(
          ((marks.get('Write report') ?? Number.NaN) - (marks.get('Stage bundle') ?? Number.NaN)) / 1000,
        );
      }
      return [
        { name: 'muster up without changes, 5 hosts', unit: 's', values: unchanged, target: { atMost: 2 } },
        { name: 'Add one agent', unit: 's', values: added },
        { name: '  from its upload until it is Ready', unit: 's', values: joined },
        { name: '  ratio', unit: '×', values: ratios(added, joined), target: { atMost: 1.3 } },
      ];
    }),
};

/** @returns the text of the site file with the new agent. */
async function installWithoutNewAgent(ctx: CallContext, muster: Muster): Promise<string> {
  const whole = await readFile(muster.site, 'utf8');
  const file = parseDocument(whole);
  file.deleteIn(['clusters', 'bench', 'agents', AGENTS]);
  file.deleteIn(['hosts', NEW_AGENT]);
  await writeFile(muster.site, file.toString());
  ctx.progress({ text: 'installing the cluster' });
  await muster.run(ctx, ['up', muster.site, ...acceptOptions(file.toString())]);
  return whole;
}
