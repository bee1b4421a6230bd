import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { strFromU8, unzipSync } from 'fflate';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { agentTokenOf } from '../../src/main/orchestrator/phases/distribution-node.ts';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { hostNamed, readHostLog } from '../../src/main/use-cases/hosts/host-logs.ts';
import type { HostLogSource } from '../../src/shared/contract/log.ts';
import { acquireLab, type Lab } from '../lab/lab.ts';
import { importAccepted } from '../support/accepted-site.ts';
import { openTestApp, type TestApp } from '../support/app/test-app.ts';
import { runCliInProcess } from '../support/in-process-cli.ts';
import { labSecrets, labSiteFile } from '../support/lab-site.ts';
import { until } from './remote-lab.ts';

const TOKEN = 'plain words that only the vault knows';
const DNS = '/var/log/pods/kube-system_coredns-1_0a1b/coredns';

let lab: Lab;
let release: () => Promise<void>;
let opened: TestApp;
let directory: string;

const muster = (...words: string[]) => runCliInProcess(opened.home, words);
const onHost = (script: string) => lab.sh('server-1', script);

beforeAll(async () => {
  ({ lab, release } = await acquireLab({ name: 'host-logs', servers: 1, agents: 0 }));
  Object.assign(process.env, labSecrets(lab));
  directory = mkdtempSync(join(tmpdir(), 'muster-logs-'));
  opened = await openTestApp();
  const site = {
    distribution: 'rke2',
    version: 'v1.36.4+rke2r1',
    bundle: directory,
    user: 'asking',
  } as const;
  const text = labSiteFile(lab, site);
  const { description } = importAccepted(opened.app.deps, { text, fileName: 'site.yaml', directory });
  for (const { id } of description.clusters) opened.app.deps.vault.seal({ kind: 'cluster-token', id }, TOKEN);
  const leak = `leak ${TOKEN} ${agentTokenOf(TOKEN)} ${lab.passwords.asking} password=hunter2 end`;
  await onHost(`
    mkdir -p ${DNS} /var/log/pods/shop_web_9f/app /etc/rancher/rke2 /var/lib/rancher/rke2/agent/logs
    printf '%s\\n' first '${leak}' >${DNS}/0.log
    echo customer data >/var/log/pods/shop_web_9f/app/0.log
    echo kubelet started >/var/lib/rancher/rke2/agent/logs/kubelet.log
    printf 'token: other-secret\\ncni: canal\\n' >/etc/rancher/rke2/config.yaml
    echo '${leak}' | systemd-cat; journalctl --sync`);
});
afterAll(async () => {
  await opened.close();
  await onHost('rm -rf /var/log/pods /etc/rancher /var/lib/rancher');
  await release();
  rmSync(directory, { recursive: true, force: true });
});

describe('muster logs HOST', () => {
  it.each([
    [[], /leak .* end/],
    [['--unit', 'ssh', '--lines', '50'], /sshd.*Accepted publickey for asking/],
    [['--unit', 'kubelet'], /^kubelet started\n$/],
    [['--boot'], /systemd\[1\]: Reached target/],
    [['--pod', 'coredns-1'], /^\[coredns\/0\] first\n\[coredns\/0\] leak .* end\n$/],
    [['--list'], /--unit rke2-server\n[\s\S]*--pod shop\/web\n/],
  ])('prints %j without secrets while the app is open', async (options, expected) => {
    const { code, out, err } = await muster('logs', 'server-1', ...options);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).toMatch(expected);
    for (const secret of [TOKEN, agentTokenOf(TOKEN), lab.passwords.asking, 'hunter2'])
      expect(out).not.toContain(secret);
  });

  it.each([
    [['server-1', '--unit', 'rke2'], /no log of a unit "rke2"[\s\S]*rke2-server/],
    [['server-1', '--pod', '../../etc'], /no log of a pod[\s\S]*muster logs server-1 --list/],
    [['server-1', '--phase', 'connect'], /--phase is an option for the log of a run/],
    [['server-1', '--previous-boot'], /has no previous boot/],
    [['--boot'], /need a host/],
    [['server-9', '--boot'], /no host "server-9"/],
    [['edge'], /no runs/],
  ])('explains what is wrong with %j', async (words, expected) => {
    const { code, err } = await muster('logs', ...words);
    expect(err).toMatch(expected);
    expect(code).toBe(2);
  });
});

describe('following a log', () => {
  async function follow(source: HostLogSource, steps: readonly (readonly [script: string, line: string])[]) {
    const { deps } = opened.app;
    const request = { nodeId: hostNamed(deps, 'server-1').id, source, lines: 1, follow: true };
    const batches = readHostLog(rootContext(), deps, request);
    let text = '';
    for (const [script, line] of steps) {
      await onHost(script);
      while (!text.includes(line)) text += `${(await batches.next()).value.join('\n')}\n`;
    }
    await batches.return(undefined);
    await until(async () => (await onHost("pgrep -x 'tail|journalctl' || true")) === '');
  }

  it('shows new lines of the journal, and leaves no process behind', () =>
    follow({ kind: 'system' }, [
      ['true', 'T'],
      ['echo live line | systemd-cat', 'live line'],
    ]));

  it('continues after a container restarts, and leaves no process behind', () =>
    follow({ kind: 'pod', name: 'kube-system/coredns-1' }, [
      ['true', 'leak'],
      [`echo more >>${DNS}/0.log`, '[coredns/0] more'],
      [`printf 'restarted\\nready\\n' >${DNS}/1.log`, '[coredns/1] restarted'],
    ]));
});

describe('muster support-bundle', () => {
  it('lists what it contains and what is missing, and contains no secrets or application logs', async () => {
    const path = join(directory, 'support.zip');
    // The built program, because the ZIP library is loaded on demand.
    const built = [join(import.meta.dirname, '../../out/main/cli.js'), '--home', opened.home];
    const { stdout: out } = await promisify(execFile)(process.execPath, [
      ...built,
      'support-bundle',
      '--out',
      path,
    ]);
    const entries = Object.entries(unzipSync(readFileSync(path)));
    const files = Object.fromEntries(entries.map(([name, bytes]) => [name, strFromU8(bytes)]));
    const { 'CONTENTS.txt': contents = 'missing', ...listed } = files;
    expect(out).toContain(contents);
    for (const name of Object.keys(listed)) expect(contents).toContain(name);
    expect(contents).toMatch(/Not included: hosts\/server-1\/kubernetes.txt.*not found/);
    expect(files['hosts/server-1/config.yaml']).toBe('token: (hidden)\ncni: canal\n');
    expect(files['hosts/server-1/system.txt']).toContain(lab.host('server-1').address);
    expect(files['hosts/server-1/pods/kube-system_coredns-1.log']).toContain('first');
    const secrets = [
      TOKEN,
      agentTokenOf(TOKEN),
      lab.passwords.asking,
      'hunter2',
      'other-secret',
      'customer data',
    ];
    for (const secret of secrets) expect(Object.values(files).join('\n')).not.toContain(secret);
    expect((await muster('support-bundle', '--out', path)).code).toBe(2);
    expect(existsSync(path)).toBe(true);
  });

  it('is still written when a host cannot be read', async () => {
    process.env.LAB_ASKING = '';
    const { code, out } = await muster('support-bundle', '--out', join(directory, 'partial.zip'));
    expect(code).toBe(0);
    expect(out).toMatch(/site\.yaml[\s\S]*Not included: hosts\/server-1\. .*LAB_ASKING/);
  });
});
