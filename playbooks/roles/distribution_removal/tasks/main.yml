---
- name: Detect the installed distribution
  distribution_state:
    distribution: "{{ cluster_distribution }}"
  register: distribution_removal_found

- name: Read the install record
  install_record:
    record: "{{ cluster_install_record }}"
    distribution: "{{ cluster_distribution }}"
    cluster: "{{ cluster_name }}"
    site: "{{ cluster_site }}"
    data_directory: "{{ cluster_data_dir }}"
    paths: "{{ cluster_install_paths }}"
  register: distribution_removal_install

- name: Refuse to remove a distribution that Muster did not install
  ansible.builtin.assert:
    that: >-
      distribution_removal_install.owned
      or distribution_removal_found.binary == '' and distribution_removal_found.units | length == 0
    fail_msg: >-
      Muster did not install {{ cluster_distribution }} on this host
      ({{ distribution_removal_found.binary | default(distribution_removal_found.units | join(', '), true) }}), so nothing was removed.
      If the host's address is wrong, correct it or delete the host from the site file. Then run `muster check` and `muster down` again.
    quiet: true

- name: Remove the distribution
  ansible.builtin.include_tasks: remove.yml
  when: distribution_removal_install.owned
