#!/usr/bin/python
# -*- coding: utf-8 -*-
"""Saves the current kernel state, then loads kernel modules and sets kernel parameters."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: kernel_settings
short_description: Load kernel modules and set kernel parameters, with rollback
description:
  - Built-in modules count as loaded. Parameters that this kernel does not have are skipped.
  - A read-only parameter (for example, in a container with a read-only /proc/sys) does not cause a failure.
  - This module does not make the settings persistent across reboots.
  - A rollback restores the saved parameters, and unloads the modules that were loaded and their dependencies. A module that is in use
    stays loaded, with a warning.
options:
  state: {type: str, choices: [present, restored], default: present, description: Whether to apply the settings or roll back.}
  record: {type: path, required: true, description: JSON file on the host. Written once and read on rollback.}
  modules: {type: list, elements: str, default: [], description: Kernel modules.}
  parameters: {type: dict, default: {}, description: 'Kernel parameters, by dotted name.'}
  watched: {type: list, elements: str, default: [], description: 'Parameters to save but not set, because the distribution sets them.'}
"""

EXAMPLES = r"""
- name: Set kernel parameters
  kernel_settings:
    record: /var/lib/muster/before.json
    modules: [overlay]
    parameters: {net.ipv4.ip_forward: '1'}
"""

RETURN = r"""
parameters: {type: dict, returned: always, description: Values before the change.}
"""

import errno
import glob
import os
import re

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.muster_records import read_record, write_record


def path_of(name):
    """Names with slashes are used for interfaces whose name contains a dot (sysctl(8))."""
    return '/proc/sys/' + (name if '/' in name else name.replace('.', '/'))


def read_parameter(name):
    """Returns the value as one line, or None if this kernel does not have the parameter."""
    try:
        with open(path_of(name)) as handle:
            return ' '.join(handle.read().split())
    except (IOError, OSError):
        return None


def write_parameter(module, name, value):
    """Returns True if the parameter was set. A read-only parameter is only a warning, because it cannot be changed from this host."""
    try:
        with open(path_of(name), 'w') as handle:
            handle.write(value)
        return True
    except (IOError, OSError) as error:
        if error.errno not in (errno.EROFS, errno.EACCES, errno.EPERM):
            message = 'Cannot set kernel parameter %s to %s: %s. Check that this kernel supports the value.'
            module.fail_json(msg=message % (name, value, error.strerror))
        message = 'Cannot set kernel parameter %s to %s: it is read-only on this host (actual: %s). In a container, set it on the container host.'
        module.warn(message % (name, value, read_parameter(name)))
        return False


def is_writable(name):
    return os.access(path_of(name), os.W_OK) and not os.statvfs(path_of(name)).f_flag & os.ST_RDONLY


def is_loaded(name):
    """True if the module is loaded, built in, or a known file system (a container cannot see its host's modules)."""
    if os.path.isdir('/sys/module/' + name):
        return True
    builtin = '/lib/modules/%s/modules.builtin' % os.uname()[2]
    if os.path.exists(builtin):
        with open(builtin) as handle:
            if any(line.rstrip().endswith('/%s.ko' % name) for line in handle):
                return True
    with open('/proc/filesystems') as handle:
        return any(line.split()[-1] == name for line in handle if line.strip())


def load_modules(module, names):
    """Returns the modules that were loaded. A failure is only a warning, because the module may be built in under another name."""
    loaded = []
    modprobe = module.get_bin_path('modprobe')
    for name in names:
        options = ['--dry-run'] if module.check_mode else []
        if modprobe and module.run_command([modprobe] + options + [name])[0] == 0:
            loaded.append(name)
        else:
            module.warn('Cannot load kernel module %s. If it is not built into the kernel, install it on this host.' % name)
    return loaded


def modules_now():
    """Maps each loaded module to its use count. Built-in modules are not included."""
    if not os.path.exists('/proc/modules'):
        return {}
    with open('/proc/modules') as handle:
        return dict((line.split()[0], line.split()[2]) for line in handle)


def forwarding_of_interfaces():
    """Setting net.ipv4.ip_forward overwrites the value of every interface, so these must be saved and restored separately."""
    return [path[len('/proc/sys/'):] for path in sorted(glob.glob('/proc/sys/net/ipv4/conf/*/forwarding'))]


def order_of(name):
    """Sorts forwarding parameters first, from global to specific, because setting them changes other network parameters."""
    dotted = name.replace('/', '.')
    rank = ['net.ipv4.ip_forward', 'net.ipv6.conf.all.forwarding', 'net.ipv4.conf.all.forwarding', 'net.ipv4.conf.default.forwarding']
    return (rank.index(dotted) if dotted in rank else len(rank) + int(not dotted.endswith('.forwarding')), dotted)


