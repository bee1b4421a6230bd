---
- name: Uninstall the distribution
  ansible.builtin.import_role:
    name: distribution_removal

- name: Restore the host's settings
  ansible.builtin.import_role:
    name: host_restoration

- name: Remove the bundle and other Muster files
  absent_paths:
    paths: [/var/lib/muster]
    # The cluster's lock. The run releases it when it ends.
    keep: [/var/lib/muster/lease.json]
