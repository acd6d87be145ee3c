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

# A peer before 0.5.0 enforces none of the later rules of access and retention, so it must never run beside a later one.
# The process tells its version even if an interrupted run has already changed the links.
- name: Look which version runs # noqa: command-instead-of-module
  ansible.builtin.command: >-
    sed -zn 's|^-Dpinion.home=.*/pinion-\([0-9.]*[0-9]\).*|\1|p' /proc/{{ __ipfs_cluster_state.status.MainPID | default(0) }}/cmdline
  register: __ipfs_cluster_process
  changed_when: false
  failed_when: false
  check_mode: false

- name: Stop all old peers before a new one starts
  when:
    - __ipfs_cluster_process.stdout | default("") != ""
    - __ipfs_cluster_process.stdout | regex_search("[0-9.]+") is version("0.5.0", "<")
    - __ipfs_cluster_number is version("0.5.0", ">=")
  any_errors_fatal: true
  block:
    - name: Refuse to leave an old peer running
      ansible.builtin.assert:
        that: ansible_play_hosts | length == ansible_play_hosts_all | length
        fail_msg: >-
          This upgrade stops all peers together, but {{ ansible_play_hosts_all | difference(ansible_play_hosts) | join(", ") }} failed.
          No peer was stopped. Correct that and run again, or make sure that no peer runs there and leave the host out with --limit.
        quiet: true

    - name: Stop the old peer
      ansible.builtin.systemd:
        name: ipfs-cluster
        state: stopped

    - name: Record that its start replaces the restart
      ansible.builtin.file:
        path: /run/ipfs-cluster.restart
        state: absent
