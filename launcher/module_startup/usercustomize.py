"""Loaded by the Python process of each Ansible module, through PYTHONPATH.

Ansible would zip module_utils into every task, and Python compiles zipped files at every import. They are imported from this package
instead, where their bytecode is cached.
"""
import gc
import os
import sys
import tempfile
from importlib.machinery import PathFinder

PACKAGE = os.path.join(os.path.dirname(__file__), '..', '..')
ROOTS = [os.path.join(PACKAGE, 'lib', 'ansible'), os.path.join(PACKAGE, 'playbooks')]


class PackagedModuleUtils:
    @staticmethod
    def find_spec(name, path=None, target=None):
        if not name.startswith('ansible.module_utils.'):
            return None
        return PathFinder.find_spec(name, [os.path.join(root, *name.split('.')[1:-1]) for root in ROOTS])


gc.disable()
sys.meta_path.insert(0, PackagedModuleUtils)
# A killed task then leaves nothing in /tmp. TMPDIR would also send the large files of install scripts to /run.
tempfile.tempdir = os.environ.get('ANSIBLE_REMOTE_TEMP')
# Programs that the module starts must not inherit it.
os.environ.pop('PYTHONPATH', None)
