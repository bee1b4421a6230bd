#!/usr/bin/python
# -*- coding: utf-8 -*-
"""Manages a marked block in the hosts file, and keeps a backup for an exact rollback."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: host_names
short_description: Add host names to the hosts file, with a backup
description:
  - A rollback removes the marked block. If there were no other edits, the file then matches the backup byte for byte.
options:
  state: {type: str, choices: [present, restored], default: present, description: Whether to add the names or roll back.}
  kept: {type: path, required: true, description: Backup of the original file on the host. Written once.}
  names: {type: list, elements: dict, default: [], description: Hosts with C(name) and C(address).}
  path: {type: path, default: /etc/hosts, description: Path of the hosts file.}
"""

EXAMPLES = r"""
- name: Name the nodes
  host_names:
    kept: /var/lib/muster/hosts.before
    names: [{name: server-1, address: 192.0.2.11}]
"""

RETURN = r"""
changed: {type: bool, returned: always, description: Whether the file or its backup changed.}
"""

import os
import shutil

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.muster_records import write_whole

BEGIN = '# BEGIN Muster: nodes of the cluster\n'
END = '# END Muster: nodes of the cluster\n'


def read(path):
    """Reads a file as Latin-1, so that every byte can be written back unchanged. Returns None if the file is missing."""
    if not os.path.exists(path):
        return None
    with open(path, 'rb') as handle:
        return handle.read().decode('latin-1')


def around_block(text):
    """Returns the text before and after the block, or None if there is no block. A block without an end marker was edited by hand and is ignored."""
    lines = text.splitlines(True)
    marks = [line.rstrip('\r\n') + '\n' for line in lines]
    if BEGIN not in marks or END not in marks[marks.index(BEGIN):]:
        return None
    begin = marks.index(BEGIN)
    end = marks.index(END, begin)
    return ''.join(lines[:begin]), ''.join(lines[end + 1:])


def without_block(text):
    return ''.join(around_block(text) or (text,))


def line_of(host, hosts):
    """A name with dots also gets its short form, if no other host shares that. `namesOf` in hosts-file.ts has the same rule."""
    name = host['name']
    short = name.split('.')[0]
    usable = short not in (name, 'localhost') and not short.isdigit()
    if usable and not any(other['name'] != name and other['name'].split('.')[0] == short for other in hosts):
        return '%s %s %s\n' % (host['address'], name, short)
    return '%s %s\n' % (host['address'], name)


def with_block(text, names):
    if not names:
        return without_block(text)
    block = BEGIN + ''.join(line_of(host, names) for host in names) + END
    around = around_block(text)
    if around is not None:
        # Edited in place, so that a rollback restores the file byte for byte.
        return around[0] + block + around[1]
    return (text if text == '' or text.endswith('\n') else text + '\n') + block


def write(module, path, text):
    """Replaces the file atomically, keeping its owner and mode. Writes in place if the file cannot be replaced (a bind mount)."""
    temporary = path + '.muster-part'
    with open(temporary, 'wb') as handle:
        handle.write(text.encode('latin-1'))
        handle.flush()
        os.fsync(handle.fileno())
    if os.path.exists(path):
        info = os.stat(path)
        shutil.copystat(path, temporary)
        os.chown(temporary, info.st_uid, info.st_gid)
        os.utime(temporary, None)
    module.atomic_move(temporary, path, unsafe_writes=True)


def desired_text(params, present, kept):
    if params['state'] == 'present':
        return with_block(present, params['names'])
    bare = without_block(present)
    # Besides its own lines, this module changes only the final newline.
    return kept if kept is not None and kept.rstrip('\n') == bare.rstrip('\n') else bare


def main():
    module = AnsibleModule(
        argument_spec={
            'state': {'type': 'str', 'choices': ['present', 'restored'], 'default': 'present'},
            'kept': {'type': 'path', 'required': True},
            'names': {'type': 'list', 'elements': 'dict', 'default': []},
            'path': {'type': 'path', 'default': '/etc/hosts'},
        },
        supports_check_mode=True,
    )
    path, kept_path = module.params['path'], module.params['kept']
    present, kept = read(path) or '', read(kept_path)
    desired = desired_text(module.params, present, kept)
    restores = module.params['state'] == 'restored'
    if not module.check_mode:
        if not restores and kept is None:
            write_whole(kept_path, without_block(present).encode('latin-1'))
        if desired != present:
            write(module, path, desired)
        if restores and kept is not None:
            os.unlink(kept_path)
    # Creating or removing the backup also counts as a change.
    changed = desired != present or (kept is None) != restores
    diff = {'before_header': path, 'after_header': path, 'before': present, 'after': desired}
    module.exit_json(changed=changed, diff=diff if desired != present else {'before': '', 'after': ''})


if __name__ == '__main__':
    main()
