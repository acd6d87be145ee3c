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

# Kubo nodes for the peers of compose.yaml, in place of those inside:
#   docker compose -f etc/deploy/docker/compose.yaml -f etc/deploy/docker/kubo.yaml up -d
# They do without Kubo's profile "server", which blocks the private addresses at which they reach each other.
x-public: &public
  IPFS_CLUSTER_IPFS: kubo
  # Kubo joins the public IPFS network. If true is asked for, the peers refuse to start.
  CLUSTER_PRIVATE: ${CLUSTER_PRIVATE:-false}

x-kubo: &kubo
  image: ipfs/kubo:v0.43.1
  restart: unless-stopped

services:
  cluster0:
    environment:
      <<: *public
      CLUSTER_IPFSHTTP_NODEMULTIADDRESS: /dns4/ipfs0/tcp/5001
  cluster1:
    environment:
      <<: *public
      CLUSTER_IPFSHTTP_NODEMULTIADDRESS: /dns4/ipfs1/tcp/5001
  cluster2:
    environment:
      <<: *public
      CLUSTER_IPFSHTTP_NODEMULTIADDRESS: /dns4/ipfs2/tcp/5001
  ipfs0:
    <<: *kubo
    volumes:
      - ipfs0:/data/ipfs
  ipfs1:
    <<: *kubo
    volumes:
      - ipfs1:/data/ipfs
  ipfs2:
    <<: *kubo
    volumes:
      - ipfs2:/data/ipfs

volumes:
  ipfs0:
  ipfs1:
  ipfs2:
