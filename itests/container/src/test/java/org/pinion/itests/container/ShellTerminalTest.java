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
package org.pinion.itests.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.PseudoTerminal;
import org.pinion.itests.testkit.TestPeer;

/** The shell's program on a real terminal, which {@code script} of util-linux makes: ctrl-C while a command prints, and questions. */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@UsesSharedPeers
@Order(Integer.MAX_VALUE)
class ShellTerminalTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int EVENTS = 4_000;
    private static final int LISTED = 20_000;
    private static final String PROMPT = "pinion> ";
    private static final String CTRL_C = "\u0003";

    private static TestPeer peer;

    @BeforeAll
    static void start(SharedPeers peers) {
        boolean there = PseudoTerminal.isAvailable();
        if (!there) {
            System.err.println("ShellTerminalTest is left out: it needs the command script of util-linux");
        }
        assumeTrue(there, "the command script of util-linux is there");
        peer = peers.single();
    }

    /** Authentication cannot be switched off again. This class is the last one so that no other needs a new peer. */
    @AfterAll
    static void stop(SharedPeers peers) {
        peers.discardSingle();
    }

    @Test
    void ctrlCEndsEventsThatAreBeingPrinted() throws Exception {
        try (PseudoTerminal screen = PseudoTerminal.shell(peer)) {
            screen.waitFor(PROMPT);
            screen.type("cluster:events --types pin\r");
            CompletableFuture<HttpResponse<String>> pinning = pin(0, EVENTS);
            screen.waitFor(" | pin | ");
            screen.type(CTRL_C);
            assertThat(screen.waitFor(PROMPT).split(" \\| pin \\| ", -1)).hasSizeLessThan(EVENTS);
            assertThat(pinning.get(LIMIT.toSeconds(), TimeUnit.SECONDS).statusCode())
                    .isEqualTo(200);
            worksAndIsLeft(screen);
        }
    }

    @Test
    void ctrlCEndsALongListThatIsBeingPrinted() throws Exception {
        assertThat(pin(EVENTS, LISTED).get(LIMIT.toSeconds(), TimeUnit.SECONDS).statusCode())
                .isEqualTo(200);
        try (PseudoTerminal screen = PseudoTerminal.shell(peer)) {
            screen.waitFor(PROMPT);
            screen.type("cluster:pin-ls --enc text\r");
            screen.waitFor("-- more");
            screen.type("a");
            screen.waitFor(" | PIN | ");
            screen.type(CTRL_C);
            // what is not read holds the command up, so that it cannot have come to its end before the key was seen
            assertThat(screen.waitFor(PROMPT).split(" \\| PIN \\| ", -1)).hasSizeLessThan(LISTED);
            worksAndIsLeft(screen);
        }
    }

    @Test
    void ctrlCLeavesAListThatWaitsForItsReader() throws Exception {
        assertThat(pin(0, 200).get(LIMIT.toSeconds(), TimeUnit.SECONDS).statusCode())
                .isEqualTo(200);
        try (PseudoTerminal screen = PseudoTerminal.shell(peer)) {
            screen.waitFor(PROMPT);
            screen.type("cluster:pin-ls\r");
            screen.waitFor("-- more");
            screen.type(CTRL_C);
            screen.waitFor(PROMPT);
            worksAndIsLeft(screen);
        }
    }

    /** It is the last test, because it switches authentication on. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aFirstTokenThatIsNoAdministratorsNeedsAYes() throws Exception {
        String create = "tokens create --user alice --role own --name laptop";
        PeerShell.run(peer, "cluster:users-add alice").expectSuccess();
        try (PseudoTerminal screen = PseudoTerminal.shell(peer)) {
            screen.waitFor(PROMPT);
            screen.type("cluster:" + create + "\r");
            screen.waitFor("[y/N]");
            screen.type("n");
            screen.waitFor("nothing was changed");
        }
        String ctl = "TOKEN=$('" + Program.named("ipfs-cluster-ctl") + "' --host /ip4/127.0.0.1/tcp/" + peer.apiPort()
                + " " + create + ")";
        for (boolean yes : List.of(false, true)) {
            try (PseudoTerminal screen = new PseudoTerminal(peer, ctl)) {
                assertThat(screen.waitFor("[y/N]")).contains("Warning", "ipfs-cluster-service shell");
                screen.type(yes ? "y\r" : "\r");

                assertThat(screen.exitCode()).isEqualTo(yes ? 0 : 1);
                assertThat(peer.get("/id").status()).isEqualTo(yes ? 401 : 200);
            }
        }
    }

    /** The same session runs the next command, and ends well. */
    private static void worksAndIsLeft(PseudoTerminal screen) throws Exception {
        screen.type("cluster:id\r");
        screen.waitFor(peer.id());
        screen.waitFor(PROMPT);
        screen.type("exit\r");
        assertThat(screen.exitCode()).isZero();
    }

    /** Pins content of four bytes that is in its CIDs, with one request. */
    private static CompletableFuture<HttpResponse<String>> pin(int first, int count) {
        String lines = IntStream.range(first, first + count)
                .mapToObj(number -> String.format("\"f01550004%08x\"%n", number))
                .collect(Collectors.joining());
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + peer.apiPort() + "/bulk/pin"))
                .POST(HttpRequest.BodyPublishers.ofString(lines))
                .timeout(LIMIT)
                .build();
        return HttpClient.newHttpClient().sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }
}
