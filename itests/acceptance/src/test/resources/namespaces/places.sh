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

# Stands in for a container runtime, also where the kernel allows none: each place has its own network address, host name,
# names of the others, folder, and an unprivileged user. Sourced in a network and mount namespace of its own, which ends at
# this machine, by scripts that are in $WORK with what the places run: PLACE.run.
set -e
cd "$WORK"
chmod 755 "$WORK"
mount -t tmpfs tmpfs /run
mkdir /run/netns
ip link set lo up
ip link add places type bridge
ip address add 10.99.0.1/24 dev places
ip link set places up
echo "127.0.0.1 localhost" >hosts
number=1
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT

# What the image has: the programs with their class archives, the entry point, and tini, whose work is done here by the shell.
mkdir -p image
printf '#!/bin/sh\nshift\nexec "$@"\n' >image/tini
chmod 755 image/tini
export XDG_CACHE_HOME=$WORK/image/cache PATH=$WORK/image:$FILES:$PROGRAMS:$PATH
PINION_WAIT_FOR_ARCHIVE=1 ipfs-cluster-service version >/dev/null
PINION_WAIT_FOR_ARCHIVE=1 ipfs-cluster-ctl --version >/dev/null
chmod -R a+rX image

# place NAME [ALIAS...]
place() {
    number=$((number + 1))
    ip netns add "$1"
    ip link add "place$number" type veth peer name eth0 netns "$1"
    ip link set "place$number" master places up
    ip -n "$1" address add "10.99.0.$number/24" dev eth0
    ip -n "$1" link set eth0 up
    ip -n "$1" link set lo up
    printf "10.99.0.$number %s\n" "$@" >>hosts
    install -d -o 1000 -g 100 "$1"
}

run=
# inside NAME COMMAND...
inside() {
    local name=$1
    shift
    $run ip netns exec "$name" unshare --uts --mount bash -c '
        hostname "$0"
        mount --bind hosts /etc/hosts
        cd "$0"
        export HOME=$PWD IPFS_CLUSTER_PATH=$PWD IPFS_PATH=$PWD/ipfs
        exec setpriv --reuid=1000 --regid=100 --clear-groups --no-new-privs --inh-caps=-all "$@"' "$name" "$@"
}

# start NAME
start() {
    run=exec inside "$1" bash "../$1.run" >>"$1.log" 2>&1 & # so that its process id is that of the program
    echo $! >"$1.pid"
}

# stop NAME
stop() {
    kill "$(<"$1.pid")"
    wait "$(<"$1.pid")" || true
}

# until_true COMMAND...: for a minute and a half
until_true() {
    for ((tries = 0; tries < 180; tries++)); do
        ! "$@" >/dev/null 2>&1 || return 0
        sleep 0.5
    done
    echo "never: $*" >&2
    tail -n 20 ./*.log >&2
    return 1
}

# ctl NAME ARGUMENT...: the client in a place, with the options in $ctl_options
ctl() {
    inside "$1" ipfs-cluster-ctl $ctl_options "${@:2}"
}

# sees NAME COUNT: whether a peer knows so many others, and each of them answers
sees() {
    [ "$(ctl "$1" peers ls | grep -c "| Sees")" = "$(($2 + 1))" ]
}

# holds NAME CID
holds() {
    ctl "$1" status --local "$2" | grep -qw PINNED
}

# can_allocate NAME ID: whether a peer has the metrics without which it passes over a preferred holder
can_allocate() {
    ctl "$1" health metrics freespace | grep "$2" && ctl "$1" health metrics tag:group | grep "$2"
}

# copies_later FROM TO: adds the file "content" with one copy at FROM, has TO copy it, and reads it there. It sets $cid.
copies_later() {
    head -c 3000000 /dev/urandom >content
    cid=$(ctl "$1" add -Q --wait --local --rmin 1 --rmax 1 - <content)
    holds "$1" "$cid"
    local id
    id=$(ctl "$2" id | sed -n '1s/ .*//p')
    until_true can_allocate "$1" "$id"
    ctl "$1" pin add --no-status --rmin 2 --rmax 2 --allocations "$id" "$cid" | grep "$id" >&2
    until_true holds "$2" "$cid"
    ctl "$2" cat "$cid" | cmp - content
}
