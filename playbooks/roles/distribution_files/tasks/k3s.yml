---
# The install script verifies no checksums when it downloads nothing. The bundle was verified when it was copied.
- name: Copy the binary
  bundle_files:
    source: "{{ bundle_dir }}"
    destination: /usr/local/bin
    names: ["{{ distribution_files_k3s_names[distribution_files_state.architecture] | default('k3s') }}"]
    rename: "{{ {distribution_files_k3s_names[distribution_files_state.architecture] | default('k3s'): 'k3s'} }}"
    mode: '0755'
  vars:
    distribution_files_k3s_names: {arm64: k3s-arm64, armhf: k3s-armhf}

- name: Run the install script
  ansible.builtin.command:
    cmd: "sh {{ bundle_dir }}/install.sh"
  environment:
    INSTALL_K3S_SKIP_DOWNLOAD: 'true'
    INSTALL_K3S_SKIP_ENABLE: 'true'
    INSTALL_K3S_SKIP_START: 'true'
    INSTALL_K3S_SELINUX_WARN: 'true'
    INSTALL_K3S_EXEC: "{{ cluster_node_role }}"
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
