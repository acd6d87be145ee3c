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
import org.pinion.itests.testkit.Program;

/** IPFS nodes in homes behind routers, with Kubo nodes as their public network. Needs root and nft. */
class RoutersTest {
    private static final Duration LIMIT = Duration.ofMinutes(8);

    @TempDir
    private Path folder;

    @BeforeEach
    void routersAreAllowed() {
        for (String needed : new String[] {"unshare --net --mount ip link add places type bridge", "command -v nft"}) {
            Program.Result tried = Program.script(LIMIT, Map.of(), folder, needed);
            assumeTrue(tried.exitCode() == 0, () -> "skipped: \"" + needed + "\" fails here: " + tried.err());
        }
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
        return Program.script(
                        LIMIT,
                        environment,
                        folder,
                        "exec unshare --net --mount --pid --fork --kill-child --mount-proc bash \"$WORK/script.sh\"")
                .expectSuccess();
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
                provided() { at public1 "$KUBO" routing findprovs "$cid" | grep -q "$id"; }
                until_true provided
                at public1 "$KUBO" id "$id"
                stop left
                """);

        assertThat(found).containsPattern("/ip4/11.0.0.5/(tcp|udp)/4001");
    }

    @Test
    void aRouterThatSpeaksUpnpLetsOthersIn() throws IOException {
        assumeTrue(
                Program.script(LIMIT, Map.of(), folder, "command -v miniupnpd").exitCode() == 0, "needs miniupnpd");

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
