import { readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { rootContext } from '../../src/main/platform/call-context.ts';
import type { RunEvent } from '../../src/shared/model/event.ts';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { ensureKubernetes } from '../lab/kubernetes/build.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { run } from '../lab/run-command.ts';
import { cliFor, leftoversOn, processesOf, siteFor, stackOf } from '../support/cli-lab.ts';
import { hostState, isTaskIn, outcomesOf, serviceHistory } from '../support/install-state.ts';
import { type LeakWatch, watchForLeaks } from '../support/leak-watch.ts';
import { eventsOf, linesOf, type MusterCli } from '../support/muster-cli.ts';

const name = `test-rke2-${process.pid}`;
const isRoot = process.getuid?.() === 0;

// Phases have their own deadlines. This timeout only allows for a busy machine.
vi.setConfig({ testTimeout: 900_000 });
const servers = ['server-1', 'server-2', 'server-3'];
const agents = ['agent-1', 'agent-2'];
const hosts = [...servers, ...agents];
const unitOf = (host: string) => (host.startsWith('server') ? 'rke2-server' : 'rke2-agent');
const kubectlOnHost =
  '/var/lib/rancher/rke2/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml --cache-dir /tmp/kube';

const nodeList = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ name: z.string() }),
      status: z.object({
        nodeInfo: z.object({ kubeletVersion: z.string() }),
        conditions: z.array(z.object({ type: z.string(), status: z.string() })),
      }),
    }),
  ),
});
const kubeconfigFile = z.object({
  clusters: z.array(z.object({ cluster: z.object({ server: z.string() }) })),
});

