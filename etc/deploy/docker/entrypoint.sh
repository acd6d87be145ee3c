#!/usr/bin/env bash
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

# Entry point of the container image: makes a configuration if there is none, then runs ipfs-cluster-service with what it
# was given. All settings come from CLUSTER_* variables.
#
# IPFS_CLUSTER_PATH       the peer's folder, a volume
# IPFS_CLUSTER_CONSENSUS  crdt or raft, for a new configuration
# IPFS_CLUSTER_IPFS       kubo or embedded, for a new configuration
# CLUSTER_INVITATION      an invitation with which a new configuration joins a cluster
# DOCKER_DEBUG            not empty: echoes its commands
set -e
[ -z "${DOCKER_DEBUG:-}" ] || set -x
folder=${IPFS_CLUSTER_PATH:-/data/ipfs-cluster}

# Whether the peer serves: what the REST API says, or the port of the cluster where that API listens elsewhere.
if [ "${1:-}" = health ]; then
    if exec 3<>/dev/tcp/127.0.0.1/9094; then
        printf 'GET /health HTTP/1.0\r\n\r\n' >&3
        read -r -t 5 answer <&3
        [[ $answer == *" 204 "* ]]
    else
        exec 3<>/dev/tcp/127.0.0.1/9096
    fi 2>/dev/null
    exit
fi

# The addresses of all peers behind a DNS name that answer now, for --bootstrap: entrypoint.sh peers NAME
if [ "${1:-}" = peers ]; then
    ask='exec 3<>"/dev/tcp/$1/9094" && printf "GET /id HTTP/1.0\r\n\r\n" >&3 && cat <&3'
    for host in $(getent ahosts "$2" | sed -n 's/ *STREAM.*//p' | sort -u); do
        # the first id is that of the peer, the next one that of its IPFS node
        id=$(timeout 3 bash -c "$ask" ask "$host" 2>/dev/null | grep -o '"id": *"[^"]*"' | head -n 1 | cut -d'"' -f4)
        [[ $host == *:* ]] && family=ip6 || family=ip4
        [ -z "$id" ] || echo "/$family/$host/tcp/9096/p2p/$id"
    done | paste -sd,
    exit
fi

if [ "$(id -u)" = 0 ]; then
    echo "Changing user to ipfs" >&2
    as_ipfs=(setpriv --reuid=ipfs --regid=users --init-groups env HOME="$folder")
    mkdir -p "$folder"
    "${as_ipfs[@]}" test -w "$folder" || chown -R ipfs:users "$folder"
    exec "${as_ipfs[@]}" "${BASH_SOURCE[0]}" "$@"
fi
if ! [ -w "$folder" ]; then
    echo "$folder cannot be written by user $(id -u): give the volume to that user, or start the container as root" >&2
    exit 1
fi

# Standard output is for the command: `docker run IMAGE state export >FILE` has pins only.
{
    ipfs-cluster-service --version
    if [ -e "$folder/service.json" ]; then
        echo "Found IPFS cluster configuration at $folder"
    elif [ -n "${CLUSTER_INVITATION:-}" ]; then
        echo "No configuration at $folder yet: joining with CLUSTER_INVITATION"
        ipfs-cluster-service init --ipfs "${IPFS_CLUSTER_IPFS:-kubo}"
    else
        echo "No configuration at $folder yet: making one"
        ipfs-cluster-service init --consensus "${IPFS_CLUSTER_CONSENSUS:-crdt}" --ipfs "${IPFS_CLUSTER_IPFS:-kubo}"
    fi
} >&2
exec ipfs-cluster-service "$@"
