import { commandStep } from '../../model/fix.ts';
import { settingFixes } from '../../words/fixes.ts';
import { bundleNeeds, unmetNeeds } from '../cluster/bundle-needs.ts';
import { traitsOf } from '../cluster/distributions.ts';
import type { PreflightInput, Rule, SubjectViolation, Violation } from './rule.ts';
import { block, clusterSubject, inspectedNodes } from './rule.ts';

export const MISSING_BUNDLE_RULE = 'F350';

const present: Rule = {
  number: MISSING_BUNDLE_RULE,
  title: 'A bundle is available',
  why: 'The hosts have no internet access, so everything is installed from the bundle.',
  needs: 'bundle',
  check: (input) => {
    if (input.bundle !== null) return [];
    const { bundlePath } = input.cluster;
    const fact = bundlePath === null ? 'no bundle is set' : `no usable bundle in ${bundlePath}`;
    const fix = [settingFixes.bundle, commandStep('To check the directory', 'bundle verify', 'DIRECTORY')];
    return [{ ...block(fact, ...fix), subject: clusterSubject(input) }];
  },
};

function bundleViolations(
  input: PreflightInput,
  violations: readonly Violation[],
): readonly SubjectViolation[] {
  const name = input.bundle?.path ?? '';
  return violations.map((violation) => ({ ...violation, subject: { kind: 'bundle', name } }));
}

const rightVersion: Rule = {
  number: 'F351',
  title: 'The bundle has the right version',
  why: 'The binary and the images must both have the version that is set for the cluster.',
  needs: 'bundle',
  check: (input) => {
    const { bundle, cluster } = input;
    if (bundle === null) return [];
    if (bundle.distribution === cluster.distribution && bundle.version === cluster.version) return [];
    const desired = `${traitsOf(cluster.distribution).title} ${cluster.version}`;
    const fact = `the bundle is ${traitsOf(bundle.distribution).title} ${bundle.version}, but the cluster needs ${desired}`;
    return bundleViolations(input, [block(fact, `Use a bundle for ${desired}, or ${settingFixes.version}.`)]);
  },
};

/** The distinct architectures of the inspected hosts, sorted. Unsupported ones are reported by F112. */
function architecturesOf(input: PreflightInput): readonly string[] {
  const { architectures } = traitsOf(input.cluster.distribution);
  const inspected = new Set(inspectedNodes(input).map(({ facts }) => facts.architecture));
  return [...inspected].filter((architecture) => architectures.includes(architecture)).toSorted();
}

const complete: Rule = {
  number: 'F352',
  title: 'The bundle is complete for these hosts',
  why: 'A node would try to download missing files from the internet and wait forever.',
  needs: 'bundle',
  check: (input) => {
    const { bundle, cluster } = input;
    if (bundle === null || bundle.distribution !== cluster.distribution) return [];
    const violations = architecturesOf(input).flatMap((architecture) => {
      const needs = bundleNeeds({ distribution: cluster.distribution, architecture, cni: cluster.cni });
      return unmetNeeds(bundle, needs).map((need) =>
        block(
          `the bundle has no ${need.purpose} for ${architecture}`,
          `Add one of these files: ${need.anyOf.join(', ')}.`,
        ),
      );
    });
    return bundleViolations(input, violations);
  },
};

/** F301 to F349 are reported while the bundle is read. */
export const bundleRules: readonly Rule[] = [present, rightVersion, complete];
