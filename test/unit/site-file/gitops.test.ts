import { expect, test } from 'vitest';
import { siteText } from '../../support/site-text.ts';
import { problemsOf } from './sample-file.ts';

test.each([
  ['repository: {host: git-9, path: a.git, branch: main}', /git-9/],
  ['repository: {host: s1, path: "ext::sh", branch: main}', /not a path on a host\. Use a path such as/],
  ['repository: {path: fleet.git, branch: main}', /not a path on this laptop\. Use a full path/],
  ['repository: {path: /a, branch: a..b}', /Use a branch name/],
  ['edit: {action: uncomment, file: ../x, line: "{node}"}', /Use a path without/],
  ['edit: {action: uncomment, file: x, line: "- a"}', /Use text with \{node\}/],
  ['edit: {action: add, file: x, lst: a, entry: "{node}"}', /Use list instead/],
])('explains the GitOps setting %s', (setting, expected) => {
  const settings = [`onboarding: {gitops: {${setting}}}`];
  const problems = problemsOf(siteText({ hosts: { s1: ['address: 10.0.0.1'] }, servers: ['s1'], settings }));
  expect(problems.map(({ message, fix }) => `${message} ${fix}`)).toEqual([expect.stringMatching(expected)]);
});
