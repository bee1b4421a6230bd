import { readFile, writeFile } from 'node:fs/promises';
import { parseDocument } from 'yaml';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import type { Lab } from '../../../test/lab/lab.ts';
import { realSsh } from '../../../test/lab/real-ssh.ts';
import { acceptOptions } from '../../../test/support/accepted-site.ts';
import { withHosts } from '../bench-lab.ts';
import { type Metric, ratios } from '../metrics.ts';
import { type Muster, newMuster } from '../muster.ts';
import { addCpuTime, type BenchOptions, type Section, waitForIdle } from '../section.ts';

const SERVERS = 3;
const AGENTS = 47;
/** The agent that is added to twenty others. It is a real node, like the first two; the rest have hollow kubelets. */
const MEASURED_AGENT = 21;

/** `muster up` on a cluster that grows from 5 to 50 hosts. */
export const changes: Section = {
  name: 'changes',
  title: 'muster up on a running cluster: without changes on 5 and 50 hosts, and with one more agent',
  measure: (ctx, workspace, options) =>
    withHosts(ctx, { servers: SERVERS, agents: AGENTS }, async (lab) => {
      for (let agent = 3; agent <= AGENTS; agent += 1)
        if (agent !== MEASURED_AGENT)
          await lab.sh(`agent-${agent}`, 'echo STANDIN_HOLLOW=1 > /etc/default/standin');
      const muster = await newMuster(workspace, lab);
      const whole = await readFile(muster.site, 'utf8');
      const save = async (agents: number) => {
        const text = withAgents(whole, agents);
        await writeFile(muster.site, text);
        await muster.run(ctx, ['plan', muster.site, ...acceptOptions(text)]);
      };
      const growTo = async (agents: number) => {
        ctx.progress({ text: `installing ${SERVERS} servers and ${agents} agents` });
        await save(agents);
        await muster.run(ctx, ['up', muster.site]);
      };
      const unchanged = async (agents: number, atMost: number): Promise<readonly Metric[]> => {
        await growTo(agents);
        await waitForIdle(ctx, options);
        const [values, cpu]: [number[], number[]] = [[], []];
        const up = addCpuTime(cpu, async () => (await muster.run(ctx, ['up', muster.site])).seconds);
        const logins: number[] = [];
        for (let round = 0; round < options.shortRepeats; round += 1) {
          values.push(await up());
          logins.push(await logInEverywhere(lab, SERVERS + agents));
        }
        return [
          {
            name: `muster up without changes, ${SERVERS + agents} hosts`,
            unit: 's',
            values,
            target: { atMost },
          },
          { name: '  CPU time on the laptop', unit: 's', values: cpu },
          { name: '  `ssh HOST sudo true` on all hosts at once', unit: 's', values: logins },
        ];
      };
      const small = await unchanged(2, 2);
      await growTo(MEASURED_AGENT - 1);
      const added = await addAgent(ctx, muster, options, () => save(MEASURED_AGENT));
      return [...small, ...(await unchanged(AGENTS, 4)), ...added];
    }),
};

/** The least that any tool needs. Hosts that share a processor cannot answer faster. @returns seconds. */
async function logInEverywhere(lab: Lab, hosts: number): Promise<number> {
  const start = performance.now();
  const logins = lab.hosts.slice(0, hosts).map(async ({ name: host }) => {
    const { code, stderr } = await realSsh(lab, {
      user: 'keyed',
      host,
      key: lab.keyPath,
      command: 'sudo -n true',
    });
    if (code !== 0) throw new Error(`Cannot log in to ${host}: ${stderr}`);
  });
  await Promise.all(logins);
  return (performance.now() - start) / 1000;
}

function withAgents(site: string, agents: number): string {
  const file = parseDocument(site);
  const names = Array.from({ length: AGENTS }, (_, index) => `agent-${index + 1}`);
  file.setIn(['clusters', 'bench', 'agents'], names.slice(0, agents));
  for (const name of names.slice(agents)) file.deleteIn(['hosts', name]);
  return file.toString();
}

/** The node's own time runs from the start of its upload until it is Ready. */
async function addAgent(
  ctx: CallContext,
  muster: Muster,
  options: BenchOptions,
  saveSite: () => Promise<void>,
): Promise<readonly Metric[]> {
  const [total, own]: [number[], number[]] = [[], []];
  for (let round = 0; round < options.longRepeats; round += 1) {
    if (round > 0) await muster.run(ctx, ['rollback', '--yes', 'bench']);
    await saveSite();
    await waitForIdle(ctx, options);
    const marks = new Map<string, number>();
    const mark = (line: string) =>
      marks.set(/\] (Stage bundle|Write report)/.exec(line)?.[1] ?? '', performance.now());
    total.push((await muster.run(ctx, ['up', muster.site], mark)).seconds);
    own.push(((marks.get('Write report') ?? Number.NaN) - (marks.get('Stage bundle') ?? Number.NaN)) / 1000);
  }
  return [
    { name: `Add one agent to ${SERVERS} + ${MEASURED_AGENT - 1}`, unit: 's', values: total },
    { name: '  from its upload until it is Ready', unit: 's', values: own },
    { name: '  ratio', unit: '×', values: ratios(total, own), target: { atMost: 1.3 } },
  ];
}
