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

import static org.pinion.itests.bench.CompareTurns.CLIENTS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.pinion.itests.bench.AlternatingRounds.Figure;
import org.pinion.itests.bench.AlternatingRounds.Side;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Program;

/**
 * The headline rows for this build, another build and the reference. Starting peers takes longer than most measurements, so the
 * clusters of all sides stay up for several rows, and all but one are idle.
 */
final class CompareBench {
    private static final String EMBEDDED = "embedded";
    private static final String KUBO = "Kubo";
    private static final int FIRST_PINS = 2_000;

    private final Path folder;
    private final Path other;
    private final Set<CompareRow> rows;
    private final PinClient client;
    private final Optional<Others> others = Others.find("the reference's column");
    private final Optional<Path> kubo = Others.findKubo("the add beside Kubo; all rows use the embedded node");
    private final String node = kubo.isPresent() ? KUBO : EMBEDDED;
    private final List<Side> sides =
            ContentOptions.choice("compare.sides", List.of("reference", "other", "this")).stream()
                    .map(name -> Side.valueOf(name.toUpperCase(Locale.ROOT)))
                    .filter(side -> side != Side.REFERENCE || others.isPresent())
                    .distinct()
                    .toList();
    private final Map<Side, ContentCluster> clusters = new LinkedHashMap<>();
    private final Map<Side, CompareTurns> turns = new LinkedHashMap<>();
    private final AlternatingRounds rounds;

    private CompareBench(Path folder, Path other, Set<CompareRow> rows, PinClient client) {
        this.folder = folder;
        this.other = other;
        this.rows = rows;
        this.client = client;
        rounds = new AlternatingRounds(sides, rows);
    }

    /** The arguments are the folder of the other distribution, and any names of {@link CompareRow}s. */
    static void run(Path folder, List<String> arguments) throws IOException {
        if (arguments.isEmpty() || !Files.isExecutable(Path.of(arguments.get(0), "bin/ipfs-cluster-service"))) {
            throw new IllegalArgumentException(
                    "compare needs a folder with bin/ipfs-cluster-service, but got " + arguments);
        }
        Path other = Path.of(arguments.get(0)).toRealPath();
        Set<CompareRow> rows = CompareRow.named(arguments.subList(1, arguments.size()));
        Bench.makeArchives(other, folder);
        try (PinClient client = new PinClient()) {
            new CompareBench(folder, other, rows, client).compare();
        }
    }

    private void compare() {
        System.out.println("this: " + Program.distribution() + "\nother: " + other + "\n");
        AlternatingRounds.printHeading();
        rounds.run(CompareRow.RAFT, node, this::raft);
        withClusters(EnumSet.range(CompareRow.LARGE, CompareRow.REQUESTS), 3, false, this::content);
        withClusters(EnumSet.of(CompareRow.EMBEDDED), 1, false, this::embeddedPins);
        withClusters(EnumSet.range(CompareRow.START, CompareRow.ADD), 1, kubo.isPresent(), this::onePeer);
        rounds.finish();
    }

    private List<Figure> raft(Side side) throws Exception {
        Path place = Files.createTempDirectory(folder, "raft");
        try (KuboNode daemon = kubo.isEmpty() ? null : new KuboNode(kubo.get(), place.resolve("kubo")).awaitReady();
                RaftCluster cluster = new RaftCluster(place)) {
            if (daemon == null) {
                cluster.startPinion(distribution(side), json -> {});
            } else if (side == Side.REFERENCE) {
                cluster.startReference(others.orElseThrow().reference(), daemon);
            } else {
                cluster.startPinion(distribution(side), json -> Others.useKubo(json, daemon));
            }
            Bench.sync(folder);
            int leader = cluster.leader().apiPort();
            String when = "Raft, just started";
            return concat(
                    CompareTurns.pins(client, when, leader, 1, 300, cluster.peers()),
                    CompareTurns.pins(client, when, leader, CLIENTS, 1_500, cluster.peers()));
        }
    }

