---
- name: Uninstall the distribution
  ansible.builtin.import_role:
    name: distribution_removal

# By now the host may need a package to boot, such as lvm2 for a mount. The package manager cannot know that.
- name: Restore the host's settings
  ansible.builtin.import_role:
    name: host_restoration
  vars:
    host_restoration_keeps_packages: true

- name: Remove the bundle and other Muster files
  absent_paths:
    paths: [/var/lib/muster]
    # The cluster's lock. The run releases it when it ends.
    keep: [/var/lib/muster/lease.json]
