---
# A directory without the image archives: the install script would copy them a second time.
- name: Prepare the files for the install script
  bundle_files:
    source: "{{ bundle_dir }}"
    destination: "{{ bundle_dir }}/install"
    names:
      - "rke2.linux-{{ distribution_files_state.architecture }}.tar.gz"
      - "sha256sum-{{ distribution_files_state.architecture }}.txt"
      - install.sh
    prune: ["*"]

- name: Run the install script
  ansible.builtin.command:
    cmd: "sh {{ bundle_dir }}/install/install.sh"
  environment:
    INSTALL_RKE2_ARTIFACT_PATH: "{{ bundle_dir }}/install"
    INSTALL_RKE2_METHOD: tar
    INSTALL_RKE2_TYPE: "{{ cluster_node_role }}"
  when: not ansible_check_mode
  changed_when: true

# Check mode skips commands.
- name: Run the install script
  ansible.builtin.debug:
    msg: The install script would run.
  when: ansible_check_mode
  changed_when: true

- name: Check the installed binary
  ansible.builtin.include_tasks: check_program.yml
  when: not ansible_check_mode
