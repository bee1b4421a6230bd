---
- name: Restore hosts to their state before preparation
  hosts: k8s_cluster
  become: true
  gather_facts: false
  roles:
    - cluster
    - host_restoration
