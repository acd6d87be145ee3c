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

- name: Leave the cluster
  when: ipfs_cluster_leave | bool
  block:
    - name: Require a peer that stays
      ansible.builtin.assert:
        that: __ipfs_cluster_staying | length > 0
        fail_msg: No peer would stay to take the pins. Name the hosts that leave with --limit.
        quiet: true

    - name: Ask for the peer's id
      ansible.builtin.command: ipfs-cluster-service --config {{ ipfs_home | quote }}/.ipfs-cluster id
      register: __ipfs_cluster_id
      changed_when: false

    # The peer's shell needs neither a token nor TLS.
    - name: Drain and remove the member
      ansible.builtin.command: >-
        ipfs-cluster-service --config {{ hostvars[__ipfs_cluster_staying[0]].ipfs_home | default(ipfs_home) | quote }}/.ipfs-cluster
        shell cluster:peers-rm {{ __ipfs_cluster_id.stdout | quote }}
      delegate_to: "{{ __ipfs_cluster_staying[0] | default(inventory_hostname) }}"
      throttle: 1
      changed_when: true

- name: Remove the role's copies of the cluster's secrets
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - /etc/ipfs-cluster/admin.env
    - /etc/ipfs-cluster/declared.json
  when: ipfs_cluster_leave | bool

- name: Stop the peer
  ansible.builtin.systemd:
    name: ipfs-cluster
    state: stopped
    enabled: false
  register: __ipfs_cluster_stopped
  failed_when:
    - __ipfs_cluster_stopped is failed
    - "'Could not find' not in __ipfs_cluster_stopped.msg"

- name: Remove programs and service
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - /etc/systemd/system/ipfs-cluster.service
    - /etc/systemd/system/ipfs-cluster.service.d
    - /usr/local/bin/ipfs-cluster-service
    - /usr/local/bin/ipfs-cluster-ctl
    - /usr/local/bin/ipfs-cluster-follow
    - /opt/ipfs-cluster
    - /run/ipfs-cluster.restart

- name: Forget the service
  ansible.builtin.systemd:
    daemon_reload: true

- name: Remove pins, identity and token
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - "{{ ipfs_home }}/.ipfs-cluster"
    - /etc/ipfs-cluster/admin.env
    - /etc/ipfs-cluster/declared.json
  when: ipfs_cluster_remove_data | bool
