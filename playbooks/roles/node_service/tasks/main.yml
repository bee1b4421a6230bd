---
# This does not wait: an agent that cannot join would block systemctl forever (RKE2 docs, server and agent units).
- name: Enable and start the service
  ansible.builtin.systemd:
    name: "{{ cluster_unit }}"
    enabled: true
    state: started
    no_block: true
    daemon_reload: true
  when: not ansible_check_mode or cluster_unit in distribution_files_state.units

- name: Report the service start in check mode
  ansible.builtin.debug:
    msg: "{{ cluster_unit }} would be enabled and started."
  changed_when: true
  when: ansible_check_mode and cluster_unit not in distribution_files_state.units

# Before anything waits for the node: an agent that cannot join reads a corrected configuration only when it is restarted.
- name: Restart the service if its configuration changed
  ansible.builtin.meta: flush_handlers
