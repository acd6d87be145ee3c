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

# An internet of namespaces that leads nowhere else: Kubo nodes with addresses that count as public, and homes behind routers.
# Sourced in a network, mount and process namespace of its own, with $WORK, $KUBO and $PROGRAMS.
set -e
cd "$WORK"
mount -t tmpfs tmpfs /run
mkdir /run/netns
ip link set lo up
ip link add internet type bridge
ip link set internet up
number=1
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
unset CLUSTER_EMBEDDED_ROUTING CLUSTER_PORTMAPPING # these peers have a network of their own to ask

# at PLACE COMMAND...
at() {
    local place=$1
    shift
    $run ip netns exec "$place" env HOME="$WORK/$place" IPFS_CLUSTER_PATH="$WORK/$place" IPFS_PATH="$WORK/$place" "$@"
}
run=

# public PLACE: one with an address of its own, in $address
public() {
    number=$((number + 1))
    address=11.0.0.$number
    mkdir -p "$1"
    ip netns add "$1"
    ip link add "out$number" type veth peer name out netns "$1"
    ip link set "out$number" master internet up
    ip -n "$1" address add "$address/24" dev out
    ip -n "$1" link set out up
    ip -n "$1" link set lo up
}

# home PLACE KIND: one behind a router that is full-cone, port-restricted or symmetric
home() {
    local router=$1-router inside=192.168.$((number + 1))
    public "$router"
    at "$router" sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
    mkdir -p "$1"
    ip netns add "$1"
    ip -n "$router" link add in type veth peer name eth0 netns "$1"
    ip -n "$router" address add "$inside.1/24" dev in
    ip -n "$router" link set in up
    ip -n "$1" address add "$inside.2/24" dev eth0
    ip -n "$1" link set eth0 up
    ip -n "$1" link set lo up
    ip -n "$1" route add default via "$inside.1"
    local mode=
    [ "$2" != symmetric ] || mode=fully-random
    printf '%s\n' "table ip nat {" "chain out {" "type nat hook postrouting priority 100;" \
        "oifname out masquerade $mode" "}" "chain in {" "type nat hook prerouting priority -100;" \
        "$([ "$2" != full-cone ] || echo "iifname out meta l4proto { tcp, udp } th dport 4001 dnat to $inside.2")" "}" \
        "}" "table ip filter {" "chain forward {" "type filter hook forward priority 0;" \
        "$([ "$2" = full-cone ] || echo "iifname out ct state new drop")" "}" \
        "chain input {" "type filter hook input priority 0;" "iifname out ct state new drop" "}" "}" | at "$router" nft -f -
}

# kubo PLACE [ADDRESS...]: a public node that serves the DHT, relays and tells others whether they can be reached
known=
kubo() {
    new_kubo "$@"
    run_kubo "$1"
}

