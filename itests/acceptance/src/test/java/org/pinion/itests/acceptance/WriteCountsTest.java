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

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongBinaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.pinion.itests.testkit.Links;
import org.pinion.itests.testkit.Lockstep;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestPeer;

/**
 * What a PUT of 4 kB costs on three real peers, counted in {@link Lockstep}. A step that comes too early, or a periodic job, can only
 * raise a count, so each count is the lowest of several PUTs.
 */
@Execution(ExecutionMode.SAME_THREAD)
@LongTest
class WriteCountsTest {
    private static final int PEERS = 3;
    private static final int CLIENTS = 32;
    private static final int FREE_PUTS = 8 * CLIENTS;
    private static final int MAX_ATTEMPTS = 6;
    private static final int MAX_STEPS = 2000;

    /**
     * The peers run freely for this time between two attempts. After a start, a CRDT commit is provisional and costs a second fsync until
     * the pings have shown that the members agree, which stopped clocks would prevent.
     */
    private static final Duration SETTLING = Duration.ofSeconds(8);

    /** Background work that begins within these times on the peers' clocks, one after the other, belongs to the PUTs. */
    private static final List<Duration> AFTERWARDS =
            List.of(Duration.ofMillis(50), Duration.ofMillis(200), Duration.ofMillis(1000));

    @TempDir
    private Path folder;

    private final List<Integer> metricsPorts =
            IntStream.range(0, PEERS).mapToObj(peer -> TestPeer.freePort()).toList();
    private final SoftAssertions softly = new SoftAssertions();
    private Lockstep lockstep;
    private BucketPeers peers;

    /** The counts until the last response. {@code hops} are halves of a round trip. */
    private record Wait(long hops, long timers, long fsyncsAtAPeer) {
        Wait combine(Wait other, LongBinaryOperator choice) {
            return new Wait(
                    choice.applyAsLong(hops, other.hops),
                    choice.applyAsLong(timers, other.timers),
                    choice.applyAsLong(fsyncsAtAPeer, other.fsyncsAtAPeer));
        }
    }

    /** The counts of all peers until they are idle again. */
    private record Work(double streams, double messages, double fsyncs) {
        Work since(Work before, int puts) {
            return new Work(
                    (streams - before.streams) / puts,
                    (messages - before.messages) / puts,
                    (fsyncs - before.fsyncs) / puts);
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%.2f streams, %.2f messages and %.2f fsyncs", streams, messages, fsyncs);
        }
    }

    private record Counts(Wait first, Wait second, Work each) {
        Wait until() {
            return first.combine(second, Math::max);
        }

        Counts lowest(Counts other) {
            return new Counts(
                    first.combine(other.first, Math::min),
                    second.combine(other.second, Math::min),
                    new Work(
                            Math.min(each.streams, other.each.streams),
                            Math.min(each.messages, other.each.messages),
                            Math.min(each.fsyncs, other.each.fsyncs)));
        }
    }

    @Test
    void aSmallWriteTakesTwoRoundTripsAndConcurrentWritesShareThem() throws Exception {
        try (Links links = new Links()) {
            Optional<Lockstep> prepared = Lockstep.prepare(folder.resolve("lockstep"), links);
            assumeTrue(prepared.isPresent());
            lockstep = prepared.get();
            try (BucketPeers started = new BucketPeers(
                    PEERS,
                    "crdt",
                    Program.distribution(),
                    folder,
                    this::configure,
                    created -> connect(created, links))) {
                peers = started;
                check("CRDT", 0, 2);

                List<TestPeer> all = peers.cluster.peers();
                all.get(0).ctl("peers", "swap", "consensus", "raft").expectSuccess();
                int leader = all.indexOf(new RaftPeers(all).leader(all.get(0)));
                check("Raft, at the leader", leader, 2);
                check("Raft, at a follower", (leader + 1) % PEERS, 3);
            }
        }
        softly.assertAll();
    }

    /** Restores the shipped intervals, because the short ones of other tests would add their messages to a PUT's. */
    private void configure(ObjectNode json, int peer) {
        json.withObject("/cluster")
                .put("monitor_ping_interval", "15s")
                .put("pin_recover_interval", "12m")
                .put("peer_watch_interval", "5s");
        json.withObject("/monitor/pubsubmon").put("check_interval", "15s");

        json.get("informer").forEach(informer -> ((ObjectNode) informer).put("metric_ttl", "30s"));
        if (json.at("/consensus/crdt") instanceof ObjectNode crdt) {
            crdt.put("rebroadcast_interval", "1m");
        }
        json.withObject("/observations/metrics")
                .put("enable_stats", true)
                .put("prometheus_endpoint", TeamPeer.address(metricsPorts.get(peer)));
    }

    private void connect(List<TestPeer> all, Links links) {
        new RaftPeers(all).behind(links);
        for (TestPeer peer : all) {
            String node = TeamPeer.address(links.inFrontOf(peer.name(), peer.ipfsPort()));
            peer.changeConfiguration(json -> json.withObject("/ipfs_connector/embedded")
                    .putArray("announce_multiaddresses")
                    .add(node));
            lockstep.add(peer);
        }
    }