    private void content() {
        rounds.run(
                CompareRow.LARGE,
                EMBEDDED,
                side -> of(side).warmUpAdd(ContentOptions.MEGABYTES),
                side -> whenIdle(side).largeFile());
        rounds.run(CompareRow.DOWNLOAD, EMBEDDED, side -> whenIdle(side).download());
        rounds.run(
                CompareRow.FILES,
                EMBEDDED,
                side -> of(side).smallFiles(ContentOptions.FILES / (side == Side.REFERENCE ? 10 : 1)),
                side -> whenIdle(side).smallFiles(ContentOptions.FILES));
        rounds.run(
                CompareRow.REQUESTS,
                EMBEDDED,
                side -> of(side).requests(side == Side.REFERENCE ? 1 : 5_000),
                side -> whenIdle(side).requests(2_000));
    }

    private void embeddedPins() {
        // The reference needs several times as long for a pin.
        rounds.run(
                CompareRow.EMBEDDED,
                EMBEDDED,
                this::warmUpPins,
                side -> whenIdle(side).pins("warm", CLIENTS, side == Side.REFERENCE ? 2_000 : 6_000));
    }

    private void onePeer() {
        rounds.run(CompareRow.START, node, side -> whenIdle(side).start());
        rounds.run(CompareRow.FIRST, node, side -> {
            whenIdle(side).restart();
            int count = CompareTurns.scaled(FIRST_PINS);
            return concat(
                    of(side).pins("the first " + count, 1, FIRST_PINS),
                    of(side).pins("the next " + count, CLIENTS, FIRST_PINS));
        });
        rounds.run(
                CompareRow.WARM,
                node,
                this::warmUpPins,
                side -> concat(whenIdle(side).pins("warm", 1, 800), of(side).pins("warm", CLIENTS, 2_500)));
        if (kubo.isPresent()) {
            rounds.run(
                    CompareRow.ADD,
                    KUBO,
                    side -> of(side).warmUpAdd(ContentOptions.KUBO_MEGABYTES),
                    side -> whenIdle(side).addAtOnePeer());
        }
    }

    private void warmUpPins(Side side) throws IOException, InterruptedException {
        of(side).warmUpPins(side != Side.REFERENCE);
    }

    /** Starts a cluster for each side if one of the rows that need them was selected. */
    private void withClusters(Set<CompareRow> users, int peers, boolean besideKubo, Runnable measurements) {
        if (Collections.disjoint(users, rows)) {
            return;
        }
        rounds.attempt("starting the peers for " + users, () -> {
            List<CompletableFuture<Double>> starts = new ArrayList<>();
            for (Side side : sides) {
                Path place = Files.createTempDirectory(folder, side.name());
                ContentCluster cluster = new ContentCluster(place, distribution(side));
                clusters.put(side, cluster);
                turns.put(side, new CompareTurns(cluster, client, place));
                starts.add(Bench.inThread(() -> start(side, cluster, peers, besideKubo)));
            }
            CompletableFuture.allOf(starts.toArray(CompletableFuture<?>[]::new)).join();
            measurements.run();
        });
        clusters.values().forEach(ContentCluster::close);
        clusters.clear();
    }

    private void start(Side side, ContentCluster cluster, int peers, boolean besideKubo) throws IOException {
        List<Machine> machines = Collections.nCopies(peers, Machine.LOOPBACK);
        if (side == Side.REFERENCE) {
            cluster.startReference(others.orElseThrow(), machines);
        } else if (besideKubo) {
            cluster.startPinionBesideKubo(kubo.orElseThrow());
        } else {
            cluster.startPinion(machines);
        }
        cluster.firstPeer().awaitReady();
    }

    /** Waits briefly for the writes and compilations of the last turn, which would slow down the next side. */
    private CompareTurns whenIdle(Side side) throws InterruptedException {
        Bench.sync(folder);
        ProcessUse.awaitIdleChildren(Duration.ofSeconds(3));
        return of(side);
    }

    private CompareTurns of(Side side) {
        return Objects.requireNonNull(turns.get(side));
    }

    private Path distribution(Side side) {
        return side == Side.OTHER ? other : Program.distribution();
    }

    private static List<Figure> concat(List<Figure> first, List<Figure> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
