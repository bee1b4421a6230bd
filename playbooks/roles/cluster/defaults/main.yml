---
cluster_name: ""
cluster_site: ""
cluster_data_dir: "/var/lib/rancher/{{ cluster_distribution }}"
cluster_agent_token: ""
cluster_config: {}
cluster_server_config: {}
cluster_registries: {}
cluster_hosts: []
node_config: {}
node_files: []
node_packages: []
node_optional_packages: []
node_kernel_parameters: {}
node_disable_swap: false
bundle_dir: /var/lib/muster/bundle
wait_for_ready: true
