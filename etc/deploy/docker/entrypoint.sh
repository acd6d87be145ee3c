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
# IPFS_CLUSTER_INIT_ENV   NAME=VALUE pairs, separated by spaces, that are set only for a new configuration
# CLUSTER_INVITATION      an invitation with which a new configuration joins a cluster
# DOCKER_DEBUG            not empty: echoes its commands
set -e
[ -z "${DOCKER_DEBUG:-}" ] || set -x
folder=${IPFS_CLUSTER_PATH:-/data/ipfs-cluster}

# probe HOST PATH: requests a route of the REST API, over TLS if the listener does not speak plain HTTP. It sends no credentials,
# and does not check the certificate, which does not name the address. Status 7 means that nothing listens.
probe() {
    local port=9094 status=0
    local get=(curl --silent --include --fail --globoff --insecure --noproxy '*' --connect-timeout 2 --max-time 4)
    ! [[ ${CLUSTER_RESTAPI_HTTPLISTENMULTIADDRESS:-} =~ /tcp/([0-9]+) ]] || port=${BASH_REMATCH[1]}
    "${get[@]}" "http://$1:$port$2" || status=$?
    case $status in
        0 | 7 | 22 | 28) return $status ;; # success, no listener, an HTTP error, a timeout
        *) "${get[@]}" "https://$1:$port$2" ;;
    esac
}

case ${1:-} in
    health)
        # Whether the peer serves: what the REST API says, or the port of the cluster where that API listens elsewhere.
        probe 127.0.0.1 /health >/dev/null || { [ $? = 7 ] && (: <>/dev/tcp/127.0.0.1/9096) 2>/dev/null; } || exit 1
        exit
        ;;
    ready)
        probe 127.0.0.1 /health/ready >/dev/null || exit 1
        exit
        ;;
    peers)
        # The addresses of the ready peers behind a DNS name, for --bootstrap. A peer that is still joining has no records to give.
        name=${2:?usage: entrypoint.sh peers NAME}
        shopt -s nocasematch
        for host in $(getent ahosts "$name" | sed -n 's/ *STREAM.*//p' | sort -u); do
            family=ip4 authority=$host
            [[ $host != *:* ]] || family=ip6 authority=[$host]
            ready=$(probe "$authority" /health/ready) || continue
            header='x-pinion-peer-id: ([[:alnum:]]+)'
            if [[ $ready =~ $header ]]; then
                echo "/$family/$host/tcp/9096/p2p/${BASH_REMATCH[1]}"
            fi
        done | paste -sd,
        exit
        ;;
esac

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

# A template leaves the variable empty if its value is missing, and that would open the cluster to anybody.
if [ "${CLUSTER_SECRET-unset}" = "" ]; then
    unset CLUSTER_SECRET
    if ! [ -e "$folder/service.json" ] && [ -z "${CLUSTER_INVITATION:-}" ]; then
        echo "CLUSTER_SECRET is empty, so anybody could join. Set it to the output of \"openssl rand -hex 32\" on all peers." \
            "For a cluster without a secret, leave it out and set IPFS_CLUSTER_INIT_ENV=CLUSTER_SECRET= instead." >&2
        exit 1
    fi
fi

read -ra init_env <<<"${IPFS_CLUSTER_INIT_ENV:-}"
# Standard output is for the command: `docker run IMAGE state export >FILE` has pins only.
{
    ipfs-cluster-service --version
    if [ -e "$folder/service.json" ]; then
        echo "Found IPFS cluster configuration at $folder"
    elif [ -n "${CLUSTER_INVITATION:-}" ]; then
        echo "No configuration at $folder yet: joining with CLUSTER_INVITATION"
        env "${init_env[@]}" ipfs-cluster-service init --ipfs "${IPFS_CLUSTER_IPFS:-kubo}"
    else
        echo "No configuration at $folder yet: making one"
        env "${init_env[@]}" ipfs-cluster-service init --consensus "${IPFS_CLUSTER_CONSENSUS:-crdt}" --ipfs "${IPFS_CLUSTER_IPFS:-kubo}"
    fi
} >&2

# The volume may be from a start that had no secret.
if [[ -z ${CLUSTER_SECRET:-} && " $* " == *" daemon "* && " ${init_env[*]} " != *" CLUSTER_SECRET= "* ]]; then
    secret=$(ipfs-cluster-service config show --effective cluster.secret)
    if [[ $secret == *'cluster.secret = ""'* ]]; then
        echo "The peer in $folder has no secret, so anybody could join. Stop all peers, set CLUSTER_SECRET on all of them to one output" \
            "of \"openssl rand -hex 32\", and start them again. To go on without a secret, set IPFS_CLUSTER_INIT_ENV=CLUSTER_SECRET=." >&2
        exit 1
    fi
fi
exec ipfs-cluster-service "$@"
