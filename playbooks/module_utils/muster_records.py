# -*- coding: utf-8 -*-
"""Saves a host's previous state for rollback. Records are stored on the host, so that any laptop can roll it back."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

import json
import os
import re


def write_whole(path, content):
    """Writes bytes atomically: syncs a temporary file, then renames it. Creates missing parent directories."""
    directory = os.path.dirname(path)
    if not os.path.isdir(directory):
        os.makedirs(directory, 0o755)
    with open(path + '.part', 'wb') as handle:
        handle.write(content)
        handle.flush()
        os.fsync(handle.fileno())
    os.rename(path + '.part', path)


def write_record(path, record):
    write_whole(path, json.dumps(record, indent=2, sort_keys=True).encode('utf-8'))


def read_record(module, path):
    """Returns the record, or None if it is missing. Fails on an invalid record, so that it is never overwritten."""
    if not os.path.exists(path):
        return None
    try:
        with open(path) as handle:
            return json.load(handle)
    except ValueError as error:
        message = 'Cannot read the saved state in %s: it is not valid JSON (%s). Fix or move the file, then try again.'
        module.fail_json(msg=message % (path, error))


def mount_points():
    """Returns all mount points, innermost first. Decodes the octal escapes for spaces and similar characters (proc_mounts(5))."""
    with open('/proc/self/mounts') as handle:
        names = [line.split()[1] for line in handle]
    return sorted(set(re.sub(r'\\([0-7]{3})', lambda found: chr(int(found.group(1), 8)), name) for name in names), reverse=True)
