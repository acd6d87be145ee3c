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

- name: Ask for the new peer's id
  ansible.builtin.command: ipfs-cluster-service --config {{ ipfs_home | quote }}/.ipfs-cluster id
  register: __ipfs_cluster_joining
  changed_when: false

# The peer's shell needs neither a token nor TLS. If the member does not respond, the secret may still admit the new peer.
- name: Have a member trust the new peer
  ansible.builtin.command: >-
    ipfs-cluster-service --config {{ hostvars[__ipfs_cluster_member].ipfs_home | default(ipfs_home) | quote }}/.ipfs-cluster
    shell cluster:peers-trust {{ __ipfs_cluster_joining.stdout | quote }}
  vars:
    __ipfs_cluster_configured: >-
      {{ __ipfs_cluster_hosts | selectattr('__ipfs_cluster_file.stat.exists', 'defined') | selectattr('__ipfs_cluster_file.stat.exists')
      | map(attribute='inventory_hostname') | list }}
    __ipfs_cluster_member: "{{ (__ipfs_cluster_configured + __ipfs_cluster_staying + [inventory_hostname]) | first }}"
  delegate_to: "{{ __ipfs_cluster_member }}"
  throttle: 1
  register: __ipfs_cluster_trusted
  changed_when: __ipfs_cluster_trusted.rc == 0
  failed_when: false
  ignore_unreachable: true
