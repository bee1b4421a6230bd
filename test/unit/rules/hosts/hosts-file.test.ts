import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  HOSTS_BEGIN,
  HOSTS_END,
  hostsFileProblem,
  namesIn,
  namesOf,
} from '../../../../src/shared/rules/hosts/hosts-file.ts';

const section = (lines: string) => `${HOSTS_BEGIN} edge\n${lines}\n${HOSTS_END} edge\n`;
const nodes = [{ hostname: 's1', internalIp: '10.0.0.1' }];
const missing = '/etc/hosts does not list s1';

it.each([
  ["lists the node in Muster's section", section('10.0.0.1 s1'), null],
  ['lists it elsewhere, as an alias', ' 10.0.0.1\ts1.site  s1 # rack 2\r\n', null],
  ["lists a leaving node outside Muster's section", `10.0.0.9 a9\n${section('10.0.0.1 s1')}`, null],
  ['is empty', '', missing],
  ['has another address for it', section('10.0.0.11 s1'), missing],
  ['has it only in comments', '# 10.0.0.1 s1\n10.0.0.1 other # s1', missing],
  [
    "lists a leaving node in Muster's section",
    section('10.0.0.1 s1\n10.0.0.9 a9'),
    '/etc/hosts still lists a9',
  ],
])('checks a hosts file that %s', (_, text, problem) => {
  expect(hostsFileProblem(text, nodes, ['a9'])).toBe(problem);
});

it("reads only the entries of Muster's section, and none if it has no end", () => {
  expect(namesIn(`127.0.0.1 localhost\n${section('10.0.0.1\ts1\n')}10.0.0.9 a9`)).toEqual([
    { name: 's1', address: '10.0.0.1' },
  ]);
  expect(namesIn(`${HOSTS_BEGIN}\n10.0.0.1 s1\n`)).toEqual([]);
});

it('uses the same markers as the playbook', () => {
  const module = readFileSync(
    new URL('../../../../playbooks/library/host_names.py', import.meta.url),
    'utf8',
  );
  expect(module).toContain(HOSTS_BEGIN);
  expect(module).toContain(HOSTS_END);
});

it('adds the short form of a name with dots, unless it is ambiguous', () => {
  const all = ['s1.site', 'a.east', 'a.west', 'b', 'b.site', '10.site', 'localhost.site'];
  expect(all.flatMap((name) => namesOf(name, all))).toEqual(all.toSpliced(1, 0, 's1'));
});
