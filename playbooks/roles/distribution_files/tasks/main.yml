---
- name: Detect the installed distribution
  distribution_state:
    distribution: "{{ cluster_distribution }}"
  register: distribution_files_state

# A replaced binary would start at the next restart or reboot, and upgrade one node unintentionally.
- name: Refuse to replace the binary of a started node
  ansible.builtin.assert:
    that: distribution_files_state.version in ['', cluster_version] or not distribution_files_state.started
    fail_msg: >-
      {{ distribution_files_state.binary }} has version {{ distribution_files_state.version }} and has been started, but cluster_version is
      {{ cluster_version }}. These playbooks do not upgrade. Set cluster_version to the installed version, or uninstall the node first.
    quiet: true

# This comes before any write: existing files are not Muster's, and an uninstall keeps them.
- name: Save the state before the install
  install_record:
    state: written
    record: "{{ cluster_install_record }}"
    distribution: "{{ cluster_distribution }}"
    cluster: "{{ cluster_name }}"
    site: "{{ cluster_site }}"
    data_directory: "{{ cluster_data_dir }}"
    paths: "{{ cluster_install_paths }}"
  register: distribution_files_install

- name: Find the image archives
  ansible.builtin.find:
    paths: "{{ bundle_dir }}"
    patterns: ["{{ cluster_distribution }}-*images*{{ distribution_files_state.architecture | replace('armhf', 'arm') }}.t[abgz]*"]
  register: distribution_files_archives
  when: bundle_images is not defined

# Before the service starts, because images are imported at its start (RKE2 docs, air-gap install).
# The patterns match .tar.*, .tbz, .tgz and .tzst, but not the .txt lists.
- name: Copy the image archives
  bundle_files:
    source: "{{ bundle_dir }}"
    destination: "{{ cluster_data_dir }}/agent/images"
    names: "{{ distribution_files_images }}"
    prune: ["{{ cluster_distribution }}-images*.t[abgz]*", "{{ cluster_distribution }}-airgap-images*.t[abgz]*"]
    keep: "{{ distribution_files_install.keep }}"
  vars:
    distribution_files_images: >-
      {{ bundle_images if bundle_images is defined else distribution_files_archives.files | map(attribute='path') | map('basename') | list }}
  when: distribution_files_images | length > 0

- name: Install the binary
  ansible.builtin.include_tasks: "{{ cluster_distribution }}.yml"
  when: >-
    distribution_files_state.version != cluster_version
    or cluster_unit not in distribution_files_state.units
