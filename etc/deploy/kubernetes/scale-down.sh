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

# Runs fewer peers without losing a copy: the last one goes when others have its pins, then the next.
#
#   scale-down.sh REPLICAS [options of kubectl, such as --namespace=NAME]
set -euo pipefail
wanted=${1:?how many replicas are to be left?}
shift
options=("$@")
# With set -u, bash before 4.4 treats an empty array as unset.
kube() { kubectl ${options[@]+"${options[@]}"} "$@"; }
first() { kube exec ipfs-cluster-0 -- "$@"; }

replicas=$(kube get statefulset ipfs-cluster --output jsonpath='{.spec.replicas}')
id_of() { kube exec "ipfs-cluster-$1" -- ipfs-cluster-ctl id | sed -n '1s/ .*//p'; }
# All peers that go are marked first, so that no pin moves to one of them. Earlier releases lack the command, and the
# removal below drains without it.
for ((last = replicas - 1; last >= wanted && last > 0; last--)); do
    first ipfs-cluster-ctl peers drain "$(id_of "$last")" || true
done
for ((last = replicas - 1; last >= wanted && last > 0; last--)); do
    peer=$(id_of "$last")
    # The command returns when other peers have pinned everything. Under crdt, which has no membership to end, it then
    # fails with these words; any other failure means that the peer is still needed.
    if ! said=$(first ipfs-cluster-ctl peers rm "$peer") && [[ $said != *"cannot remove peers"* ]]; then
        echo "$said" >&2
        echo "ipfs-cluster-$last stays and keeps draining; ipfs-cluster-ctl peers resume $peer ends that" >&2
        exit 1
    fi
    # Peers of IPFS Cluster and earlier releases do not drain, and give the same answer.
    left=$(first ipfs-cluster-ctl pin ls | grep -c "Allocations: .*$peer" || true)
    if [ "$left" != 0 ]; then
        echo "ipfs-cluster-$last stays: $left pins are still allocated to it; run this again when they have moved" >&2
        exit 1
    fi
    kube scale statefulset ipfs-cluster --replicas="$last"
    kube wait --for=delete "pod/ipfs-cluster-$last" --timeout=5m
done