# new_kubo PLACE [ADDRESS...]: the same, not started yet
new_kubo() {
    public "$1"
    at "$1" "$KUBO" init --profile=test >/dev/null
    at "$1" "$KUBO" bootstrap rm --all >/dev/null
    [ $# = 1 ] || at "$1" "$KUBO" bootstrap add "${@:2}" >/dev/null
    local key
    for key in "AutoConf.Enabled false" "AutoTLS.Enabled false" "Discovery.MDNS.Enabled false" \
        "Routing.Type \"dhtserver\"" "Swarm.RelayService.Enabled true" "AutoNAT.ServiceMode \"enabled\"" \
        "Addresses.Swarm [\"/ip4/$address/tcp/4001\",\"/ip4/$address/udp/4001/quic-v1\"]"; do
        setting "$1" "${key%% *}" "${key#* }"
    done
}

# setting PLACE KEY JSON: of a Kubo node
setting() {
    at "$1" "$KUBO" config --json "$2" "$3"
}

# run_kubo PLACE: the one that was made last
run_kubo() {
    start "$1" env IPFS_TELEMETRY=off "$KUBO" daemon
    until_true grep -q "Daemon is ready" "$1.log"
    local id
    id=$(at "$1" "$KUBO" config Identity.PeerID)
    known="$known /ip4/$address/tcp/4001/p2p/$id /ip4/$address/udp/4001/quic-v1/p2p/$id"
}

# start PLACE COMMAND...
start() {
    local place=$1
    run=exec at "$@" >>"$place.log" 2>&1 & # so that its process id is that of the program
    echo $! >"$place.pid"
}

# stop PLACE
stop() {
    kill "$(<"$1.pid")"
    wait "$(<"$1.pid")" || true
}

# until_true COMMAND...: for two minutes
until_true() {
    for ((tries = 0; tries < 240; tries++)); do
        ! "$@" >/dev/null 2>&1 || return 0
        sleep 0.5
    done
    echo "never: $*" >&2
    tail -n 20 ./*.log >&2
    return 1
}

# maps PLACE: the router of a home lets ports in that miniupnpd is asked for, by UPnP alone
maps() {
    local router=$1-router
    # miniupnpd has chains of its own
    printf '%s\n' "table inet ports {" "chain forward {" "}" "chain out {" "type nat hook postrouting priority 99;" "}" \
        "chain in {" "type nat hook prerouting priority -101;" "}" "}" | at "$router" nft -f -
    at "$router" nft flush chain ip filter forward # what it lets in is decided where ports are mapped
    printf '%s\n' ext_ifname=out listening_ip=in enable_natpmp=no enable_upnp=yes upnp_table_name=ports \
        upnp_nat_table_name=ports upnp_forward_chain=forward upnp_nat_chain=in upnp_nat_postrouting_chain=out \
        uuid=00000000-0000-0000-0000-000000000001 "allow 1024-65535 0.0.0.0/0 1024-65535" >"$router/miniupnpd.conf"
    start "$router" miniupnpd -d -f "$router/miniupnpd.conf" -P /run/miniupnpd.pid
}

# cluster PLACE: one peer with an IPFS node inside, which knows the public nodes in $known, or only the router in $delegated
cluster() {
    mkdir -p "$1"
    local addresses=${known# } routing=auto
    [ -z "${delegated:-}" ] || routing=delegated addresses=
    at "$1" env CLUSTER_EMBEDDED_ROUTING=$routing CLUSTER_EMBEDDED_ROUTINGBOOTSTRAP="${addresses// /,}" \
        CLUSTER_EMBEDDED_ROUTINGENDPOINTS="${delegated:-}" CLUSTER_MDNSINTERVAL=0s \
        "$PROGRAMS/ipfs-cluster-service" init --ipfs embedded >/dev/null 2>&1
    again "$1"
}

# again PLACE: starts its peer
again() {
    echo "$1" >>"$WORK/started-peers"
    start "$1" "$PROGRAMS/ipfs-cluster-service" daemon
    until_true ctl "$1" id
}

# ctl PLACE ARGUMENT...
ctl() {
    at "$1" "$PROGRAMS/ipfs-cluster-ctl" "${@:2}"
}

# node_id PLACE: the id of the IPFS node in its peer
node_id() {
    until_true at "$1" curl -sfX POST http://127.0.0.1:5001/api/v0/id
    at "$1" curl -sfX POST http://127.0.0.1:5001/api/v0/id | sed 's/.*"ID":"\([^"]*\)".*/\1/'
}

# arrives PLACE CID: its peer pins it
arrives() {
    ctl "$1" pin add "$2" >/dev/null
    pinned() { ctl "$1" status "$2" | grep -q ": PINNED"; }
    until_true pinned "$@"
}

# provided PLACE: prints the CID of what a Kubo node reads, adds and announces
provided() {
    local cid
    cid=$(at "$1" "$KUBO" add -Q)
    until_true at "$1" "$KUBO" routing provide "$cid"
    echo "$cid"
}

# fetched FROM TO: what one node adds comes to the other, and to Kubo
fetched() {
    cid=$(echo "only $1 has this, $RANDOM" | ctl "$1" add -Q -)
    arrives "$2" "$cid"
    at public1 timeout 60 "$KUBO" cat "$cid"
}
