---
# Files come first, so that a reboot in between does not apply the settings again.
- name: Remove the boot-time settings
  absent_paths:
    paths: "{{ host_restoration_files }}"
  register: host_restoration_removed

- name: Remove the NetworkManager setting
  ansible.builtin.command: # noqa: command-instead-of-module
    cmd: systemctl try-reload-or-restart NetworkManager.service
  when: host_restoration_network_file in host_restoration_removed.removed
  changed_when: true

- name: Restore the hosts file
  host_names:
    state: restored
    kept: "{{ host_restoration_directory }}/hosts.before"

- name: Restore kernel parameters and modules
  kernel_settings:
    state: restored
    record: "{{ host_restoration_directory }}/before.json"

- name: Restore swap
  swap_settings:
    state: restored
    record: "{{ host_restoration_directory }}/swap.json"

# This follows the kernel modules, because kmod may be one of the packages.
- name: Remove the new packages
  host_packages:
    state: restored
    record: "{{ host_restoration_directory }}/packages.json"
  when: not host_restoration_keeps_packages

- name: Remove new directories that are empty
  missing_directories:
    state: restored
    record: "{{ host_restoration_directory }}/directories.json"

- name: Remove the Muster directory if it is empty
  absent_paths:
    empty: ["{{ host_restoration_directory }}"]
