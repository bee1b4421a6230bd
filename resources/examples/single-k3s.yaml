# yaml-language-server: $schema=../schema/site-v1.schema.json
# A single-node cluster. More servers can join later.
muster: 1
site:
  name: Workshop

credentials:
  field:
    user: muster
    key:
      file: ~/.ssh/id_ed25519

hosts:
  bench:
    address: 192.168.40.10

clusters:
  workshop:
    distribution: k3s
    version: v1.36.4+k3s1
    bundle: bundles/k3s-v1.36.4
    credential: field
    servers:
      bench:
        initial: true
