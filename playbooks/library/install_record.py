#!/usr/bin/python
# -*- coding: utf-8 -*-
"""Saves the contents of directories before an install, so that an uninstall deletes only the installed files."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: install_record
short_description: Track which files belong to an install
description:
  - A path alone does not show who owns a file. Before the install, O(state=written) saves a list of the existing files.
  - The module rejects a data directory that contains foreign files or that other users can change. C(lost+found), directories without
    files, and preloaded images are allowed.
  - O(state=read) returns the paths that belong to the install. Without a record, it returns none.
  - Symlinks are resolved first, so the record contains real paths.
options:
  state: {type: str, choices: [written, read], default: read, description: Whether to save the state before an install or read the record.}
  record: {type: path, required: true, description: JSON file on the host. Removed on uninstall.}
  distribution: {type: str, choices: [rke2, k3s], required: true, description: The distribution.}
  cluster: {type: str, default: '', description: Name of the cluster. The module fails if the host belongs to another cluster.}
  site: {type: str, default: '', description: Name of the site. Two sites may have a cluster of the same name.}
  data_directory: {type: path, required: true, description: Data directory of the distribution.}
  paths: {type: list, elements: path, default: [], description: Other paths that the distribution writes to. Existing files there are kept.}
"""

EXAMPLES = r"""
- name: Save the state before the install
  install_record:
    state: written
    record: /var/lib/muster/install.json
    distribution: rke2
    cluster: harbour
    data_directory: /var/lib/rancher/rke2
    paths: [/var/lib/kubelet]
"""

RETURN = r"""
owned: {type: bool, returned: always, description: Whether these playbooks installed the distribution on this host.}
data_directories: {type: list, returned: always, description: Real paths of the data directories.}
programs: {type: list, returned: always, description: Paths in the data directories that may contain executables.}
paths: {type: list, returned: always, description: Paths that the install wrote to.}
keep: {type: list, returned: always, description: Paths that existed before the install and must be kept.}
stay: {type: list, returned: always, description: Directories that existed before the install. New files in them belong to the install.}
empty: {type: list, returned: always, description: Directories that did not exist before the install. They are removed if empty.}
mounts: {type: list, returned: always, description: Mount points in these paths that existed before the install.}
"""

import json
import os
import re

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.muster_records import mount_points, read_record, write_record

# Everything that RKE2 and K3s create in their data directory. Any other entry belongs to other software.
ENTRIES = ['agent', 'bin', 'data', 'server', 'storage']
# In `data` they create a directory for each release, and links to them.
RELEASE = re.compile(r'^(v\d+\.\d+.*|[0-9a-f]{64}.*|current|previous|cni|\.lock)$')
# Other container engines use these too.
SHARED = ['/etc/cni/net.d', '/opt/cni/bin', '/var/lib/cni']
INSTALLED = ['/etc/rancher/%s/config.yaml', '/usr/local/bin/%s', '/usr/bin/%s', '/opt/rke2/bin/%s', '/opt/bin/%s']
IMAGES = os.path.join('agent', 'images')
OURS = '# Written by Muster.'
# Has the names of the cluster and the site that adopted the node.
ADOPTED_OWNER = '/var/lib/muster/adopted/owner.json'
# The same as in src/shared/rules/site/data-dir.ts, applied to the target of a symlink.
SYSTEM = re.compile(
    r'^/[^/]*$'
    r'|^/(boot|dev|etc|proc|run|sys|tmp|var/run|var/tmp|var/lib/(dpkg|kubelet|muster|rpm|systemd))(/|$)'
    r'|^/var/(cache|lib|local|lock|log|mail|opt|spool)$'
    r'|^/usr/(bin|include|lib|lib32|lib64|libexec|local|sbin|share|src)$'
    r'|^/usr/local/(bin|lib|sbin|share)$'
)


def file_of_others(directory):
    """Returns a foreign file that prevents using the directory as the data directory, or None."""
    for parent, directories, files in os.walk(directory):
        links = [name for name in directories if os.path.islink(os.path.join(parent, name))]
        if files + links:
            return os.path.join(parent, sorted(files + links)[0])
        images = os.path.join(directory, IMAGES)
        directories[:] = [name for name in directories if name != 'lost+found' and os.path.join(parent, name) != images]
    return None


def open_to_others(path):
    """Returns a path at, above or below the data directory that a non-root user can change, or None. Preflight checks the parents."""
    real = os.path.realpath(path)
    inside = [os.path.join(parent, name) for parent, directories, files in os.walk(real) for name in directories + files]
    for each in filter(os.path.exists, with_parents(path) + with_parents(real) + inside):
        found = os.stat(each)
        if found.st_uid != 0 or found.st_mode & 0o002 or found.st_mode & 0o020 and found.st_gid != 0:
            return each
    return None


def with_parents(path):
    return [] if path == os.path.dirname(path) else [path] + with_parents(os.path.dirname(path))


def below(directory):
    return [os.path.join(directory, name) for name in sorted(os.listdir(directory))] if os.path.isdir(directory) else []


def missing(path):
    """Returns the path and its missing parent directories, or an empty list if the path exists."""
    return [] if os.path.lexists(path) else [path] + missing(os.path.dirname(path))


def check_data_directory(module, path):
    real = os.path.realpath(path)
    shown = path if path == real else '%s (a link to %s)' % (path, real)
    if SYSTEM.search(real):
        module.fail_json(msg='%s cannot be the data directory: it is a system directory. Choose another directory.' % shown)
    if os.path.lexists(real) and not os.path.isdir(real):
        module.fail_json(msg='%s cannot be the data directory: it is a file. Choose a directory.' % shown)
    other = file_of_others(real)
    if other is not None:
        message = '%s cannot be the data directory: it contains other files, such as %s. Move them, or choose another directory.'
        module.fail_json(msg=message % (shown, other))
    # A user with write access can add manifests and replace programs that run as root.
    writable = open_to_others(os.path.abspath(path))
    if writable is not None:
        module.fail_json(msg='%s cannot be the data directory: other users can change %s. Give write access to root only.' % (shown, writable))


