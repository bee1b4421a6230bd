---
- name: Restore the previous node names in the hosts file
  host_names:
    kept: "{{ host_restoration_directory }}/hosts.before"
    names: "{{ host_restoration_names }}"

- name: Remove the packages of the last preparation
  host_packages:
    state: restored
    record: "{{ host_restoration_directory }}/packages.json"
    keep: "{{ host_restoration_package_installs }}"
  when: host_restoration_package_installs is defined
