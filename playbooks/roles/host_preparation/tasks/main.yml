---
- name: Save the list of missing directories
  missing_directories:
    record: "{{ host_preparation_directory }}/directories.json"
    paths: "{{ host_preparation_missing_directories }}"

- name: Install missing packages
  host_packages:
    record: "{{ host_preparation_directory }}/packages.json"
    names: "{{ node_packages }}"
    optional: "{{ node_optional_packages }}"
  when: node_packages | length > 0 or node_optional_packages | length > 0

- name: Disable swap
  swap_settings:
    record: "{{ host_preparation_directory }}/swap.json"
  when: node_disable_swap

- name: Load kernel modules and set kernel parameters
  kernel_settings:
    record: "{{ host_preparation_directory }}/before.json"
    modules: "{{ host_preparation_modules }}"
    parameters: "{{ host_preparation_parameters | combine(node_kernel_parameters) }}"
    watched: "{{ host_preparation_watched }}"

- name: Load kernel modules at boot
  private_file:
    path: /etc/modules-load.d/90-muster.conf
    content: "{{ host_preparation_modules | join('\n') }}\n"
    mode: '0644'

- name: Add the nodes to the hosts file
  host_names:
    kept: "{{ host_preparation_directory }}/hosts.before"
    names: "{{ cluster_hosts }}"
  when: cluster_hosts | length > 0

- name: Exclude pod network interfaces from NetworkManager
  private_file:
    path: /etc/NetworkManager/conf.d/90-muster.conf
    requires: /etc/NetworkManager
    content: |
      [keyfile]
      unmanaged-devices=interface-name:flannel*;interface-name:cali*;interface-name:tunl*;interface-name:vxlan.calico;interface-name:vxlan-v6.calico;interface-name:wireguard.cali;interface-name:wg-v6.cali;interface-name:cilium*;interface-name:lxc*
    mode: '0644'
  notify: Reload NetworkManager

- name: Apply the NetworkManager setting
  ansible.builtin.meta: flush_handlers

# This comes last, because Muster treats the file as proof that the preparation is complete. A leading minus makes systemd-sysctl
# ignore a parameter that this kernel does not have (sysctl.d(5)).
- name: Set kernel parameters at boot
  private_file:
    path: /etc/sysctl.d/90-muster.conf
    content: "{% for name, value in host_preparation_parameters | combine(node_kernel_parameters) | dictsort %}-{{ name }} = {{ value }}\n{% endfor %}"
    mode: '0644'
