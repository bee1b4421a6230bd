#!/usr/bin/python
# -*- coding: utf-8 -*-
"""Installs missing packages, and removes exactly those again."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: host_packages
short_description: Install missing packages, with rollback
description:
  - Uses apt-get, dnf, yum or zypper with the repositories that the host has.
  - A rollback removes the packages that an install added, with their new dependencies. If another package needs one of them by then,
    they stay, with a warning. Their configuration files stay, and so does a dependency that was upgraded.
options:
  state: {type: str, choices: [present, restored], default: present, description: Whether to install or roll back.}
  record: {type: path, required: true, description: JSON file on the host that lists the packages that each install added.}
  names: {type: list, elements: str, default: [], description: Packages to install.}
  optional:
    type: list
    elements: list
    default: []
    description: Packages to install if possible, each with its Debian name and its RPM name. A failure is only a warning.
  keep: {type: int, default: 0, description: The number of earlier installs that a rollback keeps.}
  purge_except: {type: list, elements: str, description: 'If set, a rollback with dpkg also deletes the configuration of all packages but these.'}
"""

EXAMPLES = r"""
- name: Install missing packages
  host_packages:
    record: /var/lib/muster/packages.json
    names: [open-iscsi]
    optional: [[iproute2, iproute]]
"""

RETURN = r"""
changed: {type: bool, returned: always, description: Whether a package was installed or removed.}
"""

import os
import re

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.muster_records import read_record, write_record

# At an air-gapped site, a repository that the host lists often does not respond.
APT = [
    'apt-get', 'install', '--yes', '--no-remove', '--no-install-recommends', '-o', 'APT::Cmd::Pattern-Only=true',
    '-o', 'DPkg::Lock::Timeout=60', '-o', 'Dpkg::Options::=--force-confold', '-o', 'Acquire::http::Timeout=10', '-o', 'Acquire::Retries=0',
]
YUM_OPTIONS = ['install', '--assumeyes', '--setopt=install_weak_deps=False', '--setopt=timeout=10', '--setopt=retries=1']
RPM_INSTALLERS = [['dnf'] + YUM_OPTIONS, ['yum'] + YUM_OPTIONS, ['zypper', '--non-interactive', 'install', '--no-recommends']]
ENVIRONMENT = {'DEBIAN_FRONTEND': 'noninteractive', 'NEEDRESTART_MODE': 'l', 'LC_ALL': 'C'}


def is_debian():
    """SUSE has an apt-get too, which calls zypper."""
    return os.path.exists('/var/lib/dpkg/status')


def package_statuses(module):
    """Maps each package that has files on the host to its status, such as `installed` or `half-configured`."""
    if is_debian():
        out = module.run_command(['dpkg-query', '--show', '--showformat', '${Package} ${db:Status-Status}\n'], check_rc=True)[1]
        return dict(line.split() for line in out.splitlines() if line.split()[1] not in ('not-installed', 'config-files'))
    names = module.run_command(['rpm', '--query', '--all', '--queryformat', '%{NAME}\n'], check_rc=True)[1].split()
    # The first install imports the repository's key, which rpm lists as a package.
    return dict((name, 'installed') for name in names if name != 'gpg-pubkey')


def is_installed(module, name):
    if is_debian():
        return package_statuses(module).get(name) == 'installed'
    return module.run_command(['rpm', '--query', '--quiet', '--whatprovides', name])[0] == 0


def last_lines(out, error):
    return ' '.join((error or out).strip().splitlines()[-2:])


def save_installs(module, installs):
    if installs:
        write_record(module.params['record'], installs)
    elif os.path.exists(module.params['record']):
        os.unlink(module.params['record'])