def check_cluster(module, record):
    """A copied site file may still have the addresses of the cluster that it was copied from."""
    desired, found = [(each.get('cluster', ''), each.get('distribution', '')) for each in (module.params, record)]
    if any(one and other and one != other for one, other in zip(desired, found)):
        message = 'This host belongs to cluster %s (%s), not to %s (%s). Nothing was changed. Check the address of the host in the site file.'
        module.fail_json(msg=message % (found + desired))
    if module.params['site'] and record.get('site') not in (None, '', module.params['site']):
        message = 'This host belongs to site %s, not to %s. Nothing was changed. Check site.name and the address of the host in the site file.'
        module.fail_json(msg=message % (record['site'], module.params['site']))


def with_places(record, places, is_data):
    """Returns a copy of the record with the current state of the paths that the install will write to."""
    added = dict((name, list(value) if isinstance(value, list) else value) for name, value in record.items())
    for place in places:
        real = os.path.realpath(place)
        added['data' if is_data else 'paths'].append(real)
        added['keep'] += below(os.path.join(real, IMAGES) if is_data else real)
        added['keep'] += [real] if os.path.isfile(real) else []
        added['stay'] += [real] if os.path.isdir(real) else []
        added['made'] += [each for each in missing(real) if each not in added['made']]
        added['mounts'] += [point for point in mount_points() if (point + '/').startswith(real + '/')]
    return added


def earlier_install(module, distribution, paths):
    """Builds a record for an adopted node, or an install that predates install records, from the config.yaml that Muster wrote."""
    try:
        with open('/etc/rancher/%s/config.yaml' % distribution) as handle:
            text = handle.read()
    except (IOError, OSError):
        return None
    directory = re.search(r'^data-dir: (".*")$', text, re.M)
    if not text.startswith(OURS) or directory is None:
        return None
    data = os.path.realpath(json.loads(directory.group(1)))
    # Any foreign file shows that the directory is shared: then `server` or `storage` may be foreign too.
    others = [path for path in below(data) if os.path.basename(path) not in ENTRIES + ['lost+found']]
    others += [path for path in below(os.path.join(data, 'data')) if not RELEASE.match(os.path.basename(path))]
    if SYSTEM.search(data) or others and data != '/var/lib/rancher/' + distribution:
        message = 'This host has no install record, and %s may belong to other software. Move it elsewhere, or uninstall this node manually.'
        module.fail_json(msg=message % (others + [data])[0])
    real = [os.path.realpath(path) for path in paths if path not in SHARED]
    mounts = [point for point in mount_points() if point in real + [data]]
    owner = read_record(module, ADOPTED_OWNER) or {}
    return dict(NOTHING, data=[data], paths=real, made=[data, '/var/lib/rancher', '/etc/rancher'], mounts=mounts, **owner)


NOTHING = {'version': 1, 'data': [], 'paths': [], 'keep': [], 'stay': [], 'made': [], 'mounts': []}


def is_stale(record, distribution):
    """The distribution's own uninstall script leaves the record behind. Files that appeared since are not part of any install."""
    signs = [path % name for path in INSTALLED for name in (distribution, record.get('distribution', distribution))]
    signs += [os.path.join(path, entry) for path in record['data'] for entry in ('agent', 'server/tls')]
    return not any(os.path.lexists(path) for path in signs)


def result_of(record):
    known = record or NOTHING
    programs = [os.path.join(path, name) for path in known['data'] for name in ENTRIES]
    return {
        'owned': record is not None,
        'data_directories': known['data'],
        'programs': programs,
        'paths': programs + known['paths'],
        'keep': known['keep'],
        'stay': known['stay'] + known['mounts'],
        'empty': known['made'],
        'mounts': known['mounts'],
    }


def main():
    module = AnsibleModule(
        argument_spec={
            'state': {'type': 'str', 'choices': ['written', 'read'], 'default': 'read'},
            'record': {'type': 'path', 'required': True},
            'distribution': {'type': 'str', 'choices': ['rke2', 'k3s'], 'required': True},
            'cluster': {'type': 'str', 'default': ''},
            'site': {'type': 'str', 'default': ''},
            'data_directory': {'type': 'path', 'required': True},
            'paths': {'type': 'list', 'elements': 'path', 'default': []},
        },
        supports_check_mode=True,
    )
    path, paths, directory = module.params['record'], module.params['paths'], module.params['data_directory']
    saved = read_record(module, path)
    record = saved or earlier_install(module, module.params['distribution'], paths)
    if saved and is_stale(saved, module.params['distribution']):
        record = dict(NOTHING, made=saved['made']) if module.params['state'] == 'read' else None
    check_cluster(module, record or {})
    if module.params['state'] == 'read':
        module.exit_json(changed=False, **result_of(record))
    record = dict(record or with_places(NOTHING, paths, False), distribution=module.params['distribution'])
    for name in ('cluster', 'site'):
        record[name] = module.params[name] or record.get(name, '')
    if os.path.realpath(directory) not in record['data']:
        check_data_directory(module, directory)
        record = with_places(record, [directory], True)
    changed = record != saved
    if changed and not module.check_mode:
        write_record(path, record)
    after = 'save the list of existing files to %s\n' % path if changed else ''
    module.exit_json(changed=changed, diff={'before': '', 'after': after}, **result_of(record))


if __name__ == '__main__':
    main()
