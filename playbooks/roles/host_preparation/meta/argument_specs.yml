---
argument_specs:
  main:
    short_description: Configure the host for Kubernetes
    options:
      host_preparation_directory: {type: path, description: Where the state before the first change is kept on the host.}
      host_preparation_modules: {type: list, elements: str, description: Kernel modules.}
      host_preparation_parameters: {type: dict, description: Kernel parameters.}
      host_preparation_watched: {type: list, elements: str, description: Kernel parameters that are only written down.}
      host_preparation_missing_directories: {type: list, elements: path, description: Directories whose absence is written down.}
