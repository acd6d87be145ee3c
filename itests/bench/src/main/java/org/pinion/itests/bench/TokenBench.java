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
package org.pinion.itests.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * What checking a token costs when many users take turns. A user's pin is also a request, which costs more than the check, so
 * the check is timed on a route that does almost nothing else, and compared with the time of an operator's pin on the same peer.
 */
final class TokenBench {
    private static final int USERS = Integer.getInteger("pinion.bench.users", 10_000);
    private static final int ROUNDS = Integer.getInteger("pinion.bench.rounds", 5);
    private static final int CLIENTS = 32;
    private static final int CALLS = 10 * USERS;
    private static final int PINS = USERS;
    private static final int WARM_UP_PASSES = 5;
    private static final String AUTHENTICATION = "api.restapi.authentication";

    private final Path folder;
    private final Table table;

    TokenBench(Path folder, Table table) {
        this.folder = folder;
        this.table = table;
    }

    void run() throws Exception {
        try (PinClient client = new PinClient();
                TestPeer peer = new TestPeer("tokens", folder)
                        .initUnhurried(
                                TestCluster.SECRET,
                                json -> json.withObject("/api/restapi").put("authentication", "none"))) {
            peer.start();
            int port = peer.apiPort();
            List<String> tokens = createTokens(peer);
            client.warmUp(port, CLIENTS, PINS, WARM_UP_PASSES, List.of(port));
            double pins = Bench.median(
                    3, () -> client.pin(port, CLIENTS, PINS, List.of(port)).acknowledged());

            // The pins have compiled only the path without authentication.
            callsPerSecond(peer, "auto", tokens);
            List<Double> unchecked = new ArrayList<>();
            List<Double> checked = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                checked.add(callsPerSecond(peer, "auto", tokens));
                unchecked.add(callsPerSecond(peer, "none", tokens));
            }
            double checkSeconds = 1 / Bench.median(checked) - 1 / Bench.median(unchecked);
            table.row("pins without authentication, " + CLIENTS + " clients", "pins/s", pins);
            table.row("GET /version without authentication", "1/s", Bench.median(unchecked));
            table.row("GET /version with the tokens of " + USERS + " users", "1/s", Bench.median(checked));
            table.row("    the check of one token", "us", checkSeconds * 1e6);
            table.row("    its share of the time of a pin", "%", 100 * checkSeconds * pins);
            peer.stop();
        }
    }

    private static List<String> createTokens(TestPeer peer) throws Exception {
        Await.until(
                "a user can be added",
                Duration.ofSeconds(60),
                () -> peer.post("/users/first").status() == 200 ? "" : "not yet",
                peer::log);
        PinLoad.perSecond(peer.apiPort(), CLIENTS, USERS, new AtomicInteger(), user -> "POST /users/user" + user);
        String[] tokens = new String[USERS];
        ObjectMapper json = new ObjectMapper();
        IntStream.range(0, CLIENTS)
                .mapToObj(first -> Bench.inThread(() -> {
                    for (int user = first; user < USERS; user += CLIENTS) {
                        String body = peer.post("/tokens?role=own&name=bench&user=user" + user)
                                .body();
                        tokens[user] = json.readTree(body).required("token").asText();
                    }
                }))
                .toList()
                .forEach(CompletableFuture::join);
        return List.of(tokens);
    }

    /** The tokens are sent in both modes, so that only their check differs. */
    private static double callsPerSecond(TestPeer peer, String mode, List<String> tokens) throws Exception {
        peer.service("shell", "-c", "cluster:config-set " + AUTHENTICATION + " " + mode)
                .expectSuccess();
        int withoutToken = mode.equals("none") ? 200 : 401;
        Await.until(
                AUTHENTICATION + " is " + mode,
                Duration.ofSeconds(30),
                () -> peer.get("/version").status() == withoutToken ? "" : "not yet",
                peer::log);
        return PinLoad.perSecond(
                peer.apiPort(),
                CLIENTS,
                CALLS,
                new AtomicInteger(),
                call -> "GET /version\n" + tokens.get(call % USERS));
    }
}
