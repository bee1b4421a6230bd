---
- name: Install the initial server
  hosts: initial_server
  become: true
  gather_facts: false
  vars:
    cluster_node_role: server
  any_errors_fatal: true
  pre_tasks:
    - name: Require exactly one initial server
      ansible.builtin.assert:
        that: groups['initial_server'] | length == 1
        fail_msg: "The group initial_server has {{ groups['initial_server'] | length }} hosts. Put exactly one server in it."
        quiet: true
  roles:
    - cluster
    - distribution_files
    - role: server
      server_joins: false
  tasks:
    - name: Verify the nodes
      ansible.builtin.include_role:
        name: cluster_verification
      when: wait_for_ready | bool
