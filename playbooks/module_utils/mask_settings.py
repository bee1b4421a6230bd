# -*- coding: utf-8 -*-
"""Hides secrets in settings before they are shown. Somebody else may have written them, in any style that YAML allows."""
from __future__ import absolute_import, division, print_function

__metaclass__ = type

import re

HIDDEN = '(hidden)'

# The same as in src/shared/rules/text/mask-settings.ts; one test covers both.
SECRET_NAME = (
    r'(?<![\w.-])(?=[\w.-]*(?:token|passw|passphrase|pwd|psk|secret|credential|auth|bearer|datastore|(?:access|private|api)[-_]?key'
    r'|(?:pass|seed|key|key[-_]?data)(?![\w.-])))[\w.-]+'
)
NAMED = re.compile('^t$|' + SECRET_NAME, re.I)
FLAG = re.compile('--?' + SECRET_NAME.replace(r'(?<![\w.-])', '') + '$', re.I)
ASSIGNED = re.compile('(' + SECRET_NAME + r'''["']?[\s=:]+)(?![\s=:]|(?:true|false)\b).+''', re.I)
ACCOUNT = re.compile(r'://\S*@')
BARE_ACCOUNT = re.compile(r'''(?<![^\s="'])[\w.-]+:[^\s/="']+@(?!sha256:)''')


def mask_text(text):
    """Hides `name=value`, `--name value` and the account in a URL; what follows a secret in the same line is hidden too."""
    return ASSIGNED.sub(r'\1' + HIDDEN, BARE_ACCOUNT.sub(HIDDEN + '@', ACCOUNT.sub('://%s@' % HIDDEN, text)))


def mask_settings(value):
    """A copy of parsed YAML in which each secret is hidden, whatever its depth."""
    if isinstance(value, dict):
        # A list of variables has entries such as `{name: PASSWORD, value: …}`.
        names = dict((key, '%s %s' % (key, value.get('name')) if key == 'value' else str(key)) for key in value)
        return dict((mask_text(str(key)), hide(item) if NAMED.search(names[key]) else mask_settings(item)) for key, item in value.items())
    if isinstance(value, list):
        flags = [False] + [isinstance(item, str) and FLAG.match(item) for item in value]
        return [hide(item) if flag else mask_settings(item) for flag, item in zip(flags, value)]
    if isinstance(value, str):
        # More than one line is a file of its own: a certificate with its key, a kubeconfig.
        return HIDDEN if '\n' in value.strip() else mask_text(value)
    return value if is_plain(value) or isinstance(value, (int, float)) else HIDDEN


def hide(value):
    return value if is_plain(value) else HIDDEN


def is_plain(value):
    """A switch is no secret."""
    return value is None or isinstance(value, bool)
