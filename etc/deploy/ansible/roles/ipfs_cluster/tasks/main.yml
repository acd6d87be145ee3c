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

- name: Look whether a peer runs
  ansible.builtin.systemd:
    name: ipfs-cluster
    daemon_reload: true
  register: __ipfs_cluster_state
  tags:
    - config

- name: Install the programs
  ansible.builtin.import_tasks: install.yml

- name: Configure the peer
  ansible.builtin.import_tasks: configure.yml
  tags:
    - config

# After the removal of a peer, the secret admits no others. An inventory that lists the trusted peers decides by itself.
- name: Admit a new peer to an existing cluster
  ansible.builtin.include_tasks: admit.yml
  when:
    - not ansible_check_mode
    - not __ipfs_cluster_file.stat.exists
    - not __ipfs_cluster_is_new
    - not __ipfs_cluster_files.service.cluster.follower_mode | default(false)
    - __ipfs_cluster_files.service.consensus[ipfs_cluster_consensus].admit_by_secret | default(false)

- name: Record which peers need a restart
  ansible.builtin.meta: flush_handlers
  tags:
    - config

- name: Stop the peers that cannot run beside this version
  ansible.builtin.import_tasks: stop_old.yml

# Together: peers that need each other to begin get ready only then.
- name: Start the peer
  ansible.builtin.systemd:
    name: ipfs-cluster
    state: started
    enabled: true
    daemon_reload: true
    no_block: true

- name: Restart peers that ran before, one after the other
  tags:
    - config
  block:
    - name: Look whether a restart is due
      ansible.builtin.stat:
        path: /run/ipfs-cluster.restart
      register: __ipfs_cluster_restart

    - name: Take turns
      ansible.builtin.include_tasks: restart.yml
      loop: "{{ ansible_play_batch }}"
      loop_control:
        loop_var: __ipfs_cluster_turn
      when: hostvars[__ipfs_cluster_turn].__ipfs_cluster_restart.stat.exists

- name: Wait until the peer is ready
  ansible.builtin.systemd:
    name: ipfs-cluster
    daemon_reload: true
  register: __ipfs_cluster_ready
  until: __ipfs_cluster_ready.status.ActiveState == "active"
  retries: 60
  delay: 2
  when: not ansible_check_mode
