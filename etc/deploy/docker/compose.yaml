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

# A private cluster of three peers, each with its IPFS node inside, that find each other on this network:
#   export CLUSTER_SECRET=$(openssl rand -hex 32) CLUSTER_USERS_INITIALTOKEN=$(openssl rand -hex 32)
#   docker compose -f etc/deploy/docker/compose.yaml up -d
#   docker compose -f etc/deploy/docker/compose.yaml exec cluster0 ipfs-cluster-ctl peers ls
x-peer: &peer
  image: pinion
  build:
    context: ../../..
    dockerfile: etc/deploy/docker/Dockerfile
  user: "1000:100"
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  read_only: true
  tmpfs: /tmp
  restart: unless-stopped
  stop_grace_period: 30s

x-settings: &settings
  IPFS_CLUSTER_IPFS: embedded
  # false: the peers give their content to every IPFS node that connects
  CLUSTER_PRIVATE: ${CLUSTER_PRIVATE:-true}
  # auto, in a public cluster: the public IPFS network is asked for content, and told what the peers have
  CLUSTER_EMBEDDED_ROUTING: none
  # the router of these networks is this machine, which lets in what "ports" says
  CLUSTER_PORTMAPPING: "false"
  CLUSTER_SECRET: ${CLUSTER_SECRET:?make one with openssl rand -hex 32}
  # The first administrator's token. An empty one leaves authentication as it is.
  CLUSTER_USERS_INITIALTOKEN: ${CLUSTER_USERS_INITIALTOKEN?make one with openssl rand -hex 32, or set it empty to leave an existing cluster as it is}
  # for ipfs-cluster-ctl inside the containers
  CLUSTER_TOKEN: ${CLUSTER_USERS_INITIALTOKEN-}

services:
  cluster0:
    <<: *peer
    environment:
      <<: *settings
      CLUSTER_PEERNAME: cluster0
      CLUSTER_RESTAPI_HTTPLISTENMULTIADDRESS: /ip4/0.0.0.0/tcp/9094
    ports:
      - "127.0.0.1:9094:9094"
    volumes:
      - cluster0:/data/ipfs-cluster
  cluster1:
    <<: *peer
    environment:
      <<: *settings
      CLUSTER_PEERNAME: cluster1
    volumes:
      - cluster1:/data/ipfs-cluster
  cluster2:
    <<: *peer
    environment:
      <<: *settings
      CLUSTER_PEERNAME: cluster2
    volumes:
      - cluster2:/data/ipfs-cluster

volumes:
  cluster0:
  cluster1:
  cluster2:
