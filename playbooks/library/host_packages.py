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
  record: {type: path, required: true, description: JSON file on the host that lists each install.}
  names: {type: list, elements: str, description: Packages to install. For a rollback the packages to remove; all if it is not set.}
  programs:
    type: dict
    default: {}
    description: Programs to install if possible, each with the names of its Debian and RPM packages. A failure is only a warning.
"""

EXAMPLES = r"""
- name: Install missing packages
  host_packages:
    record: /var/lib/muster/packages.json
    names: [open-iscsi]
    programs: {ps: [procps, procps-ng]}
"""

RETURN = r"""
changed: {type: bool, returned: always, description: Whether a package was installed or removed.}
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.muster_records import read_record, write_record

# At an air-gapped site, a repository that the host lists often does not respond.
APT = [
    'apt-get', 'install', '--yes', '--no-remove', '--no-install-recommends', '-o', 'APT::Cmd::Pattern-Only=true',
    '-o', 'DPkg::Lock::Timeout=60', '-o', 'Dpkg::Options::=--force-confold', '-o', 'Acquire::http::Timeout=10', '-o', 'Acquire::Retries=0',
]
YUM_OPTIONS = ['install', '--assumeyes', '--setopt=install_weak_deps=False', '--setopt=timeout=10', '--setopt=retries=1']
INSTALLERS = [APT, ['dnf'] + YUM_OPTIONS, ['yum'] + YUM_OPTIONS, ['zypper', '--non-interactive', 'install', '--no-recommends']]
ENVIRONMENT = {'DEBIAN_FRONTEND': 'noninteractive', 'NEEDRESTART_MODE': 'l', 'LC_ALL': 'C'}


def is_debian(module):
    return module.get_bin_path('apt-get') is not None


def installed_packages(module):
    if is_debian(module):
        out = module.run_command(['dpkg-query', '--show', '--showformat', '${db:Status-Status} ${Package}\n'], check_rc=True)[1]
        return set(line.split()[1] for line in out.splitlines() if line.split()[0] not in ('not-installed', 'config-files'))
    return set(module.run_command(['rpm', '--query', '--all', '--queryformat', '%{NAME}\n'], check_rc=True)[1].split())


def last_lines(out, error):
    return ' '.join((error or out).strip().splitlines()[-2:])


def install(module, names):
    """Returns why the packages could not be installed, or None. Saves what was added, also after a failure."""
    installer = next((each for each in INSTALLERS if module.get_bin_path(each[0])), None)
    if installer is None:
        return 'it has no apt-get, dnf, yum or zypper'
    before = installed_packages(module)
    code, out, error = module.run_command(installer + names, environ_update=ENVIRONMENT)
    after = installed_packages(module)
    if after - before:
        installs = read_record(module, module.params['record']) or []
        write_record(module.params['record'], installs + [{'names': names, 'added': sorted(after - before)}])
    if code != 0:
        return '%s says: "%s"' % (installer[0], last_lines(out, error))
    return None if after.issuperset(names) else 'no package has exactly that name'


def set_present(module):
    names = module.params['names'] or []
    required = sorted(set(names) - installed_packages(module)) if names else []
    missing = [packages for program, packages in module.params['programs'].items() if not module.get_bin_path(program)]
    optional = sorted(set(packages[0 if is_debian(module) else 1] for packages in missing) - set(required))
    problem = install(module, required) if required and not module.check_mode else None
    if problem:
        module.fail_json(msg='Cannot install %s: %s. Check that the host can reach its package repositories.' % (', '.join(required), problem))
    problem = install(module, optional) if optional and not module.check_mode else None
    if problem:
        module.warn('Cannot install %s: %s. Continuing without them.' % (', '.join(optional), problem))
    added = required + ([] if problem else optional)
    module.exit_json(changed=bool(added), diff={'before': '', 'after': ''.join('install %s\n' % name for name in added)})


def remove(module, names):
    """dpkg and rpm refuse to remove a package that another one needs. apt-get and dnf would remove that one too."""
    present = sorted(installed_packages(module).intersection(names))
    command, trial = (['dpkg', '--remove'], '--dry-run') if is_debian(module) else (['rpm', '--erase'], '--test')
    for argv in [command + [trial], command] if present else []:
        code, out, error = module.run_command(argv + present, environ_update=ENVIRONMENT)
        if code != 0:
            module.warn('The packages %s stay installed. %s says: "%s"' % (', '.join(present), command[0], last_lines(out, error)))
            return


def set_restored(module):
    path, names = module.params['record'], module.params['names']
    installs = read_record(module, path) or []
    undone = [each for each in installs if names is None or set(names).intersection(each['names'])]
    if undone and not module.check_mode:
        for each in reversed(undone):
            remove(module, each['added'])
        kept = [each for each in installs if each not in undone]
        if kept:
            write_record(path, kept)
        else:
            os.unlink(path)
    removed = ''.join('remove %s\n' % name for each in undone for name in each['added'])
    module.exit_json(changed=bool(undone), diff={'before': '', 'after': removed})


def main():
    module = AnsibleModule(
        argument_spec={
            'state': {'type': 'str', 'choices': ['present', 'restored'], 'default': 'present'},
            'record': {'type': 'path', 'required': True},
            'names': {'type': 'list', 'elements': 'str'},
            'programs': {'type': 'dict', 'default': {}},
        },
        supports_check_mode=True,
    )
    (set_present if module.params['state'] == 'present' else set_restored)(module)


if __name__ == '__main__':
    main()
