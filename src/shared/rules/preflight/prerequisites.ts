import { hostFixes } from '../cluster/host-fixes.ts';
import { requiredFiles, writtenFiles } from '../cluster/host-needs.ts';
import {
  block,
  clusterSubject,
  fixedByPlan,
  hostRule,
  isJoining,
  isOwnInstall,
  type Rule,
  warn,
} from './rule.ts';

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
  checkHost: ({ node, facts }, { cluster }) => {
    const actual = facts.kernelParameters ?? {};
    const wrong = Object.entries(hostFixes(cluster, node, facts).kernelParameters).filter(
      ([name, value]) => actual[name] !== value,
    );
    if (wrong.length === 0) return null;
    const fact = wrong
      .map(([name, value]) => `${name} is ${actual[name] ?? 'unknown'} (required: ${value})`)
      .join(', ');
    return wrong.some(([name]) => facts.readOnlyParameters?.includes(name))
      ? block(
          `${fact}, and cannot be changed on this host`,
          'If the host is a container, set the parameters on the machine that runs it.',
        )
      : warn(fact, fixedByPlan('sets them'));
  },
});

const swap = hostRule({
  number: 'F163',
  title: 'Swap is off',
  why: 'RKE2 and K3s start with swap, but etcd and the kubelet stall when they are swapped out.',
  checkHost: ({ node, facts }, { cluster }) => {
    const paths = hostFixes(cluster, node, facts).swap;
    if (paths.length === 0) return null;
    const keep = 'To leave swap on, set "keepSwap: true" for the cluster.';
    return facts.swap?.fitsInMemory === true
      ? warn(`swap is enabled: ${paths.join(', ')}`, fixedByPlan('disables it, also in /etc/fstab'), keep)
      : block(
          'swap cannot be disabled, because its content does not fit in the free memory',
          'Stop the programs that use the memory, or reboot the host.',
          keep,
        );
  },
});

const packages = hostRule({
  number: 'F165',
  title: 'The listed packages are installed',
  why: 'The site file lists them under "packages".',
  checkHost: ({ facts: { missingPackages = [] } }) => {
    const names = (list: typeof missingPackages) => list.map(({ name }) => name).join(', ');
    const unavailable = missingPackages.filter(({ status }) => status === 'unavailable');
    if (unavailable.length > 0) {
      return block(
        `apt cannot find or download ${names(unavailable)}`,
        'Check the names under "packages", and that `sudo apt-get update` works on the host. Or install the packages from files.',
      );
    }
    if (missingPackages.length === 0) return null;
    const fix = missingPackages.every(({ status }) => status === 'available')
      ? fixedByPlan("installs them from the host's repositories")
      : 'Make sure that the host can reach its package repositories. Muster installs the packages, but could not check that.';
    return warn(`packages are missing: ${names(missingPackages)}`, fix);
  },
});

export const prerequisiteRules: readonly Rule[] = [
  files,
  foreignFiles,
  registryProxy,
  accounts,
  kernelParameters,
  swap,
  packages,
];
