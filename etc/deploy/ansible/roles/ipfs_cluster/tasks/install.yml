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

- name: Make the user
  ansible.builtin.user:
    name: ipfs
    system: true
    home: "{{ ipfs_home }}"

- name: Make the folder of this version
  ansible.builtin.file:
    path: "{{ __ipfs_cluster_folder }}"
    state: directory
    mode: "0755"

- name: Fetch the archive
  ansible.builtin.get_url:
    url: "{{ dist_url }}/{{ __ipfs_cluster_archive }}"
    dest: "{{ __ipfs_cluster_folder }}.tar.gz"
    checksum: "sha256:{{ dist_url }}/SHA256SUMS"
    mode: "0644"

- name: Unpack it
  ansible.builtin.unarchive:
    src: "{{ __ipfs_cluster_folder }}.tar.gz"
    dest: "{{ __ipfs_cluster_folder }}"
    remote_src: true
    extra_opts:
      - --strip-components=1
    creates: "{{ __ipfs_cluster_folder }}/bin"

- name: Link the programs
  ansible.builtin.file:
    src: "{{ __ipfs_cluster_folder }}/bin/{{ item }}"
    dest: "/usr/local/bin/{{ item }}"
    state: link
    force: true
  loop:
    - ipfs-cluster-service
    - ipfs-cluster-ctl
    - ipfs-cluster-follow
  notify: Restart the peer

- name: Install the service
  ansible.builtin.copy:
    src: "{{ __ipfs_cluster_folder }}/share/systemd/ipfs-cluster.service"
    dest: /etc/systemd/system/ipfs-cluster.service
    remote_src: true
    mode: "0644"
  notify: Restart the peer

- name: Make the folder of its settings
  ansible.builtin.file:
    path: /etc/systemd/system/ipfs-cluster.service.d
    state: directory
    mode: "0755"
