import { requiredFiles, requiredKernelParameters } from '../cluster/host-needs.ts';
import { block, hostRule, type InspectedNode, type Rule, type Violation, warn } from './rule.ts';

/** A running node needs its prerequisites only at its next start, so they must not block other work. */
function severityFor({ node }: InspectedNode): typeof block {
  return node.status === 'active' ? warn : block;
}

const files = hostRule({
  number: 'F160',
  title: 'The files that the settings name exist',
  why: 'Without them, the service does not start or cannot pull images.',
  checkHost: ({ node, facts }, { cluster }): Violation | null => {
    // F232 covers nodes that have joined.
    if (node.status === 'active') return null;
    const missing = requiredFiles(cluster, node).filter(({ path }) =>
      facts.paths?.some((each) => each.path === path && !each.exists),
    );
    if (missing.length === 0 || facts.sudo === 'denied') return null;
    return block(
      `files are missing: ${missing.map(({ path, setting }) => `${path} (${setting})`).join(', ')}`,
      'Add the files under "files" in the site file, copy them to the host, or correct their paths.',
    );
  },
});

const accounts = hostRule({
  number: 'F161',
  title: 'The users that the settings need exist',
  why: 'With a profile, RKE2 runs etcd as its own user, and does not start without it.',
  checkHost: (host) => {
    const [name] = host.facts.missingAccounts ?? [];
    if (name !== 'etcd') return null;
    return severityFor(host)(
      'the user or the group etcd does not exist',
      'Run `sudo useradd --system --user-group --no-create-home --shell /sbin/nologin etcd` on the host.',
    );
  },
});

const kernelParameters = hostRule({
  number: 'F162',
  title: 'Kernel parameters match the settings',
  why: 'With the CIS profile or protect-kernel-defaults, the node does not start unless they have these values.',
  checkHost: (host, { cluster }) => {
    const actual = host.facts.kernelParameters;
    if (actual === undefined) return null;
    const wrong = Object.entries(requiredKernelParameters(cluster, host.node)).filter(
      ([name, value]) => actual[name] !== value,
    );
    if (wrong.length === 0) return null;
    return severityFor(host)(
      wrong.map(([name, value]) => `${name} is ${actual[name] ?? 'unknown'} (required: ${value})`).join(', '),
      `Add ${wrong.map((pair) => pair.join('=')).join(', ')} to a file in /etc/sysctl.d on the host, then run \`sudo sysctl --system\`.`,
    );
  },
});

const swap = hostRule({
  number: 'F163',
  title: 'Swap is off',
  why: 'RKE2 and K3s start with swap, but etcd and the kubelet stall when they are swapped out.',
  checkHost: ({ node, facts }) =>
    facts.swapBytes === 0 || node.status === 'active'
      ? null
      : warn(
          'swap is on',
          'Run `sudo swapoff -a` on the host, and disable swap in /etc/fstab and in services such as zram or dphys-swapfile.',
        ),
});

export const prerequisiteRules: readonly Rule[] = [files, accounts, kernelParameters, swap];
