---
# The host preparation and the bundle stay. restore_hosts.yml and uninstall.yml remove them.
- name: Uninstall the distribution from the nodes
  hosts: k8s_cluster
  become: true
  gather_facts: false
  roles:
    - cluster
    - distribution_removal