/** One cluster from install to uninstall. The tests build on each other. */
describe.skipIf(!isRoot)('an RKE2 cluster of five hosts (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let site: string;
  let watch: LeakWatch;
  let bare: readonly string[];
  let events: readonly RunEvent[];
  let runId = '';

  beforeAll(async () => {
    lab = await createLab({ name, servers: 3, agents: 2 });
    cli = await cliFor(lab);
    site = await siteFor(lab, cli, { distribution: 'rke2' });
    bare = await states();
    watch = watchForLeaks({ directories: [cli.home, cli.temporary], trusted: () => cli.pids });
    watch.secret('the sudo password', lab.passwords.asking);
    watch.secret('the private key', await keyBody(lab.keyPath));
  });
  afterAll(async () => {
    await cli?.dispose();
    await removeLab(name);
  });

  const states = () => Promise.all(hosts.map((host) => hostState(lab, host)));
  const histories = () => Promise.all(hosts.map((host) => serviceHistory(lab, host, unitOf(host))));

  const up = () => cli.start(['--json', 'up', site]);

  async function liveNodes(): Promise<z.infer<typeof nodeList>['items']> {
    return nodeList.parse(JSON.parse(await lab.sh('server-1', `${kubectlOnHost} get nodes -o json`))).items;
  }

  test('survives being killed in the middle of a join', async () => {
    const first = up();
    await first.event(isTaskIn('join-servers'));
    first.signal('SIGKILL');
    expect((await first.ended).code).toBe(137);
    const { nodes } = await cli.status();
    expect(Object.fromEntries(nodes.map(({ hostname, status }) => [hostname, status]))).toEqual({
      'server-1': 'active',
      'server-2': 'installing',
      'server-3': 'pending',
      'agent-1': 'pending',
      'agent-2': 'pending',
    });
    const token = await lab.sh('server-1', 'cat /var/lib/rancher/rke2/server/token');
    watch.secret('the token', token.trim().split('::server:').at(-1) ?? 'no token');
  });

  test('continues with the same command, without repeating completed steps', async () => {
    const before = await serviceHistory(lab, 'server-1', 'rke2-server');
    // While a member is promoted, server-1 can look unhealthy for a moment.
    const voters = async () =>
      (await liveNodes().catch(() => [])).filter(({ status }) =>
        status.conditions.some((each) => each.type === 'EtcdIsVoter' && each.status === 'True'),
      );
    await expect.poll(voters, { interval: 1000 }).toHaveLength(2);
    const command = up();
    const result = await command.ended;
    expect(stackOf(result)).toEqual([]);
    expect(result.code, result.stdout.slice(-800)).toBe(0);
    events = command.events;
    const end = linesOf(result.stdout).find((line) => line.type === 'end');
    expect(end?.status).toBe('done');
    runId = end?.runId ?? '';
    const outcomes = outcomesOf(events);
    for (const host of hosts.filter((each) => each !== 'server-1')) {
      expect(outcomes).toMatchObject({
        [`stage-bundle/${host}`]: 'unchanged',
        [`prepare-hosts/${host}`]: 'unchanged',
      });
    }
    expect(Object.keys(outcomes).filter((id) => id.endsWith('/server-1'))).toEqual([
      'connect/server-1',
      'gather-facts/server-1',
    ]);
    expect(await serviceHistory(lab, 'server-1', 'rke2-server')).toBe(before);
    expect(await processesOf(cli)).toEqual([]);
  });

  test('joined one server at a time, and one agent before the other', async () => {
    const at = (stepId: string, ...statuses: readonly string[]) =>
      events.find(
        ({ body }) => body.type === 'step' && body.stepId === stepId && statuses.includes(body.status),
      )?.sequence ?? Number.NaN;
    expect(at('join-servers/server-2', 'done', 'unchanged')).toBeLessThan(
      at('join-servers/server-3', 'running'),
    );
    expect(at('join-servers/server-3', 'done')).toBeLessThan(at('join-first-agent/agent-1', 'running'));
    expect(at('join-first-agent/agent-1', 'done')).toBeLessThan(at('join-agents/agent-2', 'running'));
    // The second server must vote before the third one's service first starts. This uses the journal, because a node condition's
    // time changes whenever etcd is slow.
    const loggedAt = async (host: string, text: string) =>
      Number.parseFloat(
        await lab.sh(host, `journalctl -q -u rke2-server -o short-unix | grep -m1 '${text}'`),
      );
    expect(await loggedAt('server-2', 'ETCD server is now running')).toBeLessThan(
      await loggedAt('server-3', 'Starting'),
    );
  });

  test('is Ready with the desired version, and all servers are voters', async () => {
    const nodes = await liveNodes();
    const holding = (type: string) =>
      nodes
        .filter(({ status }) =>
          status.conditions.some((each) => each.type === type && each.status === 'True'),
        )
        .map(({ metadata }) => metadata.name)
        .toSorted();
    expect(holding('Ready')).toEqual(hosts.toSorted());
    expect(holding('EtcdIsVoter')).toEqual(servers);
    expect(new Set(nodes.map(({ status }) => status.nodeInfo.kubeletVersion))).toEqual(
      new Set([defaultVersions.rke2]),
    );
  });

  test('is saved, and exports its inventory and kubeconfig', async () => {
    const { cluster, nodes, run: last } = await cli.status();
    expect(cluster.installStage).toBe('completed');
    expect(nodes.map(({ status }) => status)).toEqual(hosts.map(() => 'active'));
    expect(last?.status).toBe('done');

    const inventory = await cli.run(['inventory']);
    expect(inventory.code).toBe(0);
    for (const host of hosts) expect(inventory.stdout).toContain(host);
    expect(inventory.stdout).not.toContain(lab.passwords.asking);

    const kubeconfig = join(cli.directory, 'edge.kubeconfig');
    expect((await cli.run(['kubeconfig', '--out', kubeconfig])).code).toBe(0);
    const [entry] = kubeconfigFile.parse(parse(await readFile(kubeconfig, 'utf8'))).clusters;
    expect(entry?.cluster.server).toBe(`https://${lab.host('server-1').address}:6443`);
    const kubectl = join(cli.directory, 'kubectl');
    await symlink(join(await ensureKubernetes(rootContext()), 'kubernetes'), kubectl);
    const names = await run(kubectl, ['--kubeconfig', kubeconfig, 'get', 'nodes', '-o', 'name']);
    expect(names.trim().split('\n').toSorted()).toEqual(hosts.map((host) => `node/${host}`).toSorted());
  });

  test('writes the report as HTML and Markdown', async () => {
    for (const form of ['md', 'html']) {
      const text = await readFile(join(cli.home, 'runs', runId, `report.${form}`), 'utf8');
      for (const host of hosts) expect(text).toContain(host);
      expect(text).toContain(defaultVersions.rke2);
    }
  });

  test('reports no changes on a second run', async () => {
    const before = await histories();
    const again = await cli.run(['up', site]);
    expect(again.code, again.stderr).toBe(0);
    expect(again.stdout).toContain('No changes: cluster edge matches the site file.');
    expect(await histories()).toEqual(before);
    const command = up();
    const result = await command.ended;
    expect(linesOf(result.stdout).at(-1)).toMatchObject({ type: 'end', status: 'unchanged' });
    const changing = /^(stage-bundle|prepare-hosts|install-|join-|fetch-)/;
    const outcomes = Object.entries(outcomesOf(eventsOf(result.stdout)));
    expect(outcomes.filter(([id, status]) => changing.test(id) && status !== 'unchanged')).toEqual([]);
    expect(await histories()).toEqual(before);
  });

  test('has leaked no secret', async () => {
    // This text is on every command line, so it proves that the search works.
    watch.secret('the site file', site);
    const seen = await watch.stop();
    expect(seen.some((leak) => leak.startsWith('the site file in /proc/'))).toBe(true);
    expect(seen.filter((leak) => !leak.startsWith('the site file'))).toEqual([]);
  });

  test('is not uninstalled if the typed name is wrong', async () => {
    const before = await histories();
    const wrong = await cli.run(['down', '--yes', 'egde']);
    expect(wrong.code).toBe(130);
    expect(wrong.stdout).toContain('The name does not match. Nothing was changed.');
    const unconfirmed = await cli.run(['down']);
    expect(unconfirmed.code).toBe(2);
    expect(unconfirmed.stderr).toContain('add `--yes edge`');
    expect(await histories()).toEqual(before);
  });

  test('is removed completely', async () => {
    const result = await cli.run(['down', '--yes', 'edge']);
    expect(result.code, result.stderr).toBe(0);
    expect(result.stdout).toContain('Cluster edge is uninstalled.');
    const after = await states();
    for (const [index, state] of after.entries()) {
      expect(missingAndExtra(bare[index] ?? '', state), hosts[index]).toEqual([]);
    }
    for (const host of hosts) expect(await leftoversOn(lab, host)).toBe('');
    const { cluster, nodes } = await cli.status();
    expect(cluster.installStage).toBe('none');
    expect(nodes).toEqual([]);
    expect((await cli.run(['kubeconfig'])).code).toBe(2);
  });
});

/** A unique part from the middle of a key file. */
async function keyBody(path: string): Promise<string> {
  const lines = (await readFile(path, 'utf8')).split('\n');
  const line = lines[Math.floor(lines.length / 2)];
  if (line === undefined || line.length < 40) throw new Error(`${path} is no key`);
  return line;
}

/** Lines that only one of two texts has, marked with a sign. */
function missingAndExtra(before: string, after: string): readonly string[] {
  const [old, now] = [before.split('\n'), after.split('\n')];
  const gone = old.filter((line) => !now.includes(line)).map((line) => `- ${line}`);
  const added = now.filter((line) => !old.includes(line)).map((line) => `+ ${line}`);
  return [...gone, ...added];
}
