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

# `./pinion demo`: a private cluster of three peers on this machine, with nothing but the distribution's own commands.
# Arguments: the project's folder, then those of the user.
set -euo pipefail
root=$1
shift
# shellcheck source=etc/build/steps.sh
. "$root/etc/build/steps.sh"
# shellcheck source=etc/build/build.sh
. "$root/etc/build/build.sh"
service=$dist/bin/ipfs-cluster-service
ctl=$dist/bin/ipfs-cluster-ctl

# Also for the peers that an earlier demo has left.
export CLUSTER_PRIVATE=true

dir=$root/target/demo
port=9094
once=
consensus=crdt
paths=()
while [ $# -gt 0 ]; do
    case $1 in
        --dir) dir=${2:?--dir needs a folder} && shift 2 ;;
        --port) port=${2:?--port needs a number} && shift 2 ;;
        --once) once=1 && shift ;;
        --consensus) consensus=${2:?--consensus needs crdt or raft} && shift 2 ;;
        -*) echo "demo: unknown option $1" >&2 && exit 1 ;;
        *)
            [ -e "$1" ] || { echo "demo: no such file or folder: $1" >&2 && exit 1; }
            paths+=("$1") && shift
            ;;
    esac
done
[ ${#paths[@]} -gt 0 ] || paths=("$dist/manual")

[[ $consensus =~ ^(crdt|raft)$ ]] || { echo "demo: --consensus is $consensus, not crdt or raft" >&2 && exit 1; }
[[ $port =~ ^[1-9][0-9]*$ && $port -le 65000 ]] || { echo "demo: --port is $port, not a number up to 65000" >&2 && exit 1; }

say() {
    printf '\n== %s\n' "$*"
    began=$SECONDS
}
took() { echo "$*: $((SECONDS - began)) s"; }
in_use() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# Six ports a peer: REST API, cluster, IPFS swarm, IPFS RPC, IPFS proxy, pinning service; behind them one for each gateway, and one for S3.
ports_free() {
    local i
    for ((i = 0; i < 22; i++)); do
        ! in_use $(($1 + i)) || return 1
    done
}

api() { echo "/ip4/127.0.0.1/tcp/$(<"$dir/peer$1/demo.port")"; }
peer_ctl() {
    local peer=$1
    shift
    PINION_CONTEXTS='' IPFS_CLUSTER_PATH=$dir/peer$peer "$ctl" --host "$(api "$peer")" "$@"
}

make_peers() {
    while ! ports_free "$port"; do port=$((port + 22)); done
    mkdir -p "$dir"
    local secret i p json
    secret=$(od -An -v -tx1 -N32 /dev/urandom | tr -d ' \n')
    for i in 0 1 2; do
        p=$((port + 6 * i))
        # Nobody outside of this machine is asked.
        CLUSTER_SECRET=$secret CLUSTER_EMBEDDED_ROUTING=none CLUSTER_EMBEDDED_STORAGEMAX=10GB CLUSTER_PORTMAPPING=false "$service" --config "$dir/peer$i" init --ipfs embedded --consensus "$consensus" >"$dir/init.log" 2>&1 || {
            cat "$dir/init.log" >&2
            exit 1
        }
        json=$dir/peer$i/service.json
        # Ports of its own on loopback, and the short intervals of a local network.
        sed -i.init \
            -e 's#/tcp/9094"#/tcp/@0"#; s#/tcp/9095"#/tcp/@4"#; s#/tcp/9097"#/tcp/@5"#; s#/tcp/4001"#/tcp/@2"#; s#/udp/4001/#/udp/@2/#; s#/tcp/5001"#/tcp/@3"#' \
            -e 's#/9096#/@1#; s#/ip4/0.0.0.0/#/ip4/127.0.0.1/#; s#/ip6/::/#/ip6/::1/#' \
            -e "s#/@0#/$p#; s#/@1#/$((p + 1))#; s#/@2#/$((p + 2))#; s#/@3#/$((p + 3))#; s#/@4#/$((p + 4))#; s#/@5#/$((p + 5))#" \
            -e "s#/tcp/8080\"#/tcp/$((port + 18 + i))\"#" \
            -e 's#"change_settings": "users"#"change_settings": "anyone"#' \
            -e "s#\"peername\": \".*\"#\"peername\": \"peer$i\"#" \
            -e 's#"mdns_interval": ".*"#"mdns_interval": "0s"#; s#"monitor_ping_interval": ".*"#"monitor_ping_interval": "2s"#' \
            -e 's#"rebroadcast_interval": ".*"#"rebroadcast_interval": "5s"#; s#"check_interval": ".*"#"check_interval": "2s"#' \
            -e 's#"metric_ttl": ".*"#"metric_ttl": "6s"#' "$json"
        rm -f "$json.init"
        echo "$p" >"$dir/peer$i/demo.port"
    done
    for i in 0 1 2; do
        for j in 0 1 2; do
            [ "$i" = "$j" ] || printf '/ip4/127.0.0.1/tcp/%s/p2p/%s\n' "$(($(<"$dir/peer$j/demo.port") + 1))" \
                "$(sed -n 's/.*"id": "\(.*\)".*/\1/p' "$dir/peer$j/identity.json")"
        done >"$dir/peer$i/peerstore"
    done
    # Under raft all three begin the cluster together: whoever is there first waits for a second one.
    local all
    all=$(sed -n 's/.*"id": \("[^"]*"\).*/\1/p' "$dir"/peer?/identity.json | paste -s -d, -)
    sed -i.init -e "s#\"init_peerset\": \[\]#\"init_peerset\": [$all]#" "$dir"/peer?/service.json
    rm -f "$dir"/peer?/service.json.init
}

pids=()
stop_peers() {
    trap '' INT TERM HUP
    [ ${#pids[@]} -gt 0 ] || return 0
    say "Stopping"
    kill -TERM "${pids[@]}" 2>/dev/null || true
    wait "${pids[@]}" 2>/dev/null || true
    pids=()
}

# give_up TEXT PEER: ends the demo with the peer's errors, or with the end of its log if it has logged none.
give_up() {
    local log=$dir/peer$2/daemon.log
    echo "demo: $1; from $log:" >&2
    { grep -E $'\tERROR\t|^error' "$log" || cat "$log"; } | tail -n 20 >&2
    exit 1
}

# wait_for TEXT PEER COMMAND...: until the command succeeds. A peer that cannot start exits, so the limit can be far above what
# a busy machine needs.
wait_for() {
    local text=$1 peer=$2 start=$SECONDS report=$((SECONDS + 20)) limit=900 i
    shift 2
    until "$@" 2>/dev/null; do
        for i in "${!pids[@]}"; do
            kill -0 "${pids[$i]}" 2>/dev/null || give_up "peer$i has exited" "$i"
        done
        [ $((SECONDS - start)) -lt $limit ] || give_up "waited $limit s for $text" "$peer"
        if [ $SECONDS -ge $report ]; then
            echo "waiting for $text; the last log line of peer$peer: $(tail -n 1 "$dir/peer$peer/daemon.log" | cut -f 4-)"
            report=$((SECONDS + 20))
        fi
        sleep 0.3
    done
}

is_ready() { grep -q 'IPFS Cluster is READY' "$dir/peer$1/daemon.log"; }
sees_all() { [ "$(peer_ctl "$1" peers ls | grep -c 'Sees 2 other peers')" -eq 3 ]; }
pinned_on_all() { [ "$(peer_ctl 2 status "$1" | grep -c ': PINNED')" -eq 3 ]; }

# serves_html HOST PORT: whether a gateway on this machine answers the site's first page as a browser needs it.
serves_html() (
    exec 3<>"/dev/tcp/127.0.0.1/$2" || exit
    printf 'HEAD / HTTP/1.1\r\nHost: %s:%s\r\nConnection: close\r\n\r\n' "$1" "$2" >&3
    [ "$(grep -ciE '^(HTTP/1.1 200|content-type: text/html)' <&3)" -eq 2 ]
)

# Own process group: Ctrl-C reaches this script alone, which then stops the peers in order.
start_peer() {
    : >"$dir/peer$1/daemon.log"
    set -m
    "$service" --config "$dir/peer$1" daemon >>"$dir/peer$1/daemon.log" 2>&1 </dev/null &
    pids[$1]=$!
    set +m
}

say "Building"
(cd "$root" && build_distribution && build_class_archives)

say "Three peers, with their files and logs in $dir"
[ -e "$dir/peer2/demo.port" ] || make_peers
trap stop_peers EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP
for i in 0 1 2; do start_peer "$i"; done
for i in 0 1 2; do wait_for "peer$i to become ready" "$i" is_ready "$i"; done
wait_for "the peers to see each other" 0 sees_all 0
took "started and connected"

say "Add at peer2, and get three copies"
cids=()
for path in "${paths[@]}"; do
    cid=$(peer_ctl 2 add -r --name "$(basename "$path")" --quieter "$path" | tail -n 1)
    cids+=("$cid")
    wait_for "$cid to be pinned on all three peers" 2 pinned_on_all "$cid"
    peer_ctl 0 status "$cid" | sed '/: PINNED/s/ | .*//'
done
name=$(peer_ctl 0 publish --quiet --ttl 10s --name demo "${cids[0]}" 2>"$dir/publish.log") || give_up "$(<"$dir/publish.log")" 0

say "Swap the pin tracker of peer0 while it runs"
"$service" --config "$dir/peer0" shell -c "cluster:swap pintracker map" | cut -d ';' -f 1

say "Kill peer2, and read the content at peer0"
{ kill -KILL "${pids[2]}" && wait "${pids[2]}"; } 2>/dev/null || true
unset 'pids[2]'
peer_ctl 0 overview | grep -E '^(Members|Pins):'
file=
[ ! -d "${paths[0]}" ] || file=$(cd "${paths[0]}" && find . -name '.?*' -prune -o -type f -print | sed -n '1s/^\.//p')
if [ -f "${paths[0]}$file" ]; then
    peer_ctl 0 cat "${cids[0]}$file" | cmp - "${paths[0]}$file"
    echo "$(basename "${paths[0]}")$file was read back, and equals the original"
fi

port=$(<"$dir/peer0/demo.port")
host=${name#/ipns/}.ipns.localhost
link=http://$host:$((port + 18))/
[ "${paths[0]}" != "$dist/manual" ] || wait_for "the gateway to serve $link" 0 serves_html "$host" $((port + 18))
[ -z "$once" ] || { echo "the site: $link" && exit 0; }
start_peer 2
wait_for "peer2 to become ready" 2 is_ready 2
echo "peer2 is running again"

say "Serve S3 at peer0"
(umask 077 && peer_ctl 0 s3 setup --listen "/ip4/127.0.0.1/tcp/$((port + 21))" >"$dir/s3.env")

say "Your turn; Ctrl-C stops the peers, and the next demo finds their pins again"
echo "the site:    $link"
! grep -q '"webui"' "$dir/peer0/service.json" || echo "the console: $(peer_ctl 0 console) (for five minutes; the command \"console\" prints another link)"
echo "a command:   IPFS_CLUSTER_PATH=$(printf %q "$(cd "$dir/peer0" && pwd)") $ctl --host http://127.0.0.1:$port overview"
echo "an S3 tool:  env $(grep ^AWS_ "$dir/s3.env" | paste -s -d ' ' -) aws s3 mb s3://photos"
wait "${pids[@]}"
