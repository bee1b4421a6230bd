---
argument_specs:
  main:
    short_description: Uninstall RKE2 or K3s, also after an incomplete install
    options:
      cluster_distribution: {type: str, required: true, choices: [rke2, k3s], description: Distribution.}