    private void check(String where, int peer, int maxRoundTrips) throws Exception {
        peers.cluster.peers().forEach(each -> peers.cluster.awaitFreeSpace(each, bytes -> bytes > 0));
        // These writes load the classes and open the lasting streams.
        for (int i = 0; i < 5; i++) {
            String name = "first " + i + " at " + peer;
            peers.retry("a write", () -> peers.put(peer, name, name));
        }
        lockstep.stop();
        passTime();
        Counts one = measure(peer, 1);
        Counts many = measure(peer, CLIENTS);
        for (int attempt = 1; attempt < MAX_ATTEMPTS; attempt++) {
            SoftAssertions trial = new SoftAssertions();
            compare(trial, where, one, many, maxRoundTrips);
            if (trial.errorsCollected().isEmpty()) {
                break;
            }
            lockstep.resume();
            Thread.sleep(SETTLING.toMillis());
            lockstep.stop();
            passTime();
            one = one.lowest(measure(peer, 1));
            many = many.lowest(measure(peer, CLIENTS));
        }
        Work free = measureFreely(peer);
        lockstep.resume();
        System.out.printf(
                Locale.ROOT,
                "A PUT of 4 kB under %s: %.1f round trips, %d timers and at most %d fsyncs at a peer before the response.%n"
                        + "  Until idle, with one client: %s; with %d: %s; with those running freely: %s.%n",
                where,
                one.until().hops / 2.0,
                one.until().timers,
                one.until().fsyncsAtAPeer,
                one.each,
                CLIENTS,
                many.each,
                free);
        compare(softly, where, one, many, maxRoundTrips);
    }

    /** The lower bounds fail if a write escapes the counting. */
    private static void compare(SoftAssertions all, String where, Counts one, Counts many, int maxRoundTrips) {
        all.assertThat(one.until().hops / 2.0)
                .as("%s: round trips in series", where)
                .isBetween(1.0, (double) maxRoundTrips);
        all.assertThat(one.until().timers)
                .as("%s: timers that the response waits for", where)
                .isZero();
        all.assertThat(one.until().fsyncsAtAPeer)
                .as("%s: fsyncs at a peer before the response", where)
                .isBetween(1L, 2L);
        all.assertThat(one.each.streams).as("%s: streams opened", where).isZero();
        all.assertThat(many.each.messages)
                .as("%s: messages for each PUT of many clients", where)
                .isPositive()
                .isLessThanOrEqualTo(one.each.messages / 4);
        all.assertThat(many.each.fsyncs)
                .as("%s: fsyncs for each PUT of many clients", where)
                .isPositive()
                .isLessThanOrEqualTo(one.each.fsyncs / 4);
    }

    /** Each client writes twice. No time passes in between, so a timer that only limits a rate is counted too. */
    private Counts measure(int peer, int clients) throws Exception {
        Work before = work();

        Wait first = put(peer, clients);
        lockstep.finishWork();
        Wait second = put(peer, clients);
        passTime();
        return new Counts(first, second, work().since(before, 2 * clients));
    }

    /** How much free-running clients share depends on the machine's speed, so this is only printed. */
    private Work measureFreely(int peer) throws Exception {
        Work before = work();
        lockstep.resume();
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try {
            Callable<Boolean> put = () -> {
                peers.put(
                        peer,
                        UUID.randomUUID().toString(),
                        UUID.randomUUID().toString().repeat(114));
                return true;
            };
            for (Future<Boolean> result : clients.invokeAll(Collections.nCopies(FREE_PUTS, put))) {
                result.get();
            }
        } finally {
            clients.shutdownNow();
        }
        lockstep.stop();
        passTime();
        return work().since(before, FREE_PUTS);
    }

    private Wait put(int peer, int clients) throws Exception {
        List<Long> fsyncs = lockstep.fsyncs();
        List<Lockstep.Step> steps = new ArrayList<>();
        try (PendingPuts puts = new PendingPuts(peers, peer, clients)) {
            lockstep.awaitIdle();
            while (!puts.allSucceeded()) {
                assertThat(steps).as("the steps without a response").hasSizeLessThan(MAX_STEPS);
                steps.add(lockstep.step());
            }
        }
        if (clients == 1) {
            System.out.println("steps until the response: " + steps);
        }
        return new Wait(
                Collections.frequency(steps, Lockstep.Step.BYTES),
                Collections.frequency(steps, Lockstep.Step.TIME),
                fsyncsSince(fsyncs).max().orElseThrow());
    }

    private void passTime() throws IOException, InterruptedException {
        lockstep.finishWork();
        for (Duration time : AFTERWARDS) {
            lockstep.pass(time);
            lockstep.finishWork();
        }
    }

    private LongStream fsyncsSince(List<Long> before) {
        List<Long> now = lockstep.fsyncs();
        return IntStream.range(0, PEERS).mapToLong(peer -> now.get(peer) - before.get(peer));
    }

    /** The counts since the start. Both ends count a stream. A message is one write to a stream, which can carry a batch. */
    private Work work() throws IOException, InterruptedException {
        List<String> metrics = new ArrayList<>();
        for (int peer = 0; peer < PEERS; peer++) {
            String token = peers.cluster.peer(peer).operatorToken();
            metrics.addAll(Rest.send("GET", metricsPorts.get(peer), "/metrics", token)
                    .body()
                    .lines()
                    .toList());
        }
        return new Work(
                sum(metrics, "pinion_network_streams_total") / 2,
                sum(metrics, "pinion_network_writes_total"),
                lockstep.fsyncs().stream().mapToDouble(Long::doubleValue).sum());
    }

    private static double sum(List<String> metrics, String name) {
        double sum = metrics.stream()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
        assertThat(sum).as(name).isPositive();
        return sum;
    }
}
