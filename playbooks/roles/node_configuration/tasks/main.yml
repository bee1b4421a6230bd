---
- name: Write the configuration
  private_file:
    path: "/etc/rancher/{{ cluster_distribution }}/config.yaml"
    values: "{{ {'data-dir': cluster_data_dir} | combine(node_configuration_layers) }}"
    secrets:
      token: "{{ cluster_agent_token if cluster_node_role == 'agent' and cluster_agent_token else cluster_token }}"
      agent-token: "{{ cluster_agent_token if cluster_node_role == 'server' and cluster_agent_token else none }}"
  notify: Restart the running service

# Paths are only added. Muster deletes a listed file, and its line, when the site file no longer has it.
- name: List the files from the site file
  ansible.builtin.lineinfile:
    path: "/etc/rancher/{{ cluster_distribution }}/muster-files"
    line: "{{ item }}"
    create: true
    mode: '0644'
  loop: "{{ node_files | map(attribute='path') | list }}"

- name: Write the files from the site file
  private_file:
    path: "{{ item.path }}"
    # Without the filter, Ansible would parse a file that contains JSON.
    content: "{{ item.content | string }}"
    mode: '0644'
  loop: "{{ node_files | selectattr('content', 'defined') | list }}"
  loop_control:
    label: "{{ item.path }}"
  notify: Restart the running service

- name: Write the files that contain secrets
  private_file:
    path: "{{ item.path }}"
    content: "{{ node_secret_files[item.path] | string }}"
  loop: "{{ node_files | rejectattr('content', 'defined') | list }}"
  no_log: true
  notify: Restart the running service

# If the site file no longer lists registries, Muster's file is removed. A file from another source stays.
- name: Update the registry settings
  private_file:
    state: "{{ 'present' if cluster_registries | length > 0 else 'absent' }}"
    path: "/etc/rancher/{{ cluster_distribution }}/registries.yaml"
    values: "{{ cluster_registries }}"
  when: cluster_registries | length > 0 or distribution_files_state.registries
  # The whole file can hold passwords.
  no_log: true
  notify: Restart the running service
