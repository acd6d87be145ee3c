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

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.pinion.itests.bench.AlternatingRounds.Figure;
import org.pinion.itests.bench.ContentCluster.Added;

/** The measurements of {@link CompareBench} on the running cluster of one side. For one thread. */
final class CompareTurns {
    static final int CLIENTS = 32;
    private static final int WARM_UP_PASSES = 12;
    private static final int WARM_UP_SHARE = 8;
    private static final int REQUESTS = 2_000;

    /** Of the small files, each one in so many is read back. */
    private static final int READ_BACK_STEP = 25;

    private final ContentCluster cluster;
    private final PinClient client;
    private final Path file;
    private final Path tree;
    private final SplittableRandom random = new SplittableRandom();
    private String fileUrl = "";
    private String smallFileUrl = "";

    CompareTurns(ContentCluster cluster, PinClient client, Path folder) {
        this.cluster = cluster;
        this.client = client;
        file = folder.resolve("file");
        tree = folder.resolve("tree");
    }

    /** A size or count at {@code compare.percent} of its default. */
    static int scaled(int full) {
        return Math.max(1, full * Integer.getInteger("compare.percent", 100) / 100);
    }

    /** Acknowledged and completed pins; {@code peers} are all that pin them, and their CPU time does not include Kubo's. */
    static List<Figure> pins(PinClient client, String when, int port, int clients, int count, List<Peer> peers)
            throws IOException, InterruptedException {
        double before = cpuSeconds(peers);
        PinRates rates = client.pin(
                port, clients, scaled(count), peers.stream().map(Peer::apiPort).toList());
        String what = when + ", " + clients + (clients == 1 ? " client" : " clients");
        return List.of(
                new Figure("acknowledged, " + what, "pins/s", rates.acknowledged()),
                new Figure("completed, " + what, "pins/s", rates.completed()),
                new Figure("CPU a pin, " + what, "ms", (cpuSeconds(peers) - before) * 1000 / scaled(count)));
    }

    private static double cpuSeconds(List<Peer> peers) {
        return peers.stream()
                .mapToDouble(peer -> ProcessUse.cpuSeconds(peer.pid()))
                .sum();
    }

    List<Figure> pins(String when, int clients, int count) throws IOException, InterruptedException {
        int port = cluster.firstPeer().apiPort();
        return pins(client, when, port, clients, count, List.of(cluster.firstPeer()));
    }

    /** The reference has no JIT compiler, so one pass is enough for it. */
    void warmUpPins(boolean compiles) throws IOException, InterruptedException {
        int port = cluster.firstPeer().apiPort();
        client.warmUp(port, CLIENTS, scaled(compiles ? 2_500 : 500), compiles ? WARM_UP_PASSES : 1, List.of(port));
        client.warmUp(port, 1, scaled(500), 1, List.of(port));
    }

    /** Returns the seconds from a new start until the first response, once the peer is ready. */
    double restart() {
        Peer peer = cluster.firstPeer();
        peer.stop();
        double seconds = Bench.seconds(peer::start);
        peer.awaitReady();
        return seconds;
    }

    List<Figure> start() throws IOException {
        double seconds = restart();
        cluster.awaitQuiet();
        return List.of(
                new Figure("start, until the first response", "s", seconds),
                new Figure(
                        "idle memory, without Kubo's",
                        "MB",
                        ProcessUse.megabytes(cluster.firstPeer().pid(), "VmRSS")));
    }

    void warmUpAdd(int megabytes) throws IOException {
        addFile(scaled(megabytes / WARM_UP_SHARE));
    }

    List<Figure> largeFile() throws IOException {
        int megabytes = scaled(ContentOptions.MEGABYTES);
        return List.of(new Figure(
                megabytes + " MB until pinned on three", "s", addFile(megabytes).seconds()));
    }

    List<Figure> addAtOnePeer() throws IOException {
        int megabytes = scaled(ContentOptions.KUBO_MEGABYTES);
        return List.of(new Figure(
                "add of " + megabytes + " MB at one peer",
                "MB/s",
                megabytes / addFile(megabytes).secondsOfAdd()));
    }

    private Added addFile(int megabytes) throws IOException {
        Added added = cluster.addUntilPinned(RandomFile.make(file, megabytes, random.nextLong()));
        fileUrl = lastGateway(added);
        Download.compare(fileUrl, file);
        return added;
    }

    List<Figure> download() throws IOException {
        if (fileUrl.isEmpty()) {
            largeFile();
        }
        return List.of(new Figure(
                Files.size(file) / Upload.MEGABYTE + " MB from another peer's gateway",
                "s",
                Bench.seconds(() -> Download.compare(fileUrl, file))));
    }

    List<Figure> smallFiles(int count) throws IOException {
        List<String> names = RandomFile.makeTree(tree, scaled(count), random.nextLong());
        Added added = cluster.addUntilPinned(tree);
        for (int i = 0; i < names.size(); i += READ_BACK_STEP) {
            smallFileUrl = lastGateway(added) + "/" + names.get(i);
            Download.compare(smallFileUrl, tree.resolve(names.get(i)));
        }
        return List.of(new Figure(names.size() + " files of 4 kB until pinned on three", "s", added.seconds()));
    }

    /** Requests one small file, two levels deep, for about the given time. */
    List<Figure> requests(int millis) throws Exception {
        if (smallFileUrl.isEmpty()) {
            smallFiles(ContentOptions.FILES);
        }
        URI url = URI.create(smallFileUrl);
        String request = "GET " + url.getPath();
        AtomicInteger sent = new AtomicInteger();
        double seconds = 0;
        while (seconds * 1000 < scaled(millis)) {
            seconds += Bench.seconds(
                    () -> PinLoad.perSecond(url.getPort(), CLIENTS, scaled(REQUESTS), sent, number -> request));
        }
        return List.of(
                new Figure("a small file from the gateway, " + CLIENTS + " clients", "req/s", sent.get() / seconds));
    }

    private String lastGateway(Added added) {
        List<String> urls = cluster.gatewayUrls(added.cid());
        return urls.get(urls.size() - 1);
    }
}
