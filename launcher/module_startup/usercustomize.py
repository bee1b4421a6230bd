"""Loaded by the Python process of each Ansible module, through PYTHONPATH.

Ansible zips module_utils into every task, and Python compiles zipped files at every import. The same files are in this package, where
their bytecode is cached.
"""
import os
import sys
import tempfile
from importlib.machinery import PathFinder

LIBRARIES = os.path.join(os.path.dirname(__file__), '..', '..', 'lib')


class PackagedModuleUtils:
    @staticmethod
    def find_spec(name, path=None, target=None):
        if not name.startswith('ansible.module_utils.'):
            return None
        return PathFinder.find_spec(name, [os.path.join(LIBRARIES, *name.split('.')[:-1])])


sys.meta_path.insert(0, PackagedModuleUtils)
# A killed task then leaves nothing in /tmp. TMPDIR would also send the large files of install scripts to /run.
tempfile.tempdir = os.environ.get('ANSIBLE_REMOTE_TEMP')
# Programs that the module starts must not inherit it.
os.environ.pop('PYTHONPATH', None)
