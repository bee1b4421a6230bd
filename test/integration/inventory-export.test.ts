import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { createApp } from '../../src/main/app.ts';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { importSite, trustInFile } from '../../src/main/use-cases/sites/sites.ts';
import { importHosts } from '../../src/shared/rules/import/import-hosts.ts';
import { installAnsible } from '../lab/machine.ts';
import { testDirectory } from '../support/database.ts';
import { runCliInProcess } from '../support/in-process-cli.ts';
import { inventories } from '../support/inventories.ts';
import { directoryWith } from '../support/make-bundle.ts';

const home = testDirectory();
beforeAll(() => installAnsible(rootContext()));
afterAll(() => home.dispose());

const list = (path: string) =>
  execFileSync('ansible-inventory', ['-i', path, '--list'], { encoding: 'utf8', stdio: 'pipe' });
const hostsIn = (text: string) => importHosts([{ name: 'inventory', text }]).hosts;

const text = `muster: 1
site: { name: Mill }
credentials:
  field: { user: field, key: { file: /keys/field } }
hosts:
  gate: { address: 10.1.0.1, port: 2222, credential: field }
  s1: { address: 10.0.0.11, jump: gate, labels: { rack: "007" } }
  s2: { address: 10.0.0.12, externalAddress: "fd00::12", useExternalAddress: true }
  "no": { address: 10.0.0.21, taints: ["db=only:NoSchedule"], variables: { kubelet-arg: ["a=[1] #x"] } }
clusters:
  mill:
    distribution: k3s
    version: v1.36.4+k3s1
    credential: field
    servers: { s1: {}, s2: { initial: true } }
    agents: ["no"]
`;

test('ansible-inventory and muster import read the same hosts and variables from an exported inventory', async () => {
  const app = await createApp({
    home: home.path,
    readOnly: false,
    prompt: null,
    decider: { confirm: () => Promise.resolve(false) },
    logSink: () => undefined,
  });
  const file = { text, fileName: 'site.yaml', directory: null };
  importSite(app.deps, file, [...trustInFile(app.deps, file).accept.values()]);
  await app.close();
  const path = join(home.path, 'inventory.yml');
  const { out } = await runCliInProcess(home.path, ['inventory']);
  writeFileSync(path, out);

  const json = list(path);
  const listed = JSON.parse(json, (_key, value) => value?.__ansible_unsafe ?? value);
  const { vars, hosts } = parse(out, {
    customTags: [{ tag: '!unsafe', resolve: (value: string) => value }],
  }).all;
  expect(listed._meta.hostvars).toEqual(
    Object.fromEntries(['s1', 's2', 'no'].map((name) => [name, { ...vars, ...hosts[name] }])),
  );
  expect([listed.initial_server.hosts, listed.joining_servers.hosts, listed.agents.hosts]).toEqual([
    ['s2'],
    ['s1'],
    ['no'],
  ]);
  expect([listed.k3s_master.children, listed.k3s_agents.children]).toEqual([['servers'], ['agents']]);
  for (const exported of [out, json]) {
    expect(hostsIn(exported)).toMatchObject([
      { hostname: 's2', address: '10.0.0.12', externalAddress: 'fd00::12', useExternalAddress: true },
      {
        hostname: 's1',
        role: 'server',
        labels: { rack: '007' },
        jump: 'jump-10-1-0-1-2222',
        login: { keyPath: '/keys/field' },
      },
      { hostname: 'no', role: 'agent', taints: [{ key: 'db' }], variables: { 'kubelet-arg': ['a=[1] #x'] } },
      { address: '10.1.0.1', port: 2222 },
    ]);
  }
});

test.each([
  inventories.kubespray['inventory.ini'],
  inventories.technoTim['hosts.ini'],
  inventories.k3sAnsible['inventory.yml'],
])('imports the same hosts from inventory %# as from its ansible-inventory --list', (inventory) => {
  const path = join(directoryWith({ inventory }), 'inventory');
  const sorted = (source: string) =>
    hostsIn(source)
      .map(({ login, ...host }) => ({ ...host, user: login.user }))
      .toSorted((a, b) => a.hostname.localeCompare(b.hostname));
  expect(sorted(list(path))).toEqual(sorted(readFileSync(path, 'utf8')));
});
