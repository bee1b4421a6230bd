---
argument_specs:
  main:
    short_description: Install the RKE2 or K3s binary and images from the bundle on the node
    options:
      cluster_node_role: {type: str, required: true, choices: [server, agent], description: What the node becomes.}
