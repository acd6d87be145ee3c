/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
package org.pinion.itests.acceptance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.LongTest;

/** Real peers behind NAT and in private networks. Needs root and nftables. */
@LongTest
class NetworksTest {
    private static final String PEERS = """
            trap 'echo "failed: $BASH_COMMAND" >&2; tail -n 20 ./*.log >&2' ERR
            not() { ! "$@"; }
            # peer NAME OPTION...
            peer() {
                inside "$1" ipfs-cluster-service init "${@:2}"
                echo 'exec ipfs-cluster-service daemon' >"$1.run"
                start "$1"
                until_true inside "$1" entrypoint.sh ready
                until_true ctl "$1" invitations ls
            }
            """;

    private static final String KUBO = """
            chmod 755 ipfs
            kubo() { inside "$1" ../ipfs "${@:2}"; }
            # start_kubo NAME [SWARM_KEY]
            start_kubo() {
                kubo "$1" init --profile=autoconf-off
                kubo "$1" config --json AutoTLS.Enabled false
                kubo "$1" config Routing.Type none
                kubo "$1" config Addresses.API /ip4/0.0.0.0/tcp/5001
                [ -z "$2" ] || cp "$2" "$1/ipfs/swarm.key"
                echo 'IPFS_TELEMETRY=off exec ../ipfs daemon' >"$1.run"
                start "$1"
                until_true grep 'Daemon is ready' "$1.log"
            }
            # fetches KUBO PEER: whether it gets the file "content" if it knows its CID and every address
            fetches() {
                for address in $(ctl "$2" id | grep -o '/ip4/10\\..*'); do kubo "$1" swarm connect "$address" || true; done
                kubo "$1" --timeout 5s cat "$cid" | cmp - content
            }
            """;

    @TempDir
    private Path folder;

    @BeforeEach
    void namespacesAreAllowed() {
        Places.assume(folder, "nft add table nat");
    }

    /** The peers know only their inner addresses. Port 9096 is forwarded to a and b, and nothing to c. */
    @Test
    void peersBehindNatCopyAndRepairOverOnePortAlsoAfterAChangeOfAddress() throws IOException {
        Places.run(folder, PEERS + """
                echo 1 >/proc/sys/net/ipv4/ip_forward
                nft -f - <<'END'
                table ip routers {
                    chain in { type nat hook prerouting priority -100; }
                    chain out { type nat hook postrouting priority 100; }
                    chain through { type filter hook forward priority 0; policy drop; ct status dnat accept; }
                }
                END
                # move NAME NETWORK HOST
                move() {
                    ip -n "$1" address flush dev eth0
                    ip -n "$1" address add "172.17.$2.$3/24" dev eth0
                    ip -n "$1" route add default via "172.17.$2.1"
                    nft add rule ip routers out ip saddr "172.17.$2.$3" snat to "10.98.$2.$3"
                }
                for name in a b c; do
                    place $name
                    ip link set place$number nomaster
                    ip address add 172.17.$number.1/24 dev place$number
                    move $name $number 2
                    [ $name = c ] || nft add rule ip routers in ip daddr 10.98.$number.2 tcp dport 9096 dnat to 172.17.$number.2
                done
                echo '10.98.2.2 a.example.org' >>hosts

                peer a --private
                inside b ipfs-cluster-service init --join "$(ctl a peers invite)" 2>&1 | grep -e --address
                for name in b c; do peer $name --join "$(ctl a peers invite --address a.example.org)"; done
                until_true sees c 2
                ctl a config set maintenance.repair.grace_period 5s
                copies_later c a

                # repairs LOST NEW
                repairs() {
                    stop "$1"
                    until_true holds "$2" "$cid"
                    ctl "$2" cat "$cid" | cmp - content
                    start "$1"
                    until_true sees "$1" 2
                }
                repairs a b

                move c 4 3
                moved=$SECONDS
                # Raft accepts no write at c until it has reached the leader from its new address.
                adds() { cid=$(echo moved | ctl c add -Q --local -); }
                until_true adds
                until_true holds a "$cid"
                until_true holds b "$cid"
                echo "after the change of address, the pin spread in $((SECONDS - moved)) s"
                copies_later a b
                repairs b c
                """)
                .lines()
                .filter(line -> line.startsWith("after "))
                .forEach(System.out::println);
    }

    @Test
    void aKuboGetsNothingFromAPrivateClusterUnlessThatIsMadePublic() throws IOException {
        withKubo("""
                for name in a b public stranger; do place $name; done
                start_kubo stranger
                peer a --private --consensus crdt
                peer b --join "$(ctl a peers invite)"
                copies_later a b
                status() { inside b curl --silent --noproxy '*' --output /dev/null --write-out '%{http_code}' "${@:2}" | grep -x "$1"; }
                not fetches stranger a
                not fetches stranger b
                status 401 "127.0.0.1:8080/ipfs/$cid"

                # A member that has joined with the secret alone becomes private before it gets anything.
                CLUSTER_SECRET=$(sed -n 's/.*"secret": "\\(.*\\)".*/\\1/p' a/service.json | head -1) peer public --ipfs embedded
                until_true sees a 2
                ctl a pin add --rmin -1 --rmax -1 "$cid"
                until_true holds public "$cid"
                not fetches stranger public

                ctl a config set cluster.private false
                until_true fetches stranger b
                status 200 "127.0.0.1:8080/ipfs/$cid"

                ctl a config set cluster.private true
                until_true status 401 "127.0.0.1:8080/ipfs/$cid"
                copies_later a b
                not fetches stranger b
                mkdir site
                echo hello >site/index.html
                until_true status 200 "127.0.0.1:8080$(ctl a publish ../site --name hello | grep ^/ipns/)/"
                ctl a users add ann
                until_true status 200 "127.0.0.1:8080/ipfs/$cid" --oauth2-bearer "$(ctl a tokens create --user ann --role admin --name test)"
                """);
    }

    @Test
    void aNodeWithASwarmKeyExchangesBlocksWithTheKubosOfThatNetworkOnly() throws IOException {
        withKubo("""
                for name in a member stranger; do place $name; done
                printf '/key/swarm/psk/1.0.0/\\n/base16/\\n%s\\n' "$(openssl rand -hex 32)" >swarm.key
                start_kubo member swarm.key
                start_kubo stranger
                peer a --swarm-key ../swarm.key
                head -c 3000000 /dev/urandom >content
                cid=$(ctl a add -Q --wait - <content)
                fetches member a
                not fetches stranger a
                theirs=$(echo theirs | kubo member add -Q)
                ctl a pin add --wait --wait-timeout 30s "$theirs"
                test "$(ctl a cat "$theirs")" = theirs

                secret=$(echo secret | kubo member add -Q)
                ctl a import kubo member:5001 2>&1 | grep 'private IPFS network (it has .*swarm.key'
                not ctl a pin ls "$secret"
                ctl a import kubo stranger:5001
                ctl a import kubo --from-private member:5001 | grep "imported $secret"
                ctl a config set cluster.private true
                ctl a import kubo member:5001
                """);
    }

    private void withKubo(String script) throws IOException {
        Optional<Path> kubo = ForeignProcess.find("KUBO_BIN", "ipfs");
        assumeTrue(kubo.isPresent(), "needs Kubo: KUBO_BIN names it");
        Files.copy(kubo.get(), folder.resolve("ipfs"));
        Places.run(folder, PEERS + KUBO + script);
    }
}
