import { requiredFiles, requiredKernelParameters, writtenFiles } from '../cluster/host-needs.ts';
import { block, clusterSubject, hostRule, isJoining, isOwnInstall, type Rule, warn } from './rule.ts';

const files = hostRule({
  number: 'F160',
  title: 'The files that the settings name exist',
  why: 'Without them, the service does not start or cannot pull images.',
  checkHost: (host, { cluster }) => {
    const { node, facts } = host;
    // F232 covers nodes that have joined.
    if (!isJoining(host)) return null;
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

const foreignFiles = hostRule({
  number: 'F164',
  title: 'The install overwrites no file',
  why: 'A rollback could not restore its content.',
  checkHost: (host, input) => {
    if (isOwnInstall(host, input)) return null;
    const existing = writtenFiles(input.cluster).filter((path) =>
      host.facts.paths?.some((each) => each.path === path && each.exists),
    );
    if (existing.length === 0) return null;
    return block(
      `the install would overwrite ${existing.join(', ')}`,
      'Move the files away. To keep using them, remove their settings from the site file instead.',
    );
  },
});

const registryProxy: Rule = {
  number: 'F212',
  title: 'Registries are exempt from the proxy',
  why: "A web proxy often cannot reach the site's own registry.",
  needs: 'config',
  check: (input) => {
    const { proxy, registry } = input.cluster;
    if (proxy === undefined) return [];
    const urls = [
      ...Object.values(registry.mirrors).flatMap(({ endpoints }) => endpoints),
      registry.systemDefault ?? [],
    ].flat();
    const names = urls.flatMap(
      (url) => /^([\w.-]*[a-z][\w.-]*)(?:[:/]|$)/i.exec(url.replace(/^https?:\/\//, ''))?.[1] ?? [],
    );
    const isExempt = (name: string) =>
      proxy.noProxy.some((each) => `.${name}`.endsWith(each.replace(/^\.?/, '.')));
    const proxied = [...new Set(names)].filter((name) => !isExempt(name));
    if (proxied.length === 0) return [];
    const violation = warn(
      `images from ${proxied.join(', ')} are pulled through the proxy`,
      'If the registry is inside the site, add its name to proxy.noProxy.',
    );
    return [{ ...violation, subject: clusterSubject(input) }];
  },
};

const accounts = hostRule({
  number: 'F161',
  title: 'The users that the settings need exist',
  why: 'With a profile, RKE2 runs etcd as its own user, and does not start without it.',
  checkHost: (host) => {
    const [name] = host.facts.missingAccounts ?? [];
    if (name !== 'etcd') return null;
    return block(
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
    return block(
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

export const prerequisiteRules: readonly Rule[] = [
  files,
  foreignFiles,
  registryProxy,
  accounts,
  kernelParameters,
  swap,
];
