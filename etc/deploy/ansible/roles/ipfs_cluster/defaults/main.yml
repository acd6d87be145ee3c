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

# Names and defaults are those of the role for IPFS Cluster, as far as that has them.

# The folder or web site with what ./pinion package made; file:// and a path for one on the hosts themselves.
dist_url: "" # noqa: var-naming[no-role-prefix]
ipfs_cluster_version: 0.5.0
ipfs_cluster_arch: amd64

# Home of the user ipfs; the peer's folder is .ipfs-cluster in it.
ipfs_home: /home/ipfs # noqa: var-naming[no-role-prefix]
ipfs_cluster_fd_max: 65536
# Folders that the peer may write to besides its home and its configured disks: those for backups, and for a later "disks add".
ipfs_cluster_writable_paths: []

# The same on all hosts: 64 hexadecimal digits, from openssl rand -hex 32.
# If it is empty, a new cluster gets a generated one, a peer keeps its own, and a new host gets that of the others.
ipfs_cluster_secret: ""
# ipfs_cluster_admin_token is the first administrator's token, in the same form. A new cluster gets a generated one.
# crdt or raft.
ipfs_cluster_consensus: raft
# kubo: the IPFS node beside the peer; embedded: one inside.
# For a new cluster, choose embedded and set ipfs_cluster_private to true, as "init --private" does.
ipfs_cluster_ipfs: kubo

# Any other key of service.json, in its form. ipfs_cluster_<component>_<key> does the same for one key.
ipfs_cluster_settings: {}

# For remove.yml with --limit: drains the peers and ends their membership first.
ipfs_cluster_leave: false
ipfs_cluster_remove_data: false