def state_before(module, missing):
    names = list(module.params['parameters']) + module.params['watched'] + forwarding_of_interfaces()
    found = dict((name, read_parameter(name)) for name in names)
    return {
        'version': 2,
        'parameters': dict((name, value) for name, value in found.items() if value is not None),
        'unloaded': missing,
        'loaded': sorted(modules_now()),
    }


def set_present(module):
    desired = dict((k, str(v)) for k, v in module.params['parameters'].items())
    before = dict((k, read_parameter(k)) for k in desired)
    missing = [name for name in module.params['modules'] if not is_loaded(name)]
    path = module.params['record']
    unsaved = read_record(module, path) is None
    if unsaved and not module.check_mode:
        write_record(path, state_before(module, missing))
    loaded = load_modules(module, missing)
    # Read again, because a module adds its own parameters.
    now = dict((k, read_parameter(k)) for k in desired)
    differing = [k for k in sorted(desired) if now[k] is not None and now[k] != desired[k] and is_writable(k)]
    if not module.check_mode:
        differing = [k for k in differing if write_parameter(module, k, desired[k])]
    record = ['save the kernel state to %s\n' % path] if unsaved else []
    diff = {
        'before': ''.join('%s = %s\n' % (k, now[k]) for k in differing),
        'after': ''.join(record + ['%s = %s\n' % (k, desired[k]) for k in differing] + ['load %s\n' % m for m in loaded]),
    }
    module.exit_json(changed=bool(unsaved or loaded or differing), parameters=before, diff=diff)


def brought_along(module, name):
    """Returns the module and its dependencies in unload order (the reverse of `modprobe --show-depends`)."""
    modprobe = module.get_bin_path('modprobe')
    code, out, _ = module.run_command([modprobe, '--show-depends', name]) if modprobe else (1, '', '')
    paths = [line.split()[1] for line in out.splitlines() if line.startswith('insmod ')] if code == 0 else []
    names = [re.sub(r'\.ko(\.\w+)?$', '', os.path.basename(path)).replace('-', '_') for path in paths]
    return list(reversed(names)) or [name.replace('-', '_')]


def unload_modules(module, record):
    """Unloads the modules that host preparation loaded. Keeps those that were loaded before, and warns about those in use."""
    gone = []
    for name in record.get('unloaded', []):
        for each in brought_along(module, name):
            now = modules_now()
            if each not in now or each in record.get('loaded', []) or each in gone:
                continue
            # `modprobe -r` would also unload unused modules that were loaded before.
            rmmod = module.get_bin_path('rmmod')
            if not module.check_mode and (now[each] != '0' or not rmmod or module.run_command([rmmod, each])[0] != 0):
                module.warn('Cannot unload kernel module %s: it may be in use. To unload it, reboot the host.' % each)
            else:
                gone.append(each)
    return gone


def set_restored(module):
    record = read_record(module, module.params['record'])
    before = (record or {}).get('parameters', {})
    names = [k for k in sorted(before, key=order_of) if before[k] is not None]
    now = dict((k, read_parameter(k)) for k in names)
    differing = [k for k in names if now[k] not in (None, before[k]) and is_writable(k)]
    unloaded = []
    if record is not None:
        if not module.check_mode:
            for name in names:
                # Read again, because the previous parameter may have changed this one.
                if read_parameter(name) not in (None, before[name]) and is_writable(name):
                    write_parameter(module, name, before[name])
        unloaded = unload_modules(module, record)
        if not module.check_mode:
            os.unlink(module.params['record'])
    removed = [] if record is None else ['delete %s\n' % module.params['record']]
    diff = {
        'before': ''.join('%s = %s\n' % (k, now[k]) for k in differing),
        'after': ''.join(['%s = %s\n' % (k, before[k]) for k in differing] + ['unload %s\n' % m for m in unloaded] + removed),
    }
    module.exit_json(changed=record is not None, parameters=now, diff=diff)


def main():
    module = AnsibleModule(
        argument_spec={
            'state': {'type': 'str', 'choices': ['present', 'restored'], 'default': 'present'},
            'record': {'type': 'path', 'required': True},
            'modules': {'type': 'list', 'elements': 'str', 'default': []},
            'parameters': {'type': 'dict', 'default': {}},
            'watched': {'type': 'list', 'elements': 'str', 'default': []},
        },
        supports_check_mode=True,
    )
    (set_present if module.params['state'] == 'present' else set_restored)(module)


if __name__ == '__main__':
    main()
