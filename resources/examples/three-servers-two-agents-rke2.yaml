# yaml-language-server: $schema=../schema/site-v1.schema.json
# A typical cluster: three servers, so that one can fail, and two agents for workloads.
muster: 1
site:
  name: Harbour
  notes: |
    Two racks in the pump house, power from the quay.
    The harbour office has the key to the room.

credentials:
  field:
    user: muster
    key:
      file: ~/.ssh/id_ed25519
    passphrase: ask
    sudoPassword: ask

hosts:
  server-1:
    address: 10.20.0.11
    hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIO6B9XC+MAN3mQj0xNIEyVQTu/YT8LluWqnVEXkrvkwc
  server-2:
    address: 10.20.0.12
    hostKey: SHA256:Jm8Lw4XJuaTCZcE0x7cye5DmWM59D1rY1ANd/YvGMps
  server-3:
    address: 10.20.0.13
  agent-1:
    address: 10.20.0.21
    labels:
      disk: nvme
      topology.kubernetes.io/zone: rack-1
  agent-2:
    address: 10.20.0.22
    labels:
      disk: hdd
      topology.kubernetes.io/zone: rack-2
    taints:
      - dedicated=archive:NoSchedule
    variables:
      kubelet-arg:
        - max-pods=200

clusters:
  harbour:
    distribution: rke2
    version: v1.36.4+rke2r1
    bundle: /media/usb/rke2-v1.36.4
    apiAddress: 10.20.0.10
    credential: field
    cni: cilium
    tlsSans:
      - k8s.harbour.internal
    registry:
      systemDefault: registry.harbour.internal:5000
      mirrors:
        docker.io:
          endpoints:
            - https://registry.harbour.internal:5000
          rewrite:
            ^library/(.*): mirror/$1
        "*":
          endpoints:
            - https://registry.harbour.internal:5000
      configs:
        registry.harbour.internal:5000:
          username: puller
          caFile: /etc/ssl/certs/harbour-ca.pem
    variables:
      write-kubeconfig-mode: "0600"
      disable:
        - rke2-snapshot-controller
    servers:
      server-1:
        initial: true
      server-2: {}
      server-3: {}
    agents:
      - agent-1
      - agent-2
