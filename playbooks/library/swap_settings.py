#!/usr/bin/python
# -*- coding: utf-8 -*-
"""Disables swap, now and at boot, and restores it."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: swap_settings
short_description: Disable swap, with rollback
description:
  - Comments out the swap lines in /etc/fstab, and disables the units that would enable swap again, such as those of zram.
  - Swap files and partitions are not deleted. Swap that is not a file or device of this host, as in a container, is not touched.
options:
  state: {type: str, choices: [disabled, restored], default: disabled, description: Whether to disable swap or roll back.}
  record: {type: path, required: true, description: JSON file on the host. Written before the change and read on rollback.}
"""

EXAMPLES = r"""
- name: Disable swap
  swap_settings:
    record: /var/lib/muster/swap.json
"""

RETURN = r"""
changed: {type: bool, returned: always, description: Whether the host had swap.}
"""

import os
import re
import shutil

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.muster_records import read_record, write_record

FSTAB = '/etc/fstab'
MARK = b'# Disabled by Muster: '
# These create swap without a swap unit: Raspberry Pi OS, Debian's zram-tools, Ubuntu and Armbian.
SERVICES = ['dphys-swapfile.service', 'zramswap.service', 'zram-config.service', 'armbian-zram-config.service']


def active_swap():
    """Maps each path to its priority. Spaces in paths are escaped in octal (proc_swaps(5))."""
    if not os.path.exists('/proc/swaps'):
        return {}
    with open('/proc/swaps') as handle:
        rows = [line.split() for line in handle][1:]
    found = dict((re.sub(r'\\([0-7]{3})', lambda code: chr(int(code.group(1), 8)), row[0]), int(row[-1])) for row in rows)
    return dict((path, priority) for path, priority in found.items() if os.path.exists(path))


def read_fstab():
    if not os.path.exists(FSTAB):
        return []
    with open(FSTAB, 'rb') as handle:
        return handle.readlines()


def write_fstab(lines):
    """A host with half of its fstab does not boot, so the file is replaced at once."""
    path = os.path.realpath(FSTAB)
    shutil.copy2(path, path + '.muster')
    with open(path + '.muster', 'wb') as handle:
        handle.writelines(lines)
        handle.flush()
        os.fsync(handle.fileno())
    os.rename(path + '.muster', path)


def is_swap_line(line):
    return not line.lstrip().startswith(b'#') and line.split()[2:3] == [b'swap']


def systemctl(module, *arguments):
    return module.run_command(['systemctl'] + list(arguments))


def swap_units(module):
    """Maps each unit to the command that keeps it from starting. A generated unit cannot be disabled."""
    loaded = systemctl(module, 'list-units', '--type=swap', '--all', '--plain', '--no-legend')[1]
    units = [line.split()[0] for line in loaded.splitlines() if line.strip()] + SERVICES
    states = dict((unit, systemctl(module, 'is-enabled', '--', unit)[1].strip()) for unit in units)
    actions = {'enabled': 'disable', 'generated': 'mask'}
    return dict((unit, actions[state]) for unit, state in states.items() if state in actions)


def run_or_fail(module, argv, fix):
    code, out, error = module.run_command(argv)
    if code != 0:
        module.fail_json(msg='`%s` failed. The host says: "%s". %s' % (' '.join(argv), (error or out).strip(), fix))


def set_disabled(module):
    active, lines = active_swap(), read_fstab()
    if not active and not any(is_swap_line(line) for line in lines):
        module.exit_json(changed=False)
    units = swap_units(module)
    if not module.check_mode:
        record = read_record(module, module.params['record']) or {'active': {}, 'units': {}}
        record['active'].update(active)
        record['units'].update(units)
        write_record(module.params['record'], record)
        fix = 'Disable swap on the host, or set keepSwap in the site file.'
        for unit in sorted(units):
            run_or_fail(module, ['systemctl', units[unit], '--', unit], fix)
        if any(is_swap_line(line) for line in lines):
            write_fstab([MARK + line if is_swap_line(line) else line for line in lines])
        # This comes last: as long as swap is on, another attempt repeats the steps above.
        for path in sorted(active_swap()):
            run_or_fail(module, ['swapoff', path], fix)
    changes = ['swapoff %s\n' % path for path in sorted(active)] + ['%s %s\n' % (units[unit], unit) for unit in sorted(units)]
    changes += ['comment out in %s: %s\n' % (FSTAB, line.decode('utf-8', 'replace').strip()) for line in lines if is_swap_line(line)]
    module.exit_json(changed=True, diff={'before': '', 'after': ''.join(changes)})


def set_restored(module):
    record = read_record(module, module.params['record'])
    if record is None or module.check_mode:
        module.exit_json(changed=record is not None)
    lines = read_fstab()
    if any(line.startswith(MARK) for line in lines):
        write_fstab([line[len(MARK):] if line.startswith(MARK) else line for line in lines])
    for unit, action in sorted(record['units'].items()):
        if systemctl(module, 'enable' if action == 'disable' else 'unmask', '--', unit)[0] != 0:
            module.warn('Cannot enable %s again. Check that it still exists.' % unit)
    for path, priority in sorted(record['active'].items(), key=lambda item: -item[1]):
        # The kernel assigns negative priorities, in the order of activation.
        options = ['--priority', str(priority)] if priority >= 0 else []
        if path not in active_swap() and module.run_command(['swapon'] + options + [path])[0] != 0:
            module.warn('Cannot enable swap on %s again. To enable it, reboot the host.' % path)
    os.unlink(module.params['record'])
    module.exit_json(changed=True)


def main():
    module = AnsibleModule(
        argument_spec={
            'state': {'type': 'str', 'choices': ['disabled', 'restored'], 'default': 'disabled'},
            'record': {'type': 'path', 'required': True},
        },
        supports_check_mode=True,
    )
    (set_disabled if module.params['state'] == 'disabled' else set_restored)(module)


if __name__ == '__main__':
    main()
