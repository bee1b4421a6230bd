# -*- coding: utf-8 -*-
"""Masks secrets in settings before they are shown. The settings may have been written by hand, in any YAML style."""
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
    """Masks `name=value`, `--name value` and credentials in URLs. The rest of the line after a named secret is masked too."""
    return ASSIGNED.sub(r'\1' + HIDDEN, BARE_ACCOUNT.sub(HIDDEN + '@', ACCOUNT.sub('://%s@' % HIDDEN, text)))


def mask_settings(value):
    """Returns a copy of parsed YAML with secrets masked at every depth."""
    if isinstance(value, dict):
        # A list of variables has entries such as `{name: PASSWORD, value: ...}`.
        names = dict((key, '%s %s' % (key, value.get('name')) if key == 'value' else str(key)) for key in value)
        return dict((mask_text(str(key)), hide(item) if NAMED.search(names[key]) else mask_settings(item)) for key, item in value.items())
    if isinstance(value, list):
        flags = [False] + [isinstance(item, str) and FLAG.match(item) for item in value]
        return [hide(item) if flag else mask_settings(item) for flag, item in zip(flags, value)]
    if isinstance(value, str):
        # A multi-line value is an embedded file, such as a certificate with its key or a kubeconfig.
        return HIDDEN if '\n' in value.strip() else mask_text(value)
    return value if is_plain(value) or isinstance(value, (int, float)) else HIDDEN


def hide(value):
    return value if is_plain(value) else HIDDEN


def is_plain(value):
    """Booleans and null are never secrets."""
    return value is None or isinstance(value, bool)
