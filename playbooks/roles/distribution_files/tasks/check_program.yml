---
- name: Read the installed version
  distribution_state:
    distribution: "{{ cluster_distribution }}"
  register: distribution_files_installed

- name: Compare the version
  ansible.builtin.assert:
    that: distribution_files_installed.version == cluster_version
    fail_msg: >-
      {{ distribution_files_installed.binary | default('The binary', true) }} reports
      {{ distribution_files_installed.version | default('no version', true) }} after the install; expected {{ cluster_version }}.
      Check that the bundle contains the desired version.
    quiet: true
