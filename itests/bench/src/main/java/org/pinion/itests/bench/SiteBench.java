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

import java.io.BufferedWriter;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.RawResponse;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Requests a second for the small files of a site: by CID, by its name, and with a long denylist, beside Kubo's gateway if there
 * is one. {@code -Dsites.rules} sets the length of the list.
 */
final class SiteBench {
    private static final int RULES = Integer.getInteger("sites.rules", 500_000);
    private static final int FILES = 200;
    private static final int CLIENTS = 4;
    private static final int ROUNDS = 15;
    private static final int LIST_ROUNDS = 7;
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final Duration WARM_UP = Duration.ofSeconds(30);

    private final Path folder;
    private final Table table;
    private final Path site;
    private final Path list;

    SiteBench(Path folder, Table table) throws IOException {
        this.folder = folder;
        this.table = table;
        site = Files.createDirectories(folder.resolve("site"));
        list = folder.resolve("long.deny");
        for (int i = 0; i < FILES; i++) {
            Files.writeString(site.resolve(i + ".html"), page(i));
        }
    }

    private static String page(int number) {
        return ("<p>" + number).repeat(200);
    }

    void run() throws Exception {
        int port = TestPeer.freePort();
        try (TestPeer peer = new TestPeer("ours", folder.resolve("ours"))
                .initUnhurried(
                        TestCluster.SECRET,
                        json -> json.withObject("/api/gateway")
                                .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + port)
                                .put("scope", "cluster"))) {
            peer.start();
            Bench.awaitQuiet(peer);
            String cid = peer.ctl("add", "-rQ", site.toString()).expectSuccess().strip();
            String[] printed = peer.ctl("publish", "--name", "site", cid)
                    .expectSuccess()
                    .strip()
                    .split("\\s+", -1);
            String gateway = "http://127.0.0.1:" + port;
            compareNames("", gateway + "/ipfs/" + cid, gateway + printed[printed.length - 1], WARM_UP);
            writeList(cid);
            compareLists(peer, gateway + "/ipfs/" + cid);
        }
        Optional<Path> kubo = Others.findKubo("Kubo's gateway");
        if (kubo.isPresent()) {
            runKubo(kubo.get());
        }
    }

    /** Short rounds are compared in pairs, because the rates drift by more than they differ. */
    private void compareNames(String who, String byCid, String byName, Duration warmUp) {
        for (long i = 0; i < warmUp.dividedBy(ROUND) / 2; i++) {
            rate(byCid, ROUND);
            rate(byName, ROUND);
        }
        List<Double> cids = new ArrayList<>();
        List<Double> names = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            cids.add(rate(byCid, ROUND.dividedBy(2)));
            names.add(rate(byName, ROUND.dividedBy(2)));
        }
        table.row(who + "files of a site by CID", "requests/s", Bench.median(cids));
        table.row(who + "the same by its IPNS name", "requests/s", Bench.median(names));
        table.row("    of the rate by CID", "%", medianPercent(names, cids));
    }

    private static double medianPercent(List<Double> rates, List<Double> baselines) {
        return Bench.median(IntStream.range(0, rates.size())
                .mapToObj(i -> 100 * rates.get(i) / baselines.get(i))
                .toList());
    }

    /** Double hashes, which cost the most to match, and last a rule whose effect shows that the list was read. */
    private void writeList(String cid) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(list)) {
            for (int i = 1; i < RULES; i++) {
                Multihash hash = Multihash.sha256(Integer.toString(i).getBytes(StandardCharsets.UTF_8));
                out.write("//" + (i % 2 == 0 ? hash.base58() : HexFormat.of().formatHex(hash.digest())) + "\n");
            }
            out.write("/ipfs/" + cid + "/blocked\n");
        }
    }

    private void compareLists(TestPeer peer, String url) throws IOException {
        Path active =
                Files.createDirectories(peer.folder().resolve("denylists")).resolve("long.deny");
        double before = ProcessUse.megabytes(peer.pid(), "VmRSS");
        List<Double> without = new ArrayList<>();
        List<Double> with = new ArrayList<>();
        for (int i = 0; i < LIST_ROUNDS; i++) {
            without.add(rate(url, ROUND));
            Files.createLink(active, list);
            awaitStatus(url, 410);
            rate(url, ROUND);
            with.add(rate(url, ROUND));
            if (i == 0) {
                table.row(
                        "memory for a denylist of " + RULES + " rules (VmRSS)",
                        "MB",
                        ProcessUse.megabytes(peer.pid(), "VmRSS") - before);
            }
            Files.delete(active);
            awaitStatus(url, 404);
        }
        table.row("files by CID with that list", "requests/s", Bench.median(with));
        table.row("    of the rate without it", "%", medianPercent(with, without));
    }

    private void runKubo(Path program) throws IOException {
        int port = TestPeer.freePort();
        Path home = folder.resolve("kubo");
        try (KuboNode kubo = new KuboNode(program, home, config -> {
                    config.withObject("/Addresses").put("Gateway", "/ip4/127.0.0.1/tcp/" + port);
                    // Without a router Kubo does not resolve even its own names. It has no bootstrap peers.
                    config.withObject("/Routing").put("Type", "dhtclient");
                })
                .awaitReady()) {
            String cid = kubo.ipfs("add", "-rQ", site.toString()).strip();
            String name =
                    kubo.ipfs("name", "publish", "--allow-offline", "-Q", cid).strip();
            String url = "http://127.0.0.1:" + port + "/ipfs/" + cid;
            compareNames("Kubo: ", url, "http://127.0.0.1:" + port + "/ipns/" + name, ROUND.multipliedBy(2));
            double before = ProcessUse.megabytes(kubo.pid(), "VmRSS");
            writeList(cid);
            Files.copy(
                    list,
                    Files.createDirectories(home.resolve("repo/denylists")).resolve("long.deny"));
            kubo.restart();
            awaitStatus(url, 410);
            table.row("Kubo: files by CID with the denylist", "requests/s", rate(url, ROUND.multipliedBy(3)));
            table.row("Kubo: memory for it (VmRSS)", "MB", ProcessUse.megabytes(kubo.pid(), "VmRSS") - before);
        }
    }

    private static void awaitStatus(String url, int status) {
        URI uri = URI.create(url + "/blocked");
        Await.until(
                "the gateway responds with " + status,
                Duration.ofMinutes(1),
                () -> RawResponse.get(uri.getPort(), "127.0.0.1", uri.getPath()).status() == status ? "" : "not yet",
                () -> url);
    }

    /** Requests the files in turn on a few connections, and checks every body. */
    private static double rate(String root, Duration time) {
        long began = System.nanoTime();
        List<FutureTask<Integer>> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            FutureTask<Integer> client = new FutureTask<>(() -> {
                int count = 0;
                for (; System.nanoTime() - began < time.toNanos(); count++) {
                    if (!Download.text(root + "/" + count % FILES + ".html").equals(page(count % FILES))) {
                        throw new IOException("a file of " + root + " differs");
                    }
                }
                return count;
            });
            new Thread(client).start();
            clients.add(client);
        }
        long requests = 0;
        try {
            for (FutureTask<Integer> client : clients) {
                requests += client.get();
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new IllegalStateException("the requests to " + root + " failed", e);
        }
        return requests * 1e9 / (System.nanoTime() - began);
    }
}
