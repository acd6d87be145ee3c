# Licensed under the Apache License, Version 2.0 (the "License");
# you may not use this file except in compliance with the License.
# You may obtain a copy of the License at
#
#     http://www.apache.org/licenses/LICENSE-2.0
#
# Unless required by applicable law or agreed to in writing, software
# distributed under the License is distributed on an "AS IS" BASIS,
# WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
# See the License for the specific language governing permissions and
# limitations under the License.

- name: Look for an existing configuration
  ansible.builtin.stat:
    path: "{{ ipfs_home }}/.ipfs-cluster/service.json"
  register: __ipfs_cluster_file

- name: Switch authentication on
  ansible.builtin.import_tasks: token.yml

- name: Find the cluster's secret
  ansible.builtin.import_tasks: secret.yml

- name: Make the peer's folder
  ansible.builtin.file:
    path: "{{ ipfs_home }}/.ipfs-cluster"
    state: directory
    owner: ipfs
    group: ipfs
    mode: "0700"

# In a folder of its own, at every run: a newer version may have new keys.
- name: Ask this version for its defaults
  ansible.builtin.shell: |
    set -e
    folder=$(mktemp -d)
    trap 'rm -rf "$folder"' EXIT
    ipfs-cluster-service --config "$folder" init --consensus {{ ipfs_cluster_consensus | quote }} \
        --ipfs {{ ipfs_cluster_ipfs | quote }} >&2
    printf '{"service": %s, "identity": %s}' "$(cat "$folder/service.json")" "$(cat "$folder/identity.json")"
  environment:
    CLUSTER_SECRET: "{{ __ipfs_cluster_secret }}"
  register: __ipfs_cluster_defaults
  changed_when: false
  no_log: true

- name: Write a new identity where there is none
  ansible.builtin.copy:
    content: "{{ (__ipfs_cluster_defaults.stdout | from_json).identity | to_nice_json }}\n"
    dest: "{{ ipfs_home }}/.ipfs-cluster/identity.json"
    owner: ipfs
    group: ipfs
    mode: "0600"
    force: false
  when:
    - ipfs_cluster_private_key is not defined
    - not ansible_check_mode
  no_log: true

- name: Ask for the peer's id
  ansible.builtin.command: ipfs-cluster-service --config {{ ipfs_home | quote }}/.ipfs-cluster id
  register: __ipfs_cluster_id
  changed_when: false
  when:
    - ipfs_cluster_private_key is not defined
    - not ansible_check_mode

# Any other new peer stays closed until it has the records of a member.
- name: Let the peers of a new cluster found it
  ansible.builtin.shell:
    cmd: install -d -o ipfs -g ipfs -m 700 pinion && install -o ipfs -g ipfs -m 600 /dev/null pinion/founder
    chdir: "{{ ipfs_home }}/.ipfs-cluster"
    creates: pinion/founder
  when:
    - __ipfs_cluster_is_new
    - not ansible_check_mode

- name: Read what the last run declared
  ansible.builtin.shell: test ! -e /etc/ipfs-cluster/declared.json || cat /etc/ipfs-cluster/declared.json
  register: __ipfs_cluster_declared
  changed_when: false
  no_log: true

- name: Refuse an inventory that has not heard of a swap of the consensus
  ansible.builtin.assert:
    that: __ipfs_cluster_running == ipfs_cluster_consensus or __ipfs_cluster_last != ipfs_cluster_consensus
    fail_msg: This peer has changed its consensus to {{ __ipfs_cluster_running }}. Set ipfs_cluster_consensus to that, and run again.
    quiet: true
  vars:
    __ipfs_cluster_running: "{{ (__ipfs_cluster_existing.content | b64decode | from_json).consensus | default([ipfs_cluster_consensus], true) | first }}"
    __ipfs_cluster_last: "{{ (__ipfs_cluster_declared.stdout | default('{}', true) | from_json).consensus | default([ipfs_cluster_consensus], true) | first }}"
  when:
    - __ipfs_cluster_file.stat.exists
    - not ansible_check_mode

- name: Combine the inventory with what the peer has recorded
  ansible.builtin.set_fact:
    __ipfs_cluster_files: >-
      {{ (__ipfs_cluster_defaults.stdout | from_json).service
      | ipfs_cluster_files(__ipfs_cluster_variables | combine({'ipfs_cluster_secret': __ipfs_cluster_secret}),
      __ipfs_cluster_addresses, __ipfs_cluster_existing.content | default('') | b64decode,
      __ipfs_cluster_declared.stdout, lookup('ansible.builtin.template', 'peerstore')) }}
  when: not ansible_check_mode
  no_log: true

- name: Write the configuration
  ansible.builtin.copy:
    content: "{{ __ipfs_cluster_files.service | to_nice_json(sort_keys=false) }}\n"
    dest: "{{ ipfs_home }}/.ipfs-cluster/service.json"
    owner: ipfs
    group: ipfs
    mode: "0600"
    # What is wrong is told before anything changes. An existing peer occupies its own addresses, which is no error.
    validate: >-
      sh -ec 'folder=$(mktemp -d); trap "rm -r $folder" EXIT;
      ipfs-cluster-service --config "$folder" init >/dev/null 2>&1; cp "$0" "$folder/service.json";
      said=$(ipfs-cluster-service --config "$folder" config check) && exit; echo "$said";
      {{ __ipfs_cluster_file.stat.exists | lower }}; errors=$(echo "$said" | grep ^error:);
      ! echo "$errors" | grep -qv "address already in use"' %s
  when: not ansible_check_mode
  diff: false
  notify: Restart the peer

- name: Keep what this run declared
  ansible.builtin.copy:
    content: "{{ __ipfs_cluster_files.declared | to_nice_json }}\n"
    dest: /etc/ipfs-cluster/declared.json
    mode: "0600"
  when: not ansible_check_mode
  diff: false

- name: Tell the service where the peer is
  ansible.builtin.template:
    src: service.conf
    dest: /etc/systemd/system/ipfs-cluster.service.d/role.conf
    mode: "0644"
  when: not ansible_check_mode
  notify: Restart the peer

- name: Write the identity that the inventory gives
  ansible.builtin.copy:
    content: "{{ {'id': ipfs_cluster_peer_id | default(ipfs_cluster_id), 'private_key': ipfs_cluster_private_key} | to_nice_json }}\n"
    dest: "{{ ipfs_home }}/.ipfs-cluster/identity.json"
    owner: ipfs
    group: ipfs
    mode: "0600"
  when: ipfs_cluster_private_key is defined
  no_log: true
  notify: Restart the peer

- name: Write the addresses of the others where there are none
  ansible.builtin.template:
    src: peerstore
    dest: "{{ ipfs_home }}/.ipfs-cluster/peerstore"
    owner: ipfs
    group: ipfs
    mode: "0600"
    force: false
