---
host_restoration_directory: /var/lib/muster
host_restoration_names: []
host_restoration_keeps_packages: false
host_restoration_network_file: /etc/NetworkManager/conf.d/90-muster.conf
host_restoration_files:
  - /etc/modules-load.d/90-muster.conf
  - /etc/sysctl.d/90-muster.conf
  - "{{ host_restoration_network_file }}"
