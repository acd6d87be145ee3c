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
#   scale-down.sh REPLICAS [--delete-volumes] [options of kubectl, such as --namespace=NAME]
set -euo pipefail
wanted=${1:-}
if ! [[ $wanted =~ ^[0-9]+$ ]]; then
    echo "usage: scale-down.sh REPLICAS [--delete-volumes] [options of kubectl]" >&2
    exit 2
fi
shift
options=()
delete_volumes=false
for option in "$@"; do
    case $option in
        --delete-volumes) delete_volumes=true ;;
        *) options+=("$option") ;;
    esac
done
# With set -u, bash before 4.4 treats an empty array as unset.
kube() { kubectl ${options[@]+"${options[@]}"} "$@"; }
# at POD COMMAND...: the peer's shell needs neither a token nor TLS.
at() { kube exec "ipfs-cluster-$1" -- ipfs-cluster-service shell "cluster:$2" "${@:3}"; }

replicas=$(kube get statefulset ipfs-cluster --output jsonpath='{.spec.replicas}')
ids=()
# All peers that go are marked first, so that no pin moves to one of them. If that fails, the removal below still drains.
for ((last = replicas - 1; last >= wanted && last > 0; last--)); do
    ids[last]=$(kube exec "ipfs-cluster-$last" -- ipfs-cluster-service id)
    at 0 peers-drain "${ids[last]}" || true
done
for ((last = replicas - 1; last >= wanted && last > 0; last--)); do
    peer=${ids[last]}
    # The command returns when other peers have pinned everything. For a peer of IPFS Cluster under crdt, it then fails with these words;
    # any other failure means that the peer is still needed. The cluster secret stays, because later pods get it from the Secret.
    if ! said=$(at 0 peers-rm --keep-secrets "$peer" 2>&1) && [[ $said != *"cannot remove peers"* ]]; then
        echo "$said" >&2
        echo "ipfs-cluster-$last stays and keeps draining; ipfs-cluster-ctl peers resume $peer ends that" >&2
        exit 1
    fi
    # No pin may be left. A listing that fails ends the script.
    left=$(at 0 pin-ls | { grep -c "Allocations: .*$peer" || true; })
    if [ "$left" != 0 ]; then
        echo "ipfs-cluster-$last stays: $left pins are still allocated to it; run this again when they have moved" >&2
        exit 1
    fi
    # base/scale-guard.yaml accepts fewer replicas only with a new value of this annotation.
    kube patch statefulset ipfs-cluster --patch \
        "{\"metadata\": {\"annotations\": {\"pinion/drained\": \"$last at $(date +%s)\"}}, \"spec\": {\"replicas\": $last}}"
    kube wait --for=delete "pod/ipfs-cluster-$last" --timeout=5m
    if $delete_volumes; then
        kube delete persistentvolumeclaim "data-ipfs-cluster-$last"
    else
        echo "The volume claim data-ipfs-cluster-$last still has the content of the removed peer." >&2
    fi
    echo "A later pod ipfs-cluster-$last joins only after: ipfs-cluster-ctl peers trust ID_OF_THAT_POD" >&2
done
