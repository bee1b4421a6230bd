import { expect, test } from 'vitest';
import { referenceTo } from '../../../src/shared/rules/site/secret-references.ts';
import { trustChanges, trustEntries } from '../../../src/shared/rules/site/site-trust.ts';
import { siteText } from '../../support/site-text.ts';
import { descriptionOf, problemsOf } from './sample-file.ts';

test.each([
  ['repository: {host: git-9, path: a.git, branch: main}', /git-9/],
  ['repository: {host: s1, path: "ext::sh", branch: main}', /not a path on a host\. Use a path such as/],
  ['repository: {path: fleet.git, branch: main}', /not a path on this laptop\. Use a full path/],
  ['repository: {path: /a, branch: a..b}', /Use a branch name/],
  ['edit: {action: uncomment, file: ../x, line: "{node}"}', /Use a path without/],
  ['edit: {action: uncomment, file: x, line: "- a"}', /Use text with \{node\}/],
  ['edit: {action: add, file: x, lst: a, entry: "{node}"}', /Use list instead/],
  ['signingKey: /home/ada/.ssh/id_ed25519', /Use a reference to an entry under "secrets"/],
  [`signingKey: "${referenceTo('key')}"`, /which is not defined under/],
])('explains the GitOps setting %s', (setting, expected) => {
  const settings = [`onboarding: {gitops: {${setting}}}`];
  const problems = problemsOf(siteText({ hosts: { s1: ['address: 10.0.0.1'] }, servers: ['s1'], settings }));
  expect(problems.map(({ message, fix }) => `${message} ${fix}`)).toEqual([expect.stringMatching(expected)]);
});

const siteWith = (...settings: string[]) =>
  siteText({ hosts: { s1: ['address: 10.0.0.1'] }, servers: ['s1'], settings });
const withScripts = (list: string) => siteWith(`onboarding: {scripts: {preValidation: [${list}]}}`);

test('accepts a signing key that refers to a secret', () => {
  const signingKey = referenceTo('key');
  const text = siteWith(
    'secrets: {key: {file: ./key}}',
    `onboarding: {gitops: {signingKey: "${signingKey}"}}`,
  );
  expect(descriptionOf(text).clusters[0]?.onboarding).toEqual({ gitops: { signingKey } });
});

test.each([
  ['{name: a, runOn: laptop, script: ls}', /Use new-hosts or server/],
  ['{name: a/b, runOn: server, script: ls}', /Use a name of at most/],
  ['{name: a, runOn: server, script: ls}, {name: a, runOn: server, script: id}', /Use a different name/],
  [`{name: a, runOn: server, script: "${referenceTo('key')}"}`, /scripts get no secrets/],
])('explains the script %s', (list, expected) => {
  expect(problemsOf(withScripts(list)).map(({ message, fix }) => `${message} ${fix}`)).toEqual([
    expect.stringMatching(expected),
  ]);
});

test('asks the user to accept a new or changed script, and shows every line', () => {
  const entriesOf = (list: string) => trustEntries(descriptionOf(withScripts(list)), (path) => path);
  const accepted = entriesOf('{name: a, runOn: server, script: ls}');
  expect(trustChanges(entriesOf(''), accepted)).toHaveLength(1);
  expect(trustChanges(accepted, entriesOf('{name: a, runOn: new-hosts, script: ls}'))).toHaveLength(1);
  expect(
    trustChanges(accepted, entriesOf(String.raw`{name: a, runOn: server, script: "ls\nreboot"}`)),
  ).toMatchObject([
    { kind: 'clusters', details: ['preValidation script a (as root on server):', '| ls', '| reboot'] },
  ]);
});
