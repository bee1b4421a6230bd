import type { Cluster } from '../../model/cluster.ts';
import type { HostFacts } from '../../model/facts.ts';
import type { Node } from '../../model/node.ts';
import { isJoining } from '../preflight/rule.ts';
import { traitsOf } from './distributions.ts';
import { requiredKernelParameters } from './host-needs.ts';

/** What "Prepare hosts" must change on one host, besides the settings that every node gets. */
export interface HostFixes {
  readonly packages: readonly string[];
  /** The required values of the kernel parameters that have another one, now or after a reboot. A running kubelet sets them itself. */
  readonly kernelParameters: Readonly<Record<string, string>>;
  /** Paths of the swap files and devices to disable. */
  readonly swap: readonly string[];
  /** The service of a running node, if it would not start at boot. */
  readonly disabledUnits: readonly string[];
}

/** Swap stays on a running node: its pods may need that memory. */
export function hostFixes(cluster: Cluster, node: Node, facts: HostFacts): HostFixes {
  const actual = facts.kernelParameters;
  const parameters = Object.entries(requiredKernelParameters(cluster, node));
  const disablesSwap = cluster.keepSwap !== true && isJoining({ node, facts }) && node.reassignment === null;
  return {
    packages: (facts.missingPackages ?? [])
      .map(({ name }) => name)
      .filter((name) => cluster.packages?.includes(name)),
    kernelParameters: Object.fromEntries(
      parameters.filter(
        ([name, value]) =>
          actual !== undefined && (actual[name] !== value || facts.bootParameters?.[name] !== value),
      ),
    ),
    disabledUnits: facts.installed
      .flatMap(({ units }) => (isJoining({ node, facts }) ? [] : units))
      .filter(
        ({ name, enabled }) =>
          name === traitsOf(cluster.distribution).units[node.role ?? 'agent'] && enabled === 'disabled',
      )
      .map(({ name }) => name),
    swap: disablesSwap ? (facts.swap?.paths ?? []) : [],
  };
}

/** One clause per fix; empty if there is none. */
export function describeFixes({
  packages,
  kernelParameters,
  swap,
  disabledUnits,
}: HostFixes): readonly string[] {
  return [
    ...packages.map((name) => `install ${name}`),
    ...Object.entries(kernelParameters).map(([name, value]) => `set ${name} to ${value}`),
    ...swap.map((path) => `disable swap on ${path}`),
    ...disabledUnits.map((unit) => `enable ${unit}, which would not start after a reboot`),
  ];
}

/**
 * The scripts of RKE2 and K3s use these programs, but a node runs without them. Each has the name of its Debian package, then that
 * of its RPM package.
 */
const programPackages: Readonly<Record<string, readonly [string, string]>> = {
  curl: ['curl', 'curl'],
  find: ['findutils', 'findutils'],
  ip: ['iproute2', 'iproute'],
  'iptables-save': ['iptables', 'iptables'],
  modprobe: ['kmod', 'kmod'],
  ps: ['procps', 'procps'],
  ss: ['iproute2', 'iproute'],
};

/** The packages that Muster installs for these programs. K3s brings its own iptables, and would prefer the host's, which may be faulty. */
export function packagesOfPrograms(
  { distribution }: Cluster,
  programs: readonly string[],
): readonly (readonly [string, string])[] {
  return Object.entries(programPackages).flatMap(([program, names]) =>
    programs.includes(program) && !(distribution === 'k3s' && program === 'iptables-save') ? [names] : [],
  );
}
