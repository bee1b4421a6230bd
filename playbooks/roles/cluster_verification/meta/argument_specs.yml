---
argument_specs:
  main:
    short_description: Wait until the nodes are Ready and have the desired version, and servers are etcd voters
    options:
      cluster_verification_retries: {type: int, description: How often to look.}
      cluster_verification_delay_seconds: {type: int, description: Time between two looks.}
