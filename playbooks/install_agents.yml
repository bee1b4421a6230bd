---
- name: Install agents
  hosts: agents
  become: true
  gather_facts: false
  vars:
    cluster_node_role: agent
  # One agent is the canary. The others follow if it joins.
  serial: "{{ agent_batches | default([1, 10]) }}"
  roles:
    - cluster
    - distribution_files
    - agent
  tasks:
    - name: Verify the nodes
      ansible.builtin.include_role:
        name: cluster_verification
      when: wait_for_ready | bool
