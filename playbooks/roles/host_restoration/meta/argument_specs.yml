---
argument_specs:
  main:
    short_description: Restore the host's settings from before preparation
    options:
      host_restoration_directory: {type: path, description: Where host preparation wrote down what it found.}
      host_restoration_names: {type: list, elements: dict, description: Names and addresses for the hosts file; used by tasks/names.yml alone.}
      host_restoration_keeps_packages: {type: bool, description: Whether the packages that host preparation installed stay.}
      host_restoration_package_installs: {type: int, description: How many package installs to keep; used by tasks/names.yml alone.}
      host_restoration_network_file: {type: path, description: The file that keeps NetworkManager away from the pod network.}
      host_restoration_files: {type: list, elements: path, description: Files that host preparation wrote.}
