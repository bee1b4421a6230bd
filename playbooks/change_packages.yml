---
# package_change holds the arguments of library/host_packages.py. The record is that of the host preparation.
- name: Install packages, or roll them back
  hosts: k8s_cluster
  become: true
  gather_facts: false
  tasks:
    - name: Change the packages
      host_packages:
        record: /var/lib/muster/packages.json
        state: "{{ package_change.state }}"
        names: "{{ package_change.names | default([]) }}"
        keep: "{{ package_change.keep | default(0) }}"
        purge_except: "{{ package_change.purgeExcept | default(omit) }}"
