---
# A service that was not running has just been started with the new configuration.
- name: Restart the running service
  ansible.builtin.systemd:
    name: "{{ cluster_unit }}"
    state: restarted
    no_block: true
  when: distribution_files_state.units[cluster_unit] | default('inactive') in ['active', 'activating']
