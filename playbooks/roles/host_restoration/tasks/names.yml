---
- name: Restore the previous node names in the hosts file
  host_names:
    kept: "{{ host_restoration_directory }}/hosts.before"
    names: "{{ host_restoration_names }}"
