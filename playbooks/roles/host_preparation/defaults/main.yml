---
host_preparation_directory: /var/lib/muster
host_preparation_modules: [overlay, br_netfilter]
# inotify: the distributions' documentation advises these limits for nodes with many pods.
host_preparation_parameters:
  net.ipv4.ip_forward: "1"
  net.bridge.bridge-nf-call-iptables: "1"
  net.bridge.bridge-nf-call-ip6tables: "1"
  fs.inotify.max_user_instances: "8192"
  fs.inotify.max_user_watches: "524288"
# The distribution sets these when it starts (K3s system setup, kubelet, kube-proxy), so a rollback must restore them too.
host_preparation_watched:
  - net.ipv4.conf.all.accept_redirects
  - net.ipv4.conf.all.route_localnet
  - net.ipv4.conf.all.rp_filter
  - net.ipv6.conf.all.forwarding
  - net.ipv6.conf.default.forwarding
  - net.netfilter.nf_conntrack_max
  - net.netfilter.nf_conntrack_tcp_timeout_close_wait
  - net.netfilter.nf_conntrack_tcp_timeout_established
  - vm.overcommit_memory
  - vm.panic_on_oom
  - kernel.panic
  - kernel.panic_on_oops
  - kernel.keys.root_maxkeys
  - kernel.keys.root_maxbytes
# The install scripts and the distribution create these and leave them empty.
host_preparation_missing_directories:
  - /etc/NetworkManager/conf.d
  - /etc/cni
  - /etc/cni/net.d
  - /etc/modules-load.d
  - /etc/rancher
  - /etc/sysctl.d
  - /opt/cni
  - /opt/cni/bin
  - /usr/local/lib/systemd
  - /usr/local/lib/systemd/system
  - /usr/local/share/rke2
  - /usr/libexec/kubernetes
  - /usr/libexec/kubernetes/kubelet-plugins
  - /usr/libexec/kubernetes/kubelet-plugins/volume
  - /usr/libexec/kubernetes/kubelet-plugins/volume/exec
  - /var/lib/cni
  - /var/lib/kubelet
  - /var/lib/rancher
