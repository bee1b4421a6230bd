# yaml-language-server: $schema=../schema/site-v1.schema.json
# The laptop can reach only "gate", so it is the jump host for the other hosts.
muster: 1
site:
  name: Dam

credentials:
  gatekeeper:
    user: visitor
    password: ask
  field:
    user: muster
    key:
      file: ~/.ssh/dam
    passphrase:
      env: DAM_PASSPHRASE

hosts:
  gate:
    address: 172.16.0.1
    externalAddress: 203.0.113.7
    useExternalAddress: true
    port: 2222
    credential: gatekeeper
  turbine-1:
    address: 172.16.0.11
    jump: gate
  turbine-2:
    address: 172.16.0.12
    jump: gate

clusters:
  dam:
    distribution: rke2
    version: v1.36.4+rke2r1
    bundle: bundles/rke2-v1.36.4
    credential: field
    servers:
      turbine-1:
        initial: true
    agents:
      - turbine-2