def install(module, names):
    """Returns why the packages could not be installed, or None."""
    installer = APT if is_debian() else next((each for each in RPM_INSTALLERS if module.get_bin_path(each[0])), None)
    if installer is None:
        return 'the host has no apt-get, dnf, yum or zypper'
    earlier = read_record(module, module.params['record']) or []
    before = set(package_statuses(module))
    planned = None
    if is_debian():
        # Automatic updates may install other packages while apt waits for its lock.
        plan = module.run_command(APT + ['--simulate'] + names, environ_update=ENVIRONMENT)[1]
        planned = set(re.findall(r'^Inst ([^\s:]+)', plan, re.M)) - before
        save_installs(module, earlier + [sorted(planned)])
    code, out, error = module.run_command(installer + names, environ_update=ENVIRONMENT)
    added = sorted(name for name in set(package_statuses(module)) - before if planned is None or name in planned)
    save_installs(module, earlier + [added] if added else earlier)
    if code != 0:
        return '%s says: "%s"' % (installer[0], last_lines(out, error))
    return None if all(is_installed(module, name) for name in names) else 'no package has exactly that name'


def set_present(module):
    required = [name for name in module.params['names'] if not is_installed(module, name)]
    problem = install(module, required) if required and not module.check_mode else None
    if problem:
        module.fail_json(msg='Cannot install %s: %s. Check that the host can reach its package repositories.' % (', '.join(required), problem))
    added = list(required)
    for name in sorted(set(names[0 if is_debian() else 1] for names in module.params['optional'])):
        if is_installed(module, name):
            continue
        problem = None if module.check_mode else install(module, [name])
        if problem:
            module.warn('Cannot install %s: %s. Continuing without it.' % (name, problem))
        else:
            added.append(name)
    module.exit_json(changed=bool(added), diff={'before': '', 'after': ''.join('install %s\n' % name for name in added)})


def remove(module, names):
    """dpkg and rpm refuse to remove a package that another one needs. apt-get and dnf would remove that one too."""
    present = sorted(set(names).intersection(package_statuses(module)))
    if not present:
        return
    command, trial = (['dpkg', '--remove'], '--dry-run') if is_debian() else (['rpm', '--erase'], '--test')
    code, out, error = module.run_command(command + [trial] + present, environ_update=ENVIRONMENT)
    if code != 0 and 'dependenc' in error:
        module.warn('Cannot remove %s, because another package needs one of them. They stay installed.' % ', '.join(present))
        return
    code, out, error = module.run_command(command + present, environ_update=ENVIRONMENT)
    if code != 0:
        module.fail_json(msg='Cannot remove %s. %s says: "%s". Fix that, then try again.' % (', '.join(present), command[0], last_lines(out, error)))
    if is_debian() and module.params['purge_except'] is not None:
        purge(module, [name for name in present if name not in module.params['purge_except']])


def purge(module, names):
    if not names:
        return
    code, out, error = module.run_command(['dpkg', '--purge'] + names, environ_update=ENVIRONMENT)
    if code != 0:
        module.warn('Cannot delete the configuration of %s. dpkg says: "%s".' % (', '.join(names), last_lines(out, error)))


def set_restored(module):
    installs = read_record(module, module.params['record']) or []
    later = installs[module.params['keep']:]
    while len(installs) > module.params['keep'] and not module.check_mode:
        remove(module, installs.pop())
        save_installs(module, installs)
    module.exit_json(changed=bool(later), diff={'before': '', 'after': ''.join('remove %s\n' % name for each in later for name in each)})


def main():
    module = AnsibleModule(
        argument_spec={
            'state': {'type': 'str', 'choices': ['present', 'restored'], 'default': 'present'},
            'record': {'type': 'path', 'required': True},
            'names': {'type': 'list', 'elements': 'str', 'default': []},
            'optional': {'type': 'list', 'elements': 'list', 'default': []},
            'keep': {'type': 'int', 'default': 0},
            'purge_except': {'type': 'list', 'elements': 'str'},
        },
        supports_check_mode=True,
    )
    (set_present if module.params['state'] == 'present' else set_restored)(module)


if __name__ == '__main__':
    main()
