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

# systemd returns when the peer is ready again. If it fails, the other peers keep running as they are.
- name: Restart the peer of {{ __ipfs_cluster_turn }}
  ansible.builtin.systemd:
    name: ipfs-cluster
    state: restarted
    daemon_reload: true
  timeout: 600
  any_errors_fatal: true
  when: inventory_hostname == __ipfs_cluster_turn

- name: Record the restart
  ansible.builtin.file:
    path: /run/ipfs-cluster.restart
    state: absent
  when: inventory_hostname == __ipfs_cluster_turn
