import { traitsOf } from '../cluster/distributions.ts';
import { packagesOfPrograms } from '../cluster/host-fixes.ts';
import { supportedPython } from '../hosts/playbooks.ts';
import {
  block,
  fixedByPlan,
  hostRule,
  type InspectedNode,
  isJoining,
  nodeSubject,
  type Rule,
  type Violation,
  warn,
} from './rule.ts';

const reachable: Rule = {
  number: 'F101',
  title: 'SSH login works',
  why: 'Muster runs every step over SSH.',
  needs: 'facts',
  check: (input) =>
    input.nodes.flatMap(({ node, facts, error }) => {
      if (facts !== null) return [];
      const fact = error === null ? 'this host was not inspected' : error.message;
      const fix = error?.fix ?? ['Check the address, port, login and jump host in the site file.'];
      return [{ ...block(fact, ...fix), subject: nodeSubject(node) }];
    }),
};

const sudo = hostRule({
  number: 'F102',
  title: 'The login has root access',
  why: 'The install writes to /etc, /usr/local and /var/lib.',
  checkHost: ({ facts: { sudo: access, sudoProblem } }) => {
    if (access !== 'denied') return null;
    return sudoProblem === undefined
      ? block(
          'sudo is denied for this user',
          'Give the user sudo rights on the host, or use another login in the site file.',
        )
      : block(sudoProblem.message.replace(/\.$/, ''), ...sudoProblem.fix);
  },
});

function checkPython({ facts }: InspectedNode): Violation | null {
  if (facts.python === null)
    return block('Python 3 is not installed', 'Install the python3 package on the host.');
  const { version } = facts.python;
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major < 3)
    return block(`Python ${version} is not supported`, 'Install the python3 package on the host.');
  const { oldest, newest } = supportedPython;
  if (minor < oldest)
    return block(
      `Python ${version} is not supported`,
      `Install Python 3.${oldest} or newer as python3 on the host.`,
    );
  return minor > newest
    ? warn(
        `Python ${version} is not supported`,
        `Muster supports Python 3.${oldest} to 3.${newest}. If a playbook fails on this host, update Muster.`,
      )
    : null;
}

const python = hostRule({
  number: 'F103',
  title: 'Python is supported',
  why: 'Muster runs Ansible on the host, and Ansible needs Python.',
  checkHost: checkPython,
});

const needed = ['tar', 'gzip', 'flock', 'sha256sum', 'systemctl'];

const commands = hostRule({
  number: 'F104',
  title: 'Required programs are installed',
  why: 'The install script and the host checks need these programs.',
  checkHost: (host, { cluster }) => {
    const missing = host.facts.missingCommands;
    if (missing.length === 0) return null;
    const fact = `required programs are missing: ${missing.join(', ')}`;
    const fix = `Install the packages that provide ${missing.join(', ')}.`;
    if (missing.some((name) => needed.includes(name))) return block(fact, fix);
    const isFixable = isJoining(host) && packagesOfPrograms(cluster, missing).length === missing.length;
    return isFixable
      ? warn(fact, fixedByPlan("installs them if the host's repositories have them"))
      : warn(fact, fix);
  },
});

export const accessRules: readonly Rule[] = [reachable, sudo, python, commands];

const knownFamilies = [
  'debian',
  'ubuntu',
  'rhel',
  'fedora',
  'centos',
  'suse',
  'opensuse',
  'sles',
  'raspbian',
];

const systemd = hostRule({
  number: 'F110',
  title: 'systemd',
  why: 'RKE2 and K3s are installed as systemd units.',
  checkHost: ({ facts }) =>
    facts.systemd
      ? null
      : block(`${facts.os.name} does not run systemd`, 'Use an operating system that boots with systemd.'),
});

const system = hostRule({
  number: 'F111',
  title: 'Tested operating system',
  why: 'Muster is tested on the Debian, Red Hat and SUSE families.',
  checkHost: ({ facts }) => {
    const names = [facts.os.id, ...facts.os.family].map((name) => name.toLowerCase());
    const known = names.some((name) => knownFamilies.some((family) => name.startsWith(family)));
    return known
      ? null
      : warn(
          `${facts.os.name} (${facts.os.id}) is not tested`,
          'Continue only if RKE2 or K3s supports this operating system.',
        );
  },
});

const architecture = hostRule({
  number: 'F112',
  title: 'Supported architecture',
  why: 'RKE2 and K3s are only released for some architectures.',
  checkHost: ({ facts }, { cluster }) => {
    const { architectures, title } = traitsOf(cluster.distribution);
    return architectures.includes(facts.architecture)
      ? null
      : block(
          `the architecture ${facts.architecture} is not supported`,
          `Use a host with ${architectures.join(' or ')}. ${title} is not available for other architectures.`,
        );
  },
});

const memoryCgroup = hostRule({
  number: 'F113',
  title: 'The memory cgroup is enabled',
  why: 'RKE2 and K3s need the memory cgroup to limit containers, and do not start without it.',
  checkHost: ({ facts }) =>
    facts.cgroupControllers.includes('memory')
      ? null
      : block(
          `the memory cgroup is disabled (enabled controllers: ${facts.cgroupControllers.join(', ') || 'none'})`,
          'On a Raspberry Pi, append "cgroup_memory=1 cgroup_enable=memory" to the existing line in /boot/firmware/cmdline.txt (/boot/cmdline.txt before Debian 12).',
          'Reboot the host.',
        ),
});

const modules = hostRule({
  number: 'F114',
  title: 'Kernel modules are loaded',
  why: 'Containers need overlay, and the pod network needs br_netfilter.',
  checkHost: ({ facts }) => {
    const { overlay, brNetfilter } = facts.kernelModules;
    const missing = [overlay ? [] : ['overlay'], brNetfilter ? [] : ['br_netfilter']].flat();
    return missing.length === 0
      ? null
      : warn(
          `kernel modules are not loaded: ${missing.join(', ')}`,
          `Check that modprobe can load ${missing.join(' and ')} on the host.`,
        );
  },
});

const fapolicyd = hostRule({
  number: 'F115',
  source: 'systemctl',
  title: 'fapolicyd is not active',
  why: 'fapolicyd blocks unknown programs, including those that RKE2 and K3s install.',
  checkHost: ({ facts }) =>
    facts.activeServices.some((name) => serviceName(name) === 'fapolicyd')
      ? warn('fapolicyd is active', 'Allow the data directory in /etc/fapolicyd/rules.d before the install.')
      : null,
});

const selinux = hostRule({
  number: 'F116',
  title: 'SELinux',
  why: 'With SELinux enforcing, RKE2 and K3s need their policy package. A custom data directory also needs its own file contexts.',
  checkHost: ({ facts }, { cluster }) => {
    if (facts.selinux?.toLowerCase() !== 'enforcing') return null;
    const { title, id } = traitsOf(cluster.distribution);
    return warn(
      'SELinux is enforcing',
      `Install the ${id}-selinux package on the host before you install ${title}.`,
    );
  },
});

/** Strips the unit type suffix. */
export function serviceName(unit: string): string {
  return unit.replace(/\.(?:service|timer|socket)$/, '');
}

export const systemRules: readonly Rule[] = [
  systemd,
  system,
  architecture,
  memoryCgroup,
  modules,
  fapolicyd,
  selinux,
];
