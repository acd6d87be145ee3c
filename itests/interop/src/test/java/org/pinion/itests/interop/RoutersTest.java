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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.PeerStarts;
import org.pinion.itests.testkit.Program;

/** IPFS nodes in homes behind routers, with Kubo nodes as their public network. Needs root and nft. */
@LongTest
class RoutersTest {
    private static final Duration LIMIT = Duration.ofMinutes(8);

    @TempDir
    private Path folder;

    @BeforeEach
    void routersAreAllowed() {
        needs("unshare --net --mount ip link add places type bridge");
        needs("command -v nft");
    }

    private void needs(String command) {
        Program.Result tried = Program.script(LIMIT, Map.of(), folder, command);
        assumeTrue(tried.exitCode() == 0, () -> "skipped: \"" + command + "\" fails here: " + tried.err());
    }

    /** Runs a script with the functions of routers.sh, in namespaces of its own. */
    private String homes(String script) throws IOException {
        try (InputStream functions = getClass().getResourceAsStream("/namespaces/routers.sh")) {
            Files.write(folder.resolve("routers.sh"), functions.readAllBytes());
        }
        Files.writeString(folder.resolve("script.sh"), ". \"$WORK/routers.sh\"\n" + script);
        Map<String, String> environment = Map.of(
                "WORK", folder.toString(),
                "KUBO", Binaries.kubo().toString(),
                "PROGRAMS", Program.distribution().resolve("bin").toString());
        String printed = Program.script(
                        LIMIT,
                        environment,
                        folder,
                        "exec unshare --net --mount --pid --fork --kill-child --mount-proc bash \"$WORK/script.sh\"")
                .expectSuccess();
        Path started = folder.resolve("started-peers");
        if (Files.exists(started)) {
            Files.readAllLines(started).forEach(peer -> PeerStarts.record());
            Files.delete(started);
        }
        return printed;
    }

    /** The nodes meet at a relay, and make a direct connection of that. */
    @ParameterizedTest(name = "{0} and {1}")
    @CsvSource({"port-restricted, port-restricted", "symmetric, full-cone"})
    void contentComesFromBehindOneRouterToBehindAnother(String left, String right) throws IOException {
        String fetched = homes("""
                for i in 1 2 3 4; do kubo public$i $known; done
                home left %s
                home right %s
                cluster left
                cluster right
                fetched left right
                stop left
                stop right
                again left
                again right
                fetched right left
                stop left
                stop right
                """.formatted(left, right));

        assertThat(fetched).containsSubsequence("only left has this", "only right has this");
    }

    /** Too few see it for their word alone to count, and as it is reached it takes no relay. */
    @Test
    void aForwardedPortIsAnnouncedOnceItWasDialed() throws IOException {
        String found = homes("""
                for i in 1 2 3; do kubo public$i $known; done
                home left full-cone
                cluster left
                id=$(node_id left)
                cid=$(echo "behind a forwarded port" | ctl left add -Q -)
                announced() { at public1 "$KUBO" routing findprovs "$cid" | grep -q "$id"; }
                until_true announced
                at public1 "$KUBO" id "$id"
                stop left
                """);

        assertThat(found).containsPattern("/ip4/11.0.0.5/(tcp|udp)/4001");
    }

    @Test
    void kubosDelegatedRouterLeadsToAProviderThatSpeaksQuicOnly() throws IOException {
        String fetched = homes("""
                new_kubo public1
                setting public1 Addresses.Gateway '"/ip4/0.0.0.0/tcp/8080"'
                run_kubo public1
                delegated=http://$address:8080
                new_kubo holder $known
                setting holder Addresses.Swarm '["/ip4/'$address'/udp/4001/quic-v1"]'
                run_kubo holder
                cid=$(echo "found by a router" | provided holder)
                home left port-restricted
                cluster left
                arrives left "$cid"
                at left curl -sfX POST "http://127.0.0.1:5001/api/v0/cat?offline=true&arg=$cid"
                stop left
                """);

        assertThat(fetched).contains("found by a router");
    }

    @Test
    void blocksComeOverHttpsFromAKuboThatGivesNoneByBitswap() throws IOException {
        needs("command -v socat && command -v openssl");
        String fetched = homes("""
                for i in 1 2; do kubo public$i $known; done
                new_kubo holder $known
                setting holder Bitswap.ServerEnabled false
                setting holder Addresses.Gateway '"/ip4/127.0.0.1/tcp/8080"'
                setting holder Addresses.AppendAnnounce '["/ip4/'$address'/tcp/443/tls/http"]'
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=holder -addext subjectAltName=IP:$address \\
                    -keyout key.pem -out certificate.pem 2>/dev/null
                start holder socat OPENSSL-LISTEN:443,fork,verify=0,cert=certificate.pem,key=key.pem TCP:127.0.0.1:8080
                run_kubo holder
                cid=$(seq 300000 | provided holder)
                home left symmetric
                SSL_CERT_FILE=$WORK/certificate.pem cluster left
                arrives left "$cid"
                at left curl -sfX POST "http://127.0.0.1:5001/api/v0/cat?offline=true&arg=$cid" | wc -l
                stop left
                """);

        assertThat(fetched).contains("300000");
    }

    @Test
    void kuboFindsContentThroughOurDelegatedRouter() throws IOException {
        String fetched = homes("""
                for i in 1 2; do kubo public$i $known; done
                cid=$(echo "found through Pinion" | provided public2)
                public ours
                router=http://$address:8080
                cluster ours
                stop ours
                sed -i 's|/ip4/127.0.0.1/tcp/8080|/ip4/0.0.0.0/tcp/8080|; s|"scope": "cluster"|"scope": "all"|' ours/service.json
                again ours
                new_kubo asks
                setting asks Routing.Type '"delegated"'
                setting asks Routing.DelegatedRouters '["'$router'/routing/v1/providers"]'
                setting asks Provide.Enabled false
                run_kubo asks
                until_true at asks timeout 10 "$KUBO" cat "$cid"
                at asks "$KUBO" cat "$cid"
                stop ours
                """);

        assertThat(fetched).contains("found through Pinion");
    }

    @Test
    void aRouterThatSpeaksUpnpLetsOthersIn() throws IOException {
        needs("command -v miniupnpd");

        String known = homes("""
                kubo public1
                home left port-restricted
                maps left
                cluster left
                told() { at left curl -sX POST http://127.0.0.1:5001/api/v0/id | grep -q "/11.0.0.3/$1/4001"; }
                until_true told tcp
                until_true told udp
                cluster_told() { ctl left id | grep -q /11.0.0.3/tcp/9096; }
                until_true cluster_told
                at public1 "$KUBO" swarm connect "/ip4/11.0.0.3/tcp/4001/p2p/$(node_id left)"
                stop left
                """);

        assertThat(known).contains("connect").contains("success");
    }

    @Test
    void peersTellKuboThatItIsReached() throws IOException {
        String addresses = homes("""
                kubo asks
                for place in ours1 ours2 ours3; do
                    public $place
                    here=$address
                    cluster $place
                    at asks "$KUBO" swarm connect "/ip4/$here/tcp/4001/p2p/$(node_id $place)"
                done
                reached() { at asks "$KUBO" swarm addrs autonat | grep -A 1 "  Reachable:" | grep 4001; }
                until_true reached # two peers have to say so of the same address
                at asks "$KUBO" swarm addrs autonat
                for place in ours1 ours2 ours3; do stop $place; done
                """);

        assertThat(addresses).contains("Reachability: Public");
    }
}
