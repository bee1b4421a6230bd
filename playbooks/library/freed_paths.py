#!/usr/bin/python
# -*- coding: utf-8 -*-
"""Kills processes whose executable is under the given paths, and unmounts the file systems there."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: freed_paths
short_description: Kill processes and unmount file systems under the given paths
description:
  - Stopping the service leaves containers running, and an interrupted uninstall script leaves more behind (RKE2 and K3s docs, stopping).
  - Processes are killed with SIGKILL, as in the distributions' own scripts. Busy mounts are unmounted lazily.
options:
  programs: {type: list, elements: path, default: [], description: 'Executables, or directories of executables, whose processes are killed.'}
  mounts: {type: list, elements: path, default: [], description: 'Directories to unmount, including nested mounts.'}
  keep: {type: list, elements: path, default: [], description: Mount points to keep.}
"""

EXAMPLES = r"""
- name: Free the data directory
  freed_paths: {programs: [/var/lib/rancher/rke2], mounts: [/var/lib/rancher/rke2]}
"""

RETURN = r"""
ended: {type: list, returned: always, description: Executables whose processes were (or would be) killed.}
unmounted: {type: list, returned: always, description: Mount points that were (or would be) unmounted.}
"""

import os
import signal
import time

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.muster_records import mount_points

DELETED = ' (deleted)'


def running_from(paths):
    """Maps process IDs to their executables, including executables that were deleted."""
    found = {}
    for pid in [name for name in os.listdir('/proc') if name.isdigit()]:
        try:
            program = os.readlink('/proc/%s/exe' % pid)
        except OSError:
            # The process has exited, or is a kernel thread.
            continue
        program = program[:-len(DELETED)] if program.endswith(DELETED) else program
        if any(program == path or program.startswith(path + '/') for path in paths):
            found[int(pid)] = program
    return found


def end_processes(module, paths):
    """Repeats until no process is left, because a supervisor may start a new one between the scan and the kill."""
    ended = set()
    for _ in range(20):
        found = running_from(paths)
        ended.update(found.values())
        if not found or module.check_mode:
            return sorted(ended)
        for pid in found:
            try:
                os.kill(pid, signal.SIGKILL)
            except OSError:
                continue
        time.sleep(0.25)
    left = sorted('%s (%d)' % (program, pid) for pid, program in running_from(paths).items())
    if left:
        module.fail_json(msg='These processes are still running after SIGKILL: %s. Stop them or reboot the host, then try again.' % ', '.join(left))
    return sorted(ended)


def unmount(module, points):
    """Repeats for stacked mounts. A mount that is left may contain data of other software."""
    umount = module.get_bin_path('umount', required=True)
    for point in points:
        for _ in range(20):
            if point not in mount_points():
                break
            code, _, problem = module.run_command([umount, point])
            if code != 0:
                code, _, problem = module.run_command([umount, '--lazy', '--force', point])
        else:
            reason = problem.strip().rstrip('.') or 'another process keeps mounting it'
            module.fail_json(msg='Cannot unmount %s: %s. Unmount it manually, then try again.' % (point, reason))


def main():
    module = AnsibleModule(
        argument_spec={
            'programs': {'type': 'list', 'elements': 'path', 'default': []},
            'mounts': {'type': 'list', 'elements': 'path', 'default': []},
            'keep': {'type': 'list', 'elements': 'path', 'default': []},
        },
        supports_check_mode=True,
    )
    programs = [path.rstrip('/') for path in module.params['programs']]
    directories = [path.rstrip('/') for path in module.params['mounts']]
    for path in programs + directories:
        if path.count('/') < 2:
            message = 'Cannot kill processes or unmount file systems in %s: it is a top-level directory. Use a path such as /srv/rke2.'
            module.fail_json(msg=message % (path or '/'))
    ended = end_processes(module, programs)
    below = [point for point in mount_points() if any((point + '/').startswith(path + '/') for path in directories)]
    points = [point for point in below if point not in module.params['keep']]
    if not module.check_mode:
        unmount(module, points)
    before = ''.join('%s\n' % each for each in ended + points)
    module.exit_json(changed=bool(ended or points), ended=ended, unmounted=points, diff={'before': before, 'after': ''})


if __name__ == '__main__':
    main()
