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
import com.google.protobuf.CodedOutputStream;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Pins and lists on a peer that holds the requests of many users. Ten users share each CID. {@code -Dpinion.bench.users} and
 * {@code -Dpinion.bench.requests} set the sizes; {@link TokenBench} measures the check of a token.
 */
final class UsersBench {
    private static final int USERS = Integer.getInteger("pinion.bench.users", 10_000);
    private static final int REQUESTS = Integer.getInteger("pinion.bench.requests", 1_000_000);
    private static final int PER_CID = 10;
    private static final int ACTIVE_USERS = 32;
    private static final int CLIENTS = 32;
    private static final int PINS = Math.min(5_000, REQUESTS / 10);
    private static final int ROUNDS = 3;
    private static final int PAGE = 50;
    private static final long FIRST_SECOND = 1_700_000_000L;
    private static final String OPTIONS = "?replication-min=-1&replication-max=-1";

    private final Path folder;
    private final Table table;
    private final HttpClient http = HttpClient.newHttpClient();
    private final AtomicInteger next = new AtomicInteger(REQUESTS);

    UsersBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        try (TestPeer peer = new TestPeer("users", folder.resolve("peer"))
                .initUnhurried(
                        TestCluster.SECRET,
                        json -> json.withObject("/api/restapi").put("authentication", "none"))) {
            peer.service("state", "import", "-f", writeExport().toString()).expectSuccess();
            table.row("start, and index " + REQUESTS + " requests of " + USERS + " users", "s", Bench.seconds(() -> {
                peer.start();
                Await.until(
                        "the requests are indexed",
                        Duration.ofMinutes(10),
                        () -> peer.get("/quotas/user0").status() == 200 ? "" : "not yet",
                        peer::log);
            }));
            Await.until(
                    "the imported pins are published",
                    Duration.ofMinutes(10),
                    () -> peer.log().contains("imported pins are in the DAG now") ? "" : "not yet",
                    peer::log);
            List<String> tokens = new ArrayList<>();
            for (int user = 0; user < ACTIVE_USERS; user++) {
                peer.post("/users/user" + user);
                tokens.add(new ObjectMapper()
                        .readTree(peer.post("/tokens?role=own&name=bench&user=user" + user)
                                .body())
                        .required("token")
                        .asText());
            }
            comparePins(peer, tokens);
            page(peer, tokens, "a user's first page", "");
            page(peer, tokens, "    newest first, with sizes", "&sort=created&reverse=true&size=true");
            page(peer, tokens, "    searched and sorted by name", "&sort=name&search=pin");
            table.row("live heap", "MB", ProcessUse.liveHeapMegabytes(peer.pid(), folder));
            table.row("memory (VmRSS)", "MB", ProcessUse.megabytes(peer.pid(), "VmRSS"));
        }
    }

    /** The two kinds take turns, because both become slower as the backlog of the tracker grows. The first round warms up. */
    private void comparePins(TestPeer peer, List<String> tokens) throws Exception {
        List<Double> plain = new ArrayList<>();
        List<Double> requested = new ArrayList<>();
        for (int round = 0; round <= ROUNDS; round++) {
            plain.add(pinsPerSecond(peer, "none", tokens));
            requested.add(pinsPerSecond(peer, "auto", tokens));
        }
        double without = Bench.median(plain.subList(1, ROUNDS + 1));
        double with = Bench.median(requested.subList(1, ROUNDS + 1));
        table.row("pins without a request, " + CLIENTS + " clients", "pins/s", without);
        table.row("pins with a request", "pins/s", with);
        table.row("    time of a pin with a request, against one without", "x", without / with);
    }

    private double pinsPerSecond(TestPeer peer, String authentication, List<String> tokens) throws Exception {
        peer.service("shell", "-c", "cluster:config-set api.restapi.authentication " + authentication)
                .expectSuccess();
        int withoutToken = authentication.equals("none") ? 200 : 401;
        Await.until(
                "the setting applies",
                Duration.ofSeconds(30),
                () -> peer.get("/version").status() == withoutToken ? "" : "not yet",
                peer::log);
        return PinLoad.perSecond(
                peer.apiPort(),
                CLIENTS,
                PINS,
                next,
                number -> "POST /pins/" + Pins.cid(number) + OPTIONS + "\n" + tokens.get(number % ACTIVE_USERS));
    }

    private void page(TestPeer peer, List<String> tokens, String what, String query) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + peer.apiPort() + "/allocations?limit=" + PAGE + query);
        Iterator<String> users = tokens.iterator();
        table.row(
                what,
                "ms",
                1000
                        * Bench.median(
                                ACTIVE_USERS,
                                () -> Bench.seconds(() -> {
                                    HttpResponse<String> response = http.send(
                                            HttpRequest.newBuilder(uri)
                                                    .header("Authorization", "Bearer " + users.next())
                                                    .build(),
                                            HttpResponse.BodyHandlers.ofString());
                                    if (response.body().lines().count() != PAGE) {
                                        throw new IllegalStateException(
                                                uri + " did not give " + PAGE + " lines: " + response.body());
                                    }
                                })));
    }

    /** Writes pins and records as a backup has them; bundles/access/requests/pin-requests.md has the formats. */
    private Path writeExport() throws IOException {
        Path export = folder.resolve("pins.jsonl");
        try (BufferedWriter pins = Files.newBufferedWriter(export);
                BufferedWriter records = Files.newBufferedWriter(folder.resolve("pins.jsonl.records"))) {
            for (int pin = 0; pin < REQUESTS / PER_CID; pin++) {
                String cid = Pins.cid(pin).substring(1);
                Deque<String> versions = new ArrayDeque<>();
                String user = "";
                for (int request = pin * PER_CID; request < (pin + 1) * PER_CID; request++) {
                    long version = TimeUnit.SECONDS.toNanos(FIRST_SECOND + request);
                    user = "user" + request % USERS;
                    versions.addFirst(HexFormat.of().toHexDigits(version));
                    records.write("{\"table\":\"requests\",\"key\":\"" + cid + "/" + user + "/" + versions.getFirst()
                            + "\",\"value\":\""
                            + Base64.getEncoder().encodeToString(request(user, version, cid, "pin " + pin)) + "\"}\n");
                }
                String queue = Long.toHexString(UUID.nameUUIDFromBytes(user.getBytes(StandardCharsets.UTF_8))
                        .getLeastSignificantBits());
                pins.write(Pins.exportLine(pin, "pin " + pin, Instant.ofEpochSecond(FIRST_SECOND))
                        .replace(
                                "\"metadata\":null",
                                "\"metadata\":{\"pinion.requests\":\"" + String.join(",", versions)
                                        + "\",\"pinion.requests.queue\":\"" + queue + "\"}"));
            }
        }
        return export;
    }

    private static byte[] request(String user, long version, String cid, String name) throws IOException {
        ByteArrayOutputStream options = new ByteArrayOutputStream();
        CodedOutputStream optionFields = CodedOutputStream.newInstance(options, 64);
        optionFields.writeSInt32(1, 1);
        optionFields.writeSInt32(2, 1);
        optionFields.writeString(3, name);
        optionFields.flush();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream head = new DataOutputStream(bytes);
        head.write(new byte[] {1, 0});
        head.writeLong(version);
        head.writeLong(version);
        head.writeLong(1_000);
        head.writeUTF(user);
        head.writeUTF("");
        CodedOutputStream pin = CodedOutputStream.newInstance(bytes, 128);
        pin.writeByteArray(1, HexFormat.of().parseHex(cid));
        pin.writeEnum(2, 1);
        pin.writeSInt32(4, -1);
        pin.writeByteArray(6, options.toByteArray());
        pin.flush();
        return bytes.toByteArray();
    }
}
