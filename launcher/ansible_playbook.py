# SPDX-License-Identifier: GPL-3.0-or-later
#
# This file imports Ansible and is therefore licensed under the GNU General Public License, version 3 or (at your option) any
# later version, unlike the rest of Muster. See https://www.gnu.org/licenses/gpl-3.0.html.
"""The ansible-playbook command of this package. PYTHONPATH is not used, because modules and install scripts would inherit it."""
import gc
import os
import runpy
import sys

LIBRARIES = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), 'lib')
# Up to ansible-core 2.12, one script serves all commands and chooses by its own name.
STUB = os.path.join(LIBRARIES, 'ansible', 'cli', 'scripts', 'ansible_cli_stub.py')


def skip_dependency_search():
    """Ansible parses about fifty files to find the libraries of each module. Here a module imports them from the package instead."""
    from ansible.executor.module_common import ModuleDepFinder
    ModuleDepFinder.visit = lambda self, node: None


if __name__ == '__main__':
    # The process ends within seconds, and each collection in a forked worker would copy all its memory.
    gc.disable()
    sys.path.insert(0, LIBRARIES)
    skip_dependency_search()
    sys.argv[0] = 'ansible-playbook'
    runpy.run_module('ansible.cli.scripts.ansible_cli_stub' if os.path.exists(STUB) else 'ansible.cli.playbook', run_name='__main__')
