---
# cluster_node_role comes from the play: server or agent.
cluster_units:
  rke2: {server: rke2-server, agent: rke2-agent}
  k3s: {server: k3s, agent: k3s-agent}
cluster_unit: "{{ cluster_units[cluster_distribution][cluster_node_role] }}"
# Port of the supervisor, which joining nodes contact first (RKE2 and K3s docs, requirements).
cluster_supervisor_ports: {rke2: 9345, k3s: 6443}
cluster_supervisor_host: "{{ '[' ~ cluster_registration_address ~ ']' if ':' in cluster_registration_address else cluster_registration_address }}"
cluster_join_config:
  server: "https://{{ cluster_supervisor_host }}:{{ cluster_supervisor_ports[cluster_distribution] }}"
# Without it K3s keeps its state in SQLite, and no second server can join (K3s docs, high availability with embedded etcd).
cluster_bootstrap_configs:
  rke2: {}
  k3s: {cluster-init: true}
# Lists the files on this host that belong to the install; see library/install_record.py.
cluster_install_record: /var/lib/muster/install.json
# Where the distribution, the pod network and the kubelet write, besides the data directory (RKE2 and K3s uninstall scripts).
cluster_install_paths:
  # The password belongs to the removed node. A new node with the same name would be refused.
  - /etc/rancher/node
  - /etc/cni/net.d
  - /etc/fapolicyd/rules.d/80-rke2.rules
  - /opt/cni/bin
  - /run/flannel
  - /run/k3s
  - /var/lib/calico
  - /var/lib/cni
  - /var/lib/kubelet
  - /var/log/calico
  - /var/log/containers
  - /var/log/pods
  # Deleted last: while the configuration exists, an interrupted removal can be resumed.
  - "/etc/rancher/{{ cluster_distribution }}"
