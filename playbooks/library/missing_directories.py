#!/usr/bin/python
# -*- coding: utf-8 -*-
"""Saves which directories are missing, so that a rollback can remove the empty ones that an install left behind."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: missing_directories
short_description: Track missing directories for rollback
description:
  - Install scripts create directories that their uninstall scripts leave empty. Removing every empty directory would also remove the
    site's own, so the missing directories are saved first.
options:
  state: {type: str, choices: [noted, restored], default: noted, description: Whether to save the list or roll back.}
  record: {type: path, required: true, description: JSON file on the host. Written once.}
  paths: {type: list, elements: path, default: [], description: Directories to check.}
"""

EXAMPLES = r"""
- name: Save the list of missing directories
  missing_directories:
    record: /var/lib/muster/directories.json
    paths: [/etc/rancher]
"""

RETURN = r"""
removed: {type: list, returned: always, description: Directories that were (or would be) removed.}
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.muster_records import read_record, write_record


def emptied(missing):
    """Returns the previously missing directories that now exist and are empty or contain only each other, innermost first."""
    found = []
    for path in sorted(missing, reverse=True):
        if os.path.isdir(path) and not os.path.islink(path) and not os.path.ismount(path):
            if all(os.path.join(path, name) in found for name in os.listdir(path)):
                found.append(path)
    return found


def main():
    module = AnsibleModule(
        argument_spec={
            'state': {'type': 'str', 'choices': ['noted', 'restored'], 'default': 'noted'},
            'record': {'type': 'path', 'required': True},
            'paths': {'type': 'list', 'elements': 'path', 'default': []},
        },
        supports_check_mode=True,
    )
    path = module.params['record']
    record = read_record(module, path)
    if module.params['state'] == 'noted':
        missing = [each for each in module.params['paths'] if not os.path.lexists(each)]
        if record is None and not module.check_mode:
            write_record(path, {'version': 1, 'missing': missing})
        after = 'save the list of missing directories (%d) to %s\n' % (len(missing), path) if record is None else ''
        module.exit_json(changed=record is None, removed=[], diff={'before': '', 'after': after})
    removed = emptied((record or {}).get('missing', []))
    if record is not None and not module.check_mode:
        for each in removed:
            os.rmdir(each)
        os.unlink(path)
    after = '' if record is None else 'delete %s\n' % path
    diff = {'before': ''.join('%s\n' % each for each in removed), 'after': after}
    module.exit_json(changed=record is not None, removed=removed, diff=diff)


if __name__ == '__main__':
    main()
