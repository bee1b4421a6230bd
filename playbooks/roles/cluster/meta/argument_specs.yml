---
argument_specs:
  main:
    short_description: Variables that all playbooks share, validated once
    options:
      cluster_name: {type: str, description: Name of the cluster. Hosts of another one are refused.}
      cluster_site: {type: str, description: Name of the site. Hosts of another one are refused.}
      cluster_distribution: {type: str, required: true, choices: [rke2, k3s], description: Distribution.}
      cluster_version: {type: str, required: true, description: "Version as the artifacts name it, such as v1.36.4+rke2r1."}
      cluster_data_dir: {type: path, description: Data directory on the nodes.}
      cluster_registration_address: {type: str, description: Address or name that joining nodes contact.}
      cluster_config: {type: dict, description: The distribution's own configuration keys for all nodes.}
      cluster_server_config: {type: dict, description: Further keys for servers only.}
      cluster_registries: {type: dict, description: Content of registries.yaml; no file when empty.}
      cluster_hosts:
        type: list
        elements: dict
        description: Names and addresses of all nodes, for /etc/hosts.
        options:
          name: {type: str, required: true, description: Host name.}
          address: {type: str, required: true, description: Address.}
      node_config: {type: dict, description: Configuration keys of one node.}
      node_files:
        type: list
        elements: dict
        description: Further files of one node, such as an audit policy.
        options:
          path: {type: path, required: true, description: Absolute path.}
          content: {type: str, description: Text that all users may read. Without it the text is taken from node_secret_files.}
      node_packages: {type: list, elements: str, description: Packages to install.}
      node_optional_packages: {type: list, elements: list, description: Packages to install if possible; see library/host_packages.py.}
      node_kernel_parameters: {type: dict, description: Further kernel parameters.}
      node_disable_swap: {type: bool, description: Whether to disable swap.}
      bundle_dir: {type: path, description: Where the verified artifacts lie on the nodes.}
      bundle_images: {type: list, elements: str, description: Image archives to place by file name. All in bundle_dir if it is not set.}
      wait_for_ready: {type: bool, description: Whether an install waits until its nodes are Ready.}
