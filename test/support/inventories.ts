/** Every password and token in the samples contains this. */
export const SECRET = 'hunter2';

/** Inventories in the layouts of well-known projects: path → content. */
export const inventories = {
  k3sAnsible: {
    'inventory.yml': `k3s_cluster:
  children:
    server:
      hosts:
        10.0.0.[11:13]:
    agent:
      hosts:
        10.0.0.21: &small
          ansible_port: 2222
        10.0.0.22:
          <<: *small
  vars:
    ansible_user: debian
    k3s_version: v1.31.12+k3s1
    token: "${SECRET}"
    api_endpoint: "{{ hostvars[groups['server'][0]]['ansible_host'] | default(groups['server'][0]) }}"
    extra_server_args: "--service-cidr 10.99.0.0/16 --token {{ token }} --kube-apiserver-arg=x={{ token }}"
    server_config_yaml: |
      secrets-encryption: yes
      etcd-s3-secret-key: ${SECRET}
`,
  },
  rke2Ansible: {
    'hosts.yml': `rke2_cluster:
  children:
    rke2_servers:
      hosts:
        s1.example.com: { ansible_host: 10.0.0.11, ansible_user: inline }
    rke2_agents:
      hosts:
        a1.example.com:
          ansible_host: 10.0.0.21
          node_labels: [disk=ssd]
          host_rke2_config: { node-taint: ["db=only:NoSchedule"] }
`,
    'group_vars/all.yml': `rke2_install_version: v1.29.12+rke2r1
ansible_user: everyone
ansible_ssh_private_key_file: ~/.ssh/site
ansible_become_password: !vault |
  $ANSIBLE_VAULT;1.1;AES256
  6162
cluster_rke2_config: { selinux: true }
`,
    'group_vars/rke2_servers/main.yml': 'group_rke2_config: { cni: [cilium], tls-san: [api.example.com] }\n',
    'group_vars/rke2_agents.yml': 'ansible_user: agents\n',
    'host_vars/s1.example.com.yml': 'ansible_user: own\n',
  },
  kubespray: {
    'inventory.ini': `[all]
node1 ansible_host=95.54.0.12 ip=10.3.0.1 etcd_member_name=etcd1
node2 ansible_host=95.54.0.13 # ip=10.3.0.2
node3 ansible_host=95.54.0.14 ansible_password="${SECRET} a"

[bastion]
bastion ansible_host=95.54.0.1 ansible_user=gate

[kube_control_plane]
node2
node1

[etcd:children]
kube_control_plane

[kube_node]
node[2:3]

[all:vars]
ansible_user=core
`,
    'group_vars/kube_control_plane.yml': 'kube_pods_subnet: 10.233.64.0/18\nkube_network_plugin: calico\n',
  },
  technoTim: {
    'hosts.ini':
      '[master]\n192.168.30.38\n\n[node]\n192.168.30.[41:42]:2200\n\n[k3s_cluster:children]\nmaster\nnode\n',
    'group_vars/all.yml': `k3s_version: v1.30.2+k3s2
ansible_user: tim
flannel_iface: eth0
apiserver_endpoint: 192.168.30.222
k3s_token: ${SECRET}
k3s_node_ip: "{{ ansible_facts[flannel_iface]['ipv4']['address'] }}"
extra_args: >-
  --flannel-iface={{ flannel_iface }}
  --node-ip={{ k3s_node_ip }}
extra_server_args: >-
  {{ extra_args }}
  {{ '--node-taint a=b:NoSchedule' if k3s_master_taint else '' }}
  --tls-san {{ apiserver_endpoint }}
  --disable servicelb
  --disable traefik
extra_agent_args: "{{ extra_args }}"
metal_lb_mode: layer2
`,
  },
} as const;
