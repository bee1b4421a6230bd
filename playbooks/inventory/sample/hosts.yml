---
# Replace the example addresses. The cluster_token has no default: pass it with `--extra-vars @vault-file`, encrypted with
# ansible-vault.
all:
  children:
    k8s_cluster:
      children:
        servers:
          children:
            initial_server:
              hosts:
                server-1:
                  ansible_host: 192.0.2.11
                  node_config: {node-name: server-1, node-ip: 192.0.2.11}
            joining_servers:
              hosts:
                server-2:
                  ansible_host: 192.0.2.12
                  node_config: {node-name: server-2, node-ip: 192.0.2.12}
                server-3:
                  ansible_host: 192.0.2.13
                  node_config: {node-name: server-3, node-ip: 192.0.2.13}
        agents:
          hosts:
            agent-1:
              ansible_host: 192.0.2.21
              node_config:
                node-name: agent-1
                node-ip: 192.0.2.21
                node-label: [site.example/rack=a]
