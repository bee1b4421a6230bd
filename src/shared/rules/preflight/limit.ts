import type { Finding } from '../../model/finding.ts';
import { withCliHint } from '../../model/fix.ts';
import { clusterDataOf } from '../cluster/existing-cluster.ts';
import { serverCountAdvice } from '../cluster/quorum.ts';
import { isInstalled } from './installed.ts';
import { block, clusterSubject, findingOf, type PreflightInput, warn } from './rule.ts';

const rule = {
  number: 'F211',
  why: 'The quorum also depends on the servers that are not selected.',
} as const;

/** Checks the servers that a limited run does not change. @param limit names of the selected hosts; undefined for all. */
export function checkLimit(input: PreflightInput, limit: readonly string[] | undefined): readonly Finding[] {
  if (limit === undefined) return [];
  const { cluster } = input;
  const servers = input.nodes.filter(({ node }) => node.role === 'server');
  const others = servers
    .filter(({ node }) => !limit.includes(node.hostname))
    .map(({ node, facts }) => {
      const wasInstalled = isInstalled(node, cluster);
      const hasData =
        facts === null ? wasInstalled : clusterDataOf(cluster.distribution, facts)?.hasDatastore === true;
      return { name: node.hostname, wasInstalled, hasData };
    });
  const empty = others.filter(({ hasData }) => !hasData);
  const violations = empty
    .filter(({ wasInstalled }) => wasInstalled)
    .map(({ name }) =>
      block(
        `${name} has lost its cluster data and is not selected`,
        withCliHint(`Start a new run that includes ${name}`, 'add it to `--limit`'),
        'Resuming keeps the old selection of hosts.',
      ),
    );
  const advice = empty.length === 0 ? null : serverCountAdvice(servers.length - empty.length);
  if (advice !== null)
    violations.push(warn(advice, 'Select the other servers too, or install them in the next run.'));
  return violations.map((violation) => findingOf(rule, { ...violation, subject: clusterSubject(input) }));
}
