---
# This runs on the initial server, because an agent has no admin kubeconfig.
- name: Wait for the nodes
  ansible.builtin.command:
    argv: "{{ cluster_verification_kubectl[cluster_distribution] + ['get', 'nodes', '--output', 'json'] }}"
  register: cluster_verification_nodes
  delegate_to: "{{ groups['initial_server'][0] }}"
  run_once: true
  changed_when: false
  check_mode: false
  until: cluster_verification_nodes | unready_nodes(cluster_verification_wanted, cluster_version) == []
  retries: "{{ ansible_check_mode | ternary(0, cluster_verification_retries) }}"
  delay: "{{ cluster_verification_delay_seconds }}"
  failed_when: false

- name: Report nodes that failed verification
  ansible.builtin.assert:
    that: cluster_verification_reasons == []
    fail_msg: "{{ cluster_verification_reasons | join('; ') }}"
    success_msg: All nodes are Ready.
  run_once: true
  when: not ansible_check_mode
  vars:
    cluster_verification_reasons: "{{ cluster_verification_nodes | unready_nodes(cluster_verification_wanted, cluster_version) }}"
