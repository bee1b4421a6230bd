---
# For rolling back a new node: the other hosts stay prepared, and lose only its name.
- name: Restore the node names in the hosts file
  hosts: k8s_cluster
  become: true
  gather_facts: false
  tasks:
    - name: Restore the node names
      ansible.builtin.import_role:
        name: host_restoration
        tasks_from: names
