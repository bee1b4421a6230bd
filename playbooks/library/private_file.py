#!/usr/bin/python
# -*- coding: utf-8 -*-
"""Writes a file atomically, by default readable only by root. The content is never saved to disk on the controller."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: private_file
short_description: Write a file that only root may read
description:
  - Missing parent directories are created with mode 0755.
  - The content is sent in the module arguments over the pipelined connection. M(ansible.builtin.copy) and M(ansible.builtin.template)
    would first write it to a temporary file on the controller.
  - With O(values), the file is YAML. Strings are always quoted, so that a token such as C(12e5) is not parsed as a number.
  - O(state=absent) removes the file only if this module wrote it from O(values). Other files are kept.
options:
  state: {type: str, choices: [present, absent], default: present, description: Whether the file should exist.}
  path: {type: path, required: true, description: Path of the file.}
  content: {type: str, description: Content of the file.}
  values: {type: dict, description: Settings to write as YAML. Null values are omitted.}
  secrets: {type: dict, description: Settings that are merged into the values and never shown.}
  mode: {type: str, default: '0600', description: 'File mode, octal.'}
  requires: {type: path, description: The task is skipped if this path does not exist.}
"""

EXAMPLES = r"""
- name: Write the configuration
  private_file:
    path: /etc/rancher/rke2/config.yaml
    values: {node-name: server-1}
    secrets: {token: "{{ cluster_token }}"}
"""

RETURN = r"""
changed: {type: bool, returned: always, description: 'Whether the content, mode or owner changed.'}
"""

import json
import os
import stat
import tempfile

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.mask_settings import HIDDEN, mask_settings, mask_text

HEADER = '# Written by Muster. Changes made here are overwritten.\n'


def without_nulls(value):
    """Removes null settings recursively, because readers treat an empty key differently from a missing key."""
    if isinstance(value, dict):
        return dict((k, without_nulls(v)) for k, v in value.items() if v is not None)
    if isinstance(value, list):
        return [without_nulls(v) for v in value if v is not None]
    return value


def yaml_lines(value, depth=0):
    """Yields block YAML with JSON scalars, which all YAML parsers read the same way."""
    pad = '  ' * depth
    for key in sorted(value):
        item = value[key]
        name = json.dumps(key, ensure_ascii=False) if not key.replace('-', '').replace('_', '').isalpha() else key
        if isinstance(item, dict) and item:
            yield '%s%s:' % (pad, name)
            for line in yaml_lines(item, depth + 1):
                yield line
        elif isinstance(item, list) and item:
            yield '%s%s:' % (pad, name)
            for entry in item:
                yield '%s  - %s' % (pad, json.dumps(entry, ensure_ascii=False))
        else:
            yield '%s%s: %s' % (pad, name, json.dumps(item, ensure_ascii=False))


def show_settings(settings, secrets):
    """Formats the settings with secrets masked. No digest is shown, because it could confirm a guessed secret."""
    named = dict((key, HIDDEN) for key in secrets or () if key in settings)
    lines = yaml_lines(mask_settings(dict(settings, **named)))
    return ''.join(line + '\n' for line in lines).replace(json.dumps(HIDDEN), HIDDEN)


def show_actual(text, params):
    """Formats the existing file with secrets masked. It may have been edited by hand, so settings that cannot be parsed are not shown."""
    if params['content'] is not None:
        return mask_text(text)
    try:
        import yaml

        return show_settings(yaml.safe_load(text) or {}, params['secrets'])
    except ImportError:
        return '# (not shown: python3-yaml is not installed on this host)\n'
    except Exception:  # Invalid dates, recursive anchors and top-level lists each raise a different error.
        return '# (not shown: this is not valid YAML)\n'


def desired_settings(params):
    values = dict(params['values'] or {})
    values.update(params['secrets'] or {})
    return without_nulls(values)


def show_desired(params):
    if params['content'] is not None:
        return mask_text(params['content'])
    return show_settings(desired_settings(params), params['secrets'])


def render(params):
    """Returns the desired file content."""
    if params['content'] is not None:
        return params['content']
    return HEADER + ''.join(line + '\n' for line in yaml_lines(desired_settings(params)))


def read_present(path):
    """Returns the text, mode and owner of the file, or None if it is not a readable regular file."""
    try:
        info = os.lstat(path)
        if not stat.S_ISREG(info.st_mode):
            return None
        with open(path, 'rb') as handle:
            text = handle.read().decode('utf-8', 'replace')
    except (IOError, OSError):
        return None
    return {'text': text, 'mode': stat.S_IMODE(info.st_mode), 'owner': (info.st_uid, info.st_gid)}


def write(module, path, text, mode):
    """Writes a private temporary file in the same directory, sets its mode, syncs it to disk, then renames it."""
    directory = os.path.dirname(path)
    if not os.path.isdir(directory):
        os.makedirs(directory, 0o755)
    handle, temporary = tempfile.mkstemp(prefix='.muster-', dir=directory)
    try:
        with os.fdopen(handle, 'wb') as stream:
            stream.write(text.encode('utf-8'))
            stream.flush()
            os.fchmod(stream.fileno(), mode)
            os.fsync(stream.fileno())
        os.rename(temporary, path)
    except (IOError, OSError) as error:
        if os.path.exists(temporary):
            os.unlink(temporary)
        module.fail_json(msg='Cannot write %s: %s. Check the free space and permissions of its directory, then try again.' % (path, error.strerror))


def set_absent(module, path, present):
    """Removes the file only if it starts with this module's header."""
    ours = present is not None and present['text'].startswith(HEADER)
    if ours and not module.check_mode:
        os.unlink(path)
    before = show_actual(present['text'], module.params) if ours else ''
    module.exit_json(changed=ours, path=path, diff={'before_header': path, 'after_header': path, 'before': before, 'after': ''})


def main():
    module = AnsibleModule(
        argument_spec={
            'state': {'type': 'str', 'choices': ['present', 'absent'], 'default': 'present'},
            'path': {'type': 'path', 'required': True},
            'content': {'type': 'str'},
            'values': {'type': 'dict'},
            'secrets': {'type': 'dict', 'no_log': True},
            'mode': {'type': 'str', 'default': '0600'},
            'requires': {'type': 'path'},
        },
        mutually_exclusive=[('content', 'values')],
        required_if=[('state', 'present', ('content', 'values'), True)],
        supports_check_mode=True,
    )
    if module.params['requires'] and not os.path.exists(module.params['requires']):
        module.exit_json(changed=False, skipped=True)
    path, mode = module.params['path'], int(module.params['mode'], 8)
    if os.path.isdir(path):
        module.fail_json(msg='Cannot write %s: it is a directory. Move the directory, then try again.' % path)
    present = read_present(path)
    if module.params['state'] == 'absent':
        set_absent(module, path, present)
    desired = render(module.params)
    changed = present is None or present != {'text': desired, 'mode': mode, 'owner': (0, 0)}
    if changed and not module.check_mode:
        write(module, path, desired, mode)
    before = '' if present is None else show_actual(present['text'], module.params)
    after = show_desired(module.params)
    if changed and before == after:
        after += '# (a hidden setting, a comment, the mode or the owner differs)\n'
    diff = {'before_header': path, 'after_header': path, 'before': before, 'after': after}
    module.exit_json(changed=changed, path=path, diff=diff if changed else {'before': '', 'after': ''})


if __name__ == '__main__':
    main()
