---
- name: Install joining servers
  hosts: joining_servers
  become: true
  gather_facts: false
  vars:
    cluster_node_role: server
  # Servers that join at once can lose each other as etcd members (RKE2 docs, high availability).
  serial: 1
  any_errors_fatal: true
  roles:
    - cluster
    - distribution_files
    - role: server
      server_joins: true
  tasks:
    - name: Verify the nodes
      ansible.builtin.include_role:
        name: cluster_verification
      when: wait_for_ready | bool
