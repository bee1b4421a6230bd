#!/usr/bin/python
# -*- coding: utf-8 -*-
"""Removes several files and directories in one call."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: absent_paths
short_description: Remove paths
description:
  - Removes a list of paths in one call. M(ansible.builtin.file) needs one call per path and lists every nested file in its diff.
  - Never deletes across a mount point. The module fails if a path contains a mount, because its data may belong to other software.
  - If a listed path is itself a mount point, it is emptied. The directory and its C(lost+found) are kept.
options:
  paths: {type: list, elements: path, default: [], description: Paths to remove.}
  empty: {type: list, elements: path, default: [], description: Directories to remove only if they are empty.}
  keep: {type: list, elements: path, default: [], description: Paths to keep unchanged. Their parent directories are kept too.}
  stay: {type: list, elements: path, default: [], description: Directories to empty but not remove.}
  unmounted: {type: list, elements: path, default: [], description: 'Mount points to ignore in check mode, because an earlier task would have unmounted them.'}
"""

EXAMPLES = r"""
- name: Remove the remaining files
  absent_paths:
    paths: [/etc/rancher/rke2, /etc/rancher/node]
"""

RETURN = r"""
removed: {type: list, returned: always, description: Paths that were (or would be) removed.}
"""

import os
import shutil

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.muster_records import mount_points


def is_leaf(path):
    return os.path.islink(path) or not os.path.isdir(path)


def below(path):
    return [] if is_leaf(path) else [os.path.join(path, name) for name in sorted(os.listdir(path))]


def removable(path, keep, stay):
    """Returns the outermost paths that can be removed recursively."""
    if path in keep or not os.path.lexists(path):
        return []
    if path not in stay and not any(each.startswith(path + '/') for each in keep + stay):
        return [path]
    children = [child for child in below(path) if path not in stay or os.path.basename(child) != 'lost+found']
    return [each for child in children for each in removable(child, keep, stay)]


def emptied(paths, removed):
    """Returns the directories that are empty after the removal, innermost first."""
    found = []
    for path in sorted(paths, reverse=True):
        if os.path.isdir(path) and not os.path.islink(path) and path not in removed:
            if all(child in removed + found for child in below(path)):
                found.append(path)
    return found


def main():
    module = AnsibleModule(
        argument_spec={
            'paths': {'type': 'list', 'elements': 'path', 'default': []},
            'empty': {'type': 'list', 'elements': 'path', 'default': []},
            'keep': {'type': 'list', 'elements': 'path', 'default': []},
            'stay': {'type': 'list', 'elements': 'path', 'default': []},
            'unmounted': {'type': 'list', 'elements': 'path', 'default': []},
        },
        supports_check_mode=True,
    )
    paths = [os.path.normpath(path) for path in module.params['paths']]
    empty = [os.path.normpath(path) for path in module.params['empty']]
    for path in paths:
        if not os.path.isabs(path) or path.count('/') < 2:
            module.fail_json(msg='Cannot remove %s: it is a relative path or a top-level directory. Use an absolute path such as /srv/rke2.' % path)
    mounts = [point for point in mount_points() if not module.check_mode or point not in module.params['unmounted']]
    keep = [path for path in module.params['keep'] if os.path.lexists(path)]
    stay = [path for path in module.params['stay'] if os.path.isdir(path)] + [path for path in paths if path in mounts]
    found = [each for path in paths for each in removable(path, keep, stay)]
    for path in found:
        mounted = [point for point in mounts if (point + '/').startswith(path + '/')]
        if mounted:
            module.fail_json(msg='Cannot remove %s: a file system is mounted at %s. Unmount it, then try again.' % (path, mounted[0]))
    directories = emptied([path for path in empty if path not in mounts + stay], found)
    if not module.check_mode:
        try:
            for path in found:
                os.unlink(path) if is_leaf(path) else shutil.rmtree(path)
            for path in directories:
                os.rmdir(path)
        except (IOError, OSError) as error:
            module.fail_json(msg='Cannot remove %s: %s. Remove it manually, then try again.' % (error.filename, error.strerror))
    found += directories
    module.exit_json(
        changed=bool(found),
        removed=found,
        diff={'before': ''.join('%s\n' % path for path in found), 'after': ''},
    )


if __name__ == '__main__':
    main()
