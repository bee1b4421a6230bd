---
# The distributions' uninstall scripts are not used: they delete whole directories by name, including other files and mounts.
- name: Stop and disable the units
  ansible.builtin.systemd:
    name: "{{ item }}"
    state: stopped
    enabled: false
  loop: "{{ distribution_removal_found.units.keys() | list }}"

# This comes before the script below, which could delete through a mount that it failed to unmount.
- name: Stop remaining processes and unmount their volumes
  freed_paths:
    programs: "{{ distribution_removal_install.programs + ['/usr/local/bin/' ~ cluster_distribution, '/opt/rke2/bin/' ~ cluster_distribution] }}"
    mounts: "{{ distribution_removal_install.paths }}"
    keep: "{{ distribution_removal_install.mounts }}"
  register: distribution_removal_freed

# K3s's script also deletes all of /var/lib/cni, where other container engines keep their addresses.
- name: Remove network interfaces and firewall rules
  ansible.builtin.shell:
    cmd: sh -c "$(sed '/^ *rm -rf .*\/var\/lib\/cni/d' {{ distribution_removal_found.killall }})"
  environment:
    RKE2_DATA_DIR: "{{ distribution_removal_install.data_directories | first | default(cluster_data_dir) }}"
    K3S_DATA_DIR: "{{ distribution_removal_install.data_directories | first | default(cluster_data_dir) }}"
  when: distribution_removal_found.killall != '' and not ansible_check_mode
  changed_when: true

# Check mode skips commands.
- name: Remove network interfaces and firewall rules
  ansible.builtin.debug:
    msg: The killall script would run.
  when: distribution_removal_found.killall != '' and ansible_check_mode
  changed_when: true

- name: Reset failed units
  ansible.builtin.command: # noqa: command-instead-of-module
    argv: "{{ ['systemctl', 'reset-failed'] + distribution_removal_found.units.keys() | list }}"
  when: distribution_removal_found.units | length > 0
  changed_when: false
  register: distribution_removal_reset
  # systemd has already unloaded a stopped unit that did not fail.
  failed_when: distribution_removal_reset.stderr_lines | default([]) | reject('search', 'not loaded') | list | length > 0 and distribution_removal_reset.rc != 0

- name: Delete the installed files
  absent_paths:
    paths: "{{ distribution_removal_found.files + distribution_removal_install.paths }}"
    empty: "{{ distribution_removal_install.empty }}"
    keep: "{{ distribution_removal_install.keep }}"
    stay: "{{ distribution_removal_install.stay }}"
    unmounted: "{{ distribution_removal_freed.unmounted }}"
  register: distribution_removal_removed

- name: Reload systemd
  ansible.builtin.systemd:
    daemon_reload: true
  when: distribution_removal_removed is changed

# This comes last: without the record, nothing on this host counts as Muster's.
- name: Delete the install record
  absent_paths:
    paths: ["{{ cluster_install_record }}"]
