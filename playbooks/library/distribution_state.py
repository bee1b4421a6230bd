#!/usr/bin/python
# -*- coding: utf-8 -*-
"""Reports which parts of a Kubernetes distribution are installed on a host. Read-only."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: distribution_state
short_description: Detect an RKE2 or K3s installation
description:
  - Finds the binary and runs it to read its version. One fixed path is not enough, because the install prefix depends on the system and
    the install method (RKE2 and K3s docs, installation).
options:
  distribution: {type: str, choices: [rke2, k3s], required: true, description: The distribution.}
"""

EXAMPLES = r"""
- name: Detect the installed distribution
  distribution_state: {distribution: rke2}
"""

RETURN = r"""
version: {type: str, returned: always, description: Version that the binary reports. Empty if unknown.}
binary: {type: str, returned: always, description: Path of the binary. Empty if not found.}
units: {type: dict, returned: always, description: 'Active state of each loaded systemd unit, by name.'}
started: {type: bool, returned: always, description: 'Whether a unit is running or enabled. If it is, other nodes may depend on this one.'}
killall: {type: str, returned: always, description: Path of the killall script. Empty if not found.}
files: {type: list, returned: always, description: 'Binaries, symlinks, scripts and units that do not belong to a package.'}
registries: {type: bool, returned: always, description: Whether registries.yaml exists.}
architecture: {type: str, returned: always, description: 'CPU architecture, as named in the release artifacts.'}
"""

import os

from ansible.module_utils.basic import AnsibleModule

PREFIXES = {'rke2': ['/usr/local/bin', '/opt/rke2/bin', '/usr/bin'], 'k3s': ['/usr/local/bin', '/opt/bin', '/usr/bin']}
UNITS = {'rke2': ['rke2-server', 'rke2-agent'], 'k3s': ['k3s', 'k3s-agent']}
UNINSTALL = {'rke2': ['rke2-uninstall.sh'], 'k3s': ['k3s-uninstall.sh', 'k3s-agent-uninstall.sh']}
SCRIPTS = {'rke2': ['rke2-killall.sh'], 'k3s': ['k3s-killall.sh']}
LINKS = {'rke2': [], 'k3s': ['kubectl', 'crictl', 'ctr']}
UNIT_DIRECTORIES = ['/etc/systemd/system', '/usr/local/lib/systemd/system', '/opt/rke2/lib/systemd/system']
DROP_INS = ['90-adopted.conf', '90-muster-proxy.conf']
ARCHITECTURES = {'x86_64': 'amd64', 'aarch64': 'arm64', 'armv7l': 'armhf', 'armv8l': 'armhf', 's390x': 's390x'}


def first_executable(directories, names):
    for directory in directories:
        for name in names:
            path = os.path.join(directory, name)
            if os.path.isfile(path) and os.access(path, os.X_OK):
                return path
    return ''


def version_of(module, binary):
    """Parses `rke2 version v1.36.4+rke2r1 (commit)`. Returns an empty string if the binary is missing or fails."""
    if not binary:
        return ''
    code, out, _ = module.run_command([binary, '--version'])
    words = out.split('\n', 1)[0].split()
    return words[2] if code == 0 and len(words) > 2 else ''


def units_of(module, names):
    """Returns ActiveState and UnitFileState for each loaded unit, by name."""
    states = {}
    for name in names:
        _, out, _ = module.run_command(['systemctl', 'show', '--property', 'LoadState,ActiveState,UnitFileState', name + '.service'])
        shown = dict(line.split('=', 1) for line in out.splitlines() if '=' in line)
        if shown.get('LoadState') == 'loaded':
            states[name] = (shown.get('ActiveState', ''), shown.get('UnitFileState', ''))
    return states


def is_started(active, enabled):
    return active not in ('', 'inactive') or enabled.startswith('enabled')


def files_of(name):
    """Returns the files from the install script, even after a partial install. Files in /usr/bin belong to a package and are excluded."""
    found = []
    for directory in PREFIXES[name]:
        if directory != '/usr/bin':
            found += [os.path.join(directory, each) for each in [name] + SCRIPTS[name] + UNINSTALL[name]]
            found += [path for path in (os.path.join(directory, each) for each in LINKS[name]) if is_link_to(path, name)]
    for directory in UNIT_DIRECTORIES:
        for unit in UNITS[name]:
            found += [os.path.join(directory, unit + ending) for ending in ('.service', '.service.env', '.env')]
    for directory in ('/etc/systemd/system/%s.service.d' % unit for unit in UNITS[name]):
        has_only_ours = os.path.isdir(directory) and set(os.listdir(directory)) <= set(DROP_INS)
        found += [directory] if has_only_ours else [os.path.join(directory, each) for each in DROP_INS]
    found += ['/usr/local/share/rke2', '/opt/rke2/share/rke2'] if name == 'rke2' else []
    return [path for path in found if os.path.lexists(path)]


def is_link_to(path, name):
    return os.path.islink(path) and os.path.basename(os.readlink(path)) == name


def main():
    module = AnsibleModule(
        argument_spec={
            'distribution': {'type': 'str', 'choices': ['rke2', 'k3s'], 'required': True},
        },
        supports_check_mode=True,
    )
    name = module.params['distribution']
    binary = first_executable(PREFIXES[name], [name])
    machine = os.uname()[4]
    units = units_of(module, UNITS[name])
    module.exit_json(
        changed=False,
        binary=binary,
        version=version_of(module, binary),
        units=dict((unit, active) for unit, (active, _) in units.items()),
        started=any(is_started(active, enabled) for active, enabled in units.values()),
        killall=first_executable(PREFIXES[name], SCRIPTS[name]),
        files=files_of(name),
        registries=os.path.isfile('/etc/rancher/%s/registries.yaml' % name),
        architecture=ARCHITECTURES.get(machine, machine),
    )


if __name__ == '__main__':
    main()
