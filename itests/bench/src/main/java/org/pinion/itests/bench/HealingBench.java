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
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * The cost of a rebalance plan, the rates of repair and drain, and what the idle maintenance bundles cost a pin. The system
 * properties {@code healing.*} select the rows and their sizes.
 */
final class HealingBench {
    private static final List<String> ALL_ROWS = List.of("plan", "store", "simulation", "moves", "idle");
    private static final int PLAN_PINS = Integer.getInteger("healing.plan.pins", 1_000_000);
    private static final int STORE_PINS = Integer.getInteger("healing.store.pins", 200_000);
    private static final int SIMULATION_PINS = Integer.getInteger("healing.simulation.pins", 10_000_000);
    private static final int IDLE_PINS = Integer.getInteger("healing.idle.pins", 20_000);
    private static final int IDLE_ROUNDS = 5;
    private static final int CLIENTS = 16;
    /** The maintenance bundles that are stopped for the comparison; by default those that plan and make moves. */
    private static final String BUNDLES = Stream.of(System.getProperty("healing.idle.bundles", "repair,rebalance")
                    .split(",", -1))
            .map(name -> " org.pinion.maintenance." + name)
            .collect(Collectors.joining());

    private record Figures(Map<String, Double> values) {
        double get(String name) {
            return Objects.requireNonNull(values.get(name), name);
        }
    }

    private final Path folder;
    private final Table table;

    HealingBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        List<String> rows = List.of(
                System.getProperty("healing.rows", String.join(",", ALL_ROWS)).split(",", -1));
        if (!ALL_ROWS.containsAll(rows)) {
            throw new IllegalArgumentException("healing.rows is " + rows + "; choose among " + ALL_ROWS);
        }
        for (String row : rows) {
            switch (row) {
                case "plan" -> plan();
                case "store" -> store();
                case "simulation" -> simulation();
                case "moves" -> new MoveRateBench(folder.resolve("moves"), table).run();
                default -> idle();
            }
        }
    }

    private void plan() {
        Figures figures = new Figures(simulate(20, PLAN_PINS));
        table.row("rebalance plan, " + PLAN_PINS + " pins on 20 peers", "s", figures.get("seconds"));
        table.row("    peak memory of the whole JVM (VmHWM)", "MB", figures.get("megabytes"));
        table.row("    readings of the pin set", "", figures.get("scans"));
    }

    private void simulation() {
        Figures figures = new Figures(simulate(100, SIMULATION_PINS));
        table.row("rebalance plan, " + SIMULATION_PINS + " pins on 100 peers", "s", figures.get("seconds"));
        table.row("    peak memory of the whole JVM (VmHWM)", "MB", figures.get("megabytes"));
        table.row("    furthest peer from its share, before", "%", figures.get("before"));
        table.row("    furthest peer from its share, after", "%", figures.get("after"));
        table.row("    moves", "", figures.get("moves"));
        table.row("    pins with more than one move", "", figures.get("twice"));
        table.row("    moved bytes / least possible", "", figures.get("ratio"));
        table.row("    moves of a second plan", "", figures.get("again"));
    }

    private Map<String, Double> simulate(int peers, int pins) {
        List<String> command = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx24m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                RebalanceSimulation.class.getName(),
                Integer.toString(peers),
                Integer.toString(pins));
        return Program.script(Duration.ofMinutes(10), Map.of(), folder, "exec '" + String.join("' '", command) + "'")
                .expectSuccess()
                .lines()
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(figure -> figure[0], figure -> Double.valueOf(figure[1])));
    }

    /** With one peer nothing can move, so a plan is exactly one reading of the stored pins. Their sizes are unknown. */
    private void store() throws Exception {
        try (TestPeer peer =
                new TestPeer("store", folder.resolve("store")).initUnhurried(TestCluster.SECRET, json -> {})) {
            Path lines = folder.resolve("pins.jsonl");
            try (OutputStream out = Files.newOutputStream(lines)) {
                Pins.writeExport(out, STORE_PINS);
            }
            peer.service("state", "import", "-f", lines.toString()).expectSuccess();
            peer.start();
            Bench.awaitQuiet(peer);
            double seconds = Bench.median(
                    5,
                    () -> Bench.seconds(() -> {
                        String plan = peer.get("/rebalance/plan").body();
                        if (!plan.contains("\"pins\":" + STORE_PINS + ",")) {
                            throw new IllegalStateException("the plan did not read " + STORE_PINS + " pins: " + plan);
                        }
                    }));
            table.row("one reading of a real store, per million pins", "s", seconds * 1e6 / STORE_PINS);
            peer.stop();
        }
    }

    /** The two sides alternate, because the rate drifts as the pin set grows. */
    private void idle() throws Exception {
        try (TestPeer peer =
                new TestPeer("idle", folder.resolve("idle")).initUnhurried(TestCluster.SECRET, json -> {})) {
            peer.start();
            AtomicInteger next = new AtomicInteger();
            PinLoad.perSecond(peer.apiPort(), CLIENTS, 2 * IDLE_PINS, next);
            List<Double> running = new ArrayList<>();
            List<Double> stopped = new ArrayList<>();
            for (int round = 0; round < 2 * IDLE_ROUNDS; round++) {
                boolean on = round % 4 == 0 || round % 4 == 3;
                String command = (on ? "bundle:start" : "bundle:stop") + BUNDLES;
                peer.service("shell", "-c", command).expectSuccess();
                if (BUNDLES.contains("rebalance") && (peer.get("/rebalance").status() == 200) != on) {
                    throw new IllegalStateException(command + " had no effect");
                }
                PinLoad.perSecond(peer.apiPort(), CLIENTS, IDLE_PINS / 4, next);
                (on ? running : stopped).add(PinLoad.perSecond(peer.apiPort(), CLIENTS, IDLE_PINS, next));
            }
            table.row("acknowledged pins, controller stopped", "pins/s", Bench.median(stopped));
            table.row("acknowledged pins, controller idle", "pins/s", Bench.median(running));
            table.row("    lost", "%", 100 * (1 - Bench.median(running) / Bench.median(stopped)));
            peer.stop();
        }
    }
}
