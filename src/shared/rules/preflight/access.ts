import { supportedPython } from '../host-playbooks.ts';
import type { Verdict } from './rule.ts';
import { block, hostRule, nodeSubject, type Rule, type SeenNode, warn } from './rule.ts';

const reachable: Rule = {
  number: 'F101',
  title: 'Hosts can be logged in to',
  why: 'Every step of an installation goes over SSH.',
  looksAt: 'facts',
  judge: (input) =>
    input.nodes.flatMap(({ node, facts, error }) => {
      if (facts !== null) return [];
      const seen = error === null ? 'no facts of this host' : error.message;
      const fix = error?.fix ?? ['Check address, port, credential and jump host in the site file.'];
      return [{ ...block(seen, ...fix), subject: nodeSubject(node) }];
    }),
};

const sudo = hostRule({
  number: 'F102',
  title: 'The login can become root',
  why: 'Installing a distribution writes below /etc, /usr/local and /var/lib.',
  judgeHost: ({ facts }) =>
    facts.sudo === 'denied'
      ? block(
          'sudo refuses this user',
          'Allow the user sudo on the host, or name another credential in the site file.',
          'If sudo asks for a password, give the credential a sudoPassword.',
        )
      : null,
});

function judgePython({ facts }: SeenNode): Verdict | null {
  if (facts.python === null) return block('no Python 3', 'Install the package python3 on the host.');
  const { version } = facts.python;
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major < 3) return block(`Python ${version}`, 'Install the package python3 on the host.');
  const { oldest, newest } = supportedPython;
  if (minor < oldest)
    return block(`Python ${version}`, `Install Python 3.${oldest} or newer as python3 on the host.`);
  return minor > newest
    ? warn(
        `Python ${version}`,
        `Muster supports Python 3.${oldest} to 3.${newest}. If a playbook fails on this host, update Muster.`,
      )
    : null;
}

const python = hostRule({
  number: 'F103',
  title: 'Python for Ansible',
  why: 'Muster runs Ansible on the host, and Ansible needs Python.',
  judgeHost: judgePython,
});

const needed = ['tar', 'gzip', 'flock', 'sha256sum', 'systemctl'];

const commands = hostRule({
  number: 'F104',
  title: 'Needed programs',
  why: 'The install script and the checks on the host use them.',
  judgeHost: ({ facts }) => {
    const missing = facts.missingCommands;
    if (missing.length === 0) return null;
    const seen = `missing: ${missing.join(', ')}`;
    const fix = `Install the packages that have ${missing.join(', ')}.`;
    return missing.some((name) => needed.includes(name)) ? block(seen, fix) : warn(seen, fix);
  },
});

/** Getting onto a host and working there. */
export const accessRules: readonly Rule[] = [reachable, sudo, python, commands];
