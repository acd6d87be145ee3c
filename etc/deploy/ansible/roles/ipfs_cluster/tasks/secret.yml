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

- name: Read the existing configuration
  ansible.builtin.slurp:
    src: "{{ ipfs_home }}/.ipfs-cluster/service.json"
  register: __ipfs_cluster_existing
  when: __ipfs_cluster_file.stat.exists
  no_log: true

- name: Generate one secret for all hosts # noqa: run-once[task]
  ansible.builtin.set_fact:
    __ipfs_cluster_new_secret: "{{ lookup('ansible.builtin.password', '/dev/null length=64 chars=digits,abcdef') }}"
  run_once: true
  no_log: true

- name: Choose the secret of this peer
  ansible.builtin.set_fact:
    __ipfs_cluster_secret: "{{ ipfs_cluster_secret or (__ipfs_cluster_new_secret if __ipfs_cluster_is_new else __ipfs_cluster_present) }}"
  vars:
    __ipfs_cluster_all: "{{ __ipfs_cluster_hosts | map(attribute='__ipfs_cluster_existing.content', default='') | list }}"
    __ipfs_cluster_present: "{{ __ipfs_cluster_existing.content | default('') | ipfs_cluster_shared_secret(__ipfs_cluster_all) }}"
  no_log: true

- name: Refuse a peer without a secret
  ansible.builtin.assert:
    that: __ipfs_cluster_secret != "" or ipfs_cluster_settings.cluster.secret is defined
    fail_msg: >-
      {{ 'This peer has no secret, so anybody who reaches it can join. Stop all peers, set ipfs_cluster_secret to the output of
      "openssl rand -hex 32", and run again. To go on without one, set ipfs_cluster_settings to {cluster: {secret: ""}}.'
      if __ipfs_cluster_file.stat.exists else
      'This host joins a cluster, but the peers of this run have no common secret. Run on all hosts, or set ipfs_cluster_secret.' }}
    quiet: true
