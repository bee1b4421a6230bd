# SPDX-License-Identifier: GPL-3.0-or-later
#
# This file imports Ansible's own classes and is therefore licensed under the GNU General Public License, version 3 or (at your
# option) any later version, unlike the rest of Muster. See https://www.gnu.org/licenses/gpl-3.0.html.
"""Streams what a playbook does, one JSON object a line, to the file descriptor named in MUSTER_EVENTS_FD."""
DOCUMENTATION = r"""
name: muster_events
type: stdout
short_description: JSON lines for a program that follows a playbook on one host
description: Results of tasks with no_log are hidden.
"""

import json
import os

from ansible.plugins.callback import CallbackBase

MAX_TEXT = 16384
HIDDEN = 'the output is hidden, because no_log is set for this task'


def text_of(value):
    """A text short enough for one line of the stream; its end is what explains a failure."""
    text = value if isinstance(value, str) else json.dumps(value, default=str)
    return text if len(text) <= MAX_TEXT else '[...]' + text[-MAX_TEXT:]


def results_of(result):
    """The results of a loop's items, or that of the task. None of a task with no_log."""
    if result._task.no_log or result._result.get('_ansible_no_log'):
        return []
    items = result._result.get('results') if result._task.loop else None
    return [each for each in items or [result._result] if not each.get('_ansible_no_log')]


def warnings_of(result):
    """The warnings of Muster's modules, which all start with "Cannot". Ansible's own are of no use to the user."""
    found = [warning for each in results_of(result) for warning in each.get('warnings') or []]
    # Since ansible-core 2.19, a warning is an object.
    texts = [str(getattr(getattr(warning, 'event', None), 'msg', warning)) for warning in found]
    return [text_of(text) for text in texts if text.startswith('Cannot ')]


def write(event, **fields):
    os.write(int(os.environ['MUSTER_EVENTS_FD']), (json.dumps(dict(event=event, **fields)) + '\n').encode('ascii'))


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = 'stdout'
    CALLBACK_NAME = 'muster_events'

    def v2_runner_on_start(self, host, task):
        write('started', task=task.get_name())

    def v2_runner_on_ok(self, result):
        write('changed' if result._result.get('changed') else 'ok', task=result._task.get_name(), warnings=warnings_of(result))

    def v2_runner_on_skipped(self, result):
        write('skipped', task=result._task.get_name())

    def v2_runner_on_failed(self, result, ignore_errors=False):
        results = results_of(result) or [{'msg': HIDDEN}]
        failed = next((each for each in results if each.get('failed')), results[0])
        streams = [name for name in ('stdout', 'module_stdout', 'stderr', 'module_stderr') if failed.get(name)]
        write(
            'failed',
            task=result._task.get_name(),
            message=text_of(failed.get('msg') or 'no reason given'),
            rc=failed['rc'] if isinstance(failed.get('rc'), int) else None,
            output='\n'.join('%s:\n%s' % (name, text_of(failed[name])) for name in streams),
        )

    # With a local connection, this means that Ansible could not create a temporary directory.
    def v2_runner_on_unreachable(self, result):
        self.v2_runner_on_failed(result)

    def v2_on_file_diff(self, result):
        for each in results_of(result):
            if each.get('changed') and each.get('diff'):
                write('diff', diff=text_of(self._get_diff(each['diff'])))
