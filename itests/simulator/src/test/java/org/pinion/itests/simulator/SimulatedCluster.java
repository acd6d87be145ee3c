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
package org.pinion.itests.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.Folders;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.state.JsonOfflineState;
import org.pinion.state.JsonPinText;
import org.pinion.toolkit.internal.RemovalState;

/**
 * Several peers in one process, with the real bundles over a simulated clock, network, disk, IPFS node and replication. Time passes only
 * while the test waits, in {@link #run} or in a call that blocks. A test uses one cluster at a time, and closes it.
 */
public final class SimulatedCluster implements AutoCloseable {
    public static final Duration PING = Duration.ofSeconds(5);

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration POLL = Duration.ofMillis(100);

    /** The consensus. */
    public enum Mode {
        CRDT,
        RAFT
    }

    /** The consensus that runs, or ran last. Only a swap changes it. */
    public Mode mode;

    /** Whether the peers that start afterwards can swap their consensus. */
    public boolean swaps;

    /** How often the consensus has changed. */
    public int completedSwaps;

    public final List<SimulatedPeer> peers = new ArrayList<>();
    public final SimulatedContent content = new SimulatedContent(this);

    /** Carries the changes of the pin set. */
    public final ReplicationLog pinLog = new ReplicationLog(this);

    /** Carries the changes of records. Under Raft it is the same log. */
    public Replication recordLog;

    final RecordExchange recordExchange = new RecordExchange(this);

    /** Applies to the peers that start afterwards. */
    public boolean repinning = true;
    /** Under CRDT, the conditional writes of a peer within this time share a commit. */
    public Duration commitTime = Duration.ZERO;

    /**
     * Whether the peers that start afterwards join, and admit each other by the secret, as a new service.json says. The first peer founds
     * the cluster. Otherwise all peers are in {@code trusted_peers}.
     */
    public boolean joining;

    /** Whether the peers that start afterwards run the checks behind {@link ClusterHealth}. */
    public boolean checksHealth;

    /** Returns what is wrong with a conditional write. The test fails if the consensus accepts such a write. */
    BiFunction<SimulatedPeer, PinWrite, Optional<String>> writeCheck = (writer, write) -> Optional.empty();

    final EventLoop loop;
    final Path folder;

    /** The peers that have left Raft's configuration. */
    final Set<PeerId> removed = new HashSet<>();

    /** The peers whose removal all members know of, and those that are lost for good. */
    final Set<SimulatedPeer> former = new HashSet<>();

    /** The machines that never start again. */
    final Set<SimulatedPeer> lost = new HashSet<>();

    private final Map<String, Map<String, Object>> sections = new HashMap<>();
    private Set<SimulatedPeer> isolated = Set.of();

    public SimulatedCluster(Mode mode, long seed) {
        this.mode = mode;
        loop = new EventLoop(seed);
        recordLog = mode == Mode.RAFT ? pinLog : recordExchange;
        try {
            folder = Files.createTempDirectory("pinion-simulator");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        section("allocator.balanced").put("allocate.by", "freespace");
        section("informer.disk").put("metric.ttl", "10s");
    }

    /** The changed properties of a section of service.json, for the bundles that start afterwards. */
    public Map<String, Object> section(String label) {
        return sections.computeIfAbsent(label, none -> new HashMap<>());
    }

    /** A peer that has not started yet. Peers are ordered by their IDs. */
    public SimulatedPeer addPeer() {
        SimulatedPeer peer = new SimulatedPeer(this, peers.size());
        peers.add(peer);
        return peer;
    }

    /** As {@link #addPeer}, but outside of Raft's configuration until a member adds it. */
    public SimulatedPeer addOutsider() {
        SimulatedPeer peer = addPeer();
        removed.add(peer.id);
        return peer;
    }

    /** Starts more peers, and lets all hear of each other. */
    public SimulatedCluster start(int count) {
        for (SimulatedPeer peer : Stream.generate(this::addPeer).limit(count).toList()) {
            if (joining && peer.index == 0) {
                peer.allowFounding();
            } else if (joining) {
                peer.bootstrap.add(peer(0));
            }
        }
        peers.subList(peers.size() - count, peers.size()).forEach(SimulatedPeer::start);
        run(PING.multipliedBy(2).plusSeconds(1));
        return this;
    }

    public SimulatedPeer peer(int index) {
        return peers.get(index);
    }

    public SimulatedPeer peer(PeerId id) {
        return peers.stream().filter(peer -> peer.id.equals(id)).findFirst().orElseThrow();
    }

    /** Stops all peers, replaces their pin sets but not their records, and starts them again. */
    public void importOffline(List<Pin> pins) {
        byte[] text = pins.stream()
                .map(new JsonPinText()::line)
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
        for (SimulatedPeer peer : peers) {
            peer.kill();
            try {
                new JsonOfflineState().importFrom(peer.disk, new ByteArrayInputStream(text), privacy -> {});
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        peers.forEach(SimulatedPeer::start);
    }

    /** Cuts these peers off from the others; none heals the partition. */
    public void partition(int... side) {
        isolated = IntStream.of(side).mapToObj(this::peer).collect(Collectors.toSet());
        replicate();
    }

    public boolean connected(SimulatedPeer one, SimulatedPeer other) {
        return one.isUp() && other.isUp() && isolated.contains(one) == isolated.contains(other);
    }

    /** The peers that are expected to get every change. */
    List<SimulatedPeer> members() {
        return peers.stream().filter(peer -> !former.contains(peer)).toList();
    }

    /** The members that serve clients. */
    List<SimulatedPeer> open() {
        return members().stream()
                .filter(peer -> peer.isUp() && peer.process().hasJoined())
                .toList();
    }

    List<SimulatedPeer> voters() {
        return peers.stream().filter(peer -> !removed.contains(peer.id)).toList();
    }

    boolean hasQuorum(SimulatedPeer peer) {
        List<SimulatedPeer> voters = voters();
        return voters.contains(peer)
                && 2 * voters.stream().filter(other -> exchanges(peer, other)).count() > voters.size();
    }

    /** Whether two peers are connected, and no swap has stopped the consensus of either. */
    boolean exchanges(SimulatedPeer one, SimulatedPeer other) {
        return connected(one, other) && one.runsConsensus() && other.runsConsensus();
    }

    /** Notes that a peer starts an engine. The first one of another kind begins a new history, which must be the only one. */
    void engineStarts(Mode engine) {
        if (engine != mode) {
            assertThat(peers).as("the peers that still run %s", mode).noneMatch(SimulatedPeer::runsConsensus);
            mode = engine;
            completedSwaps++;
            recordLog = engine == Mode.RAFT ? pinLog : recordExchange;
            pinLog.clear();
            peers.forEach(peer -> peer.applied.clear());
        }
    }

    void replicate() {
        pinLog.deliver();
        recordLog.deliver();
    }

    /** Whether every member has every change. */
    public boolean isConverged() {
        members().stream().filter(SimulatedPeer::isUp).forEach(peer -> peer.owesPins = isRestoringPins(peer));
        return pinLog.isDelivered()
                && recordLog.isDelivered()
                && members().stream().noneMatch(peer -> peer.owesPins);
    }

    private static boolean isRestoringPins(SimulatedPeer peer) {
        return peer.process().consensus instanceof RemovalState state
                && state.digest().equals(RemovalState.PENDING);
    }

    /** How long a message takes. */
    Duration latency() {
        return Duration.ofMillis(1 + loop.random.nextInt(20));
    }

    /** The true time. */
    public Instant now() {
        return START.plusNanos(loop.nanos());
    }

    /** A time in whole seconds, as pins store it. */
    public Instant in(Duration duration) {
        return now().plus(duration).truncatedTo(ChronoUnit.SECONDS);
    }

    /** Advances the clocks and the uptime of all peers at once, and then lets them hear each other again. */
    public void skip(Duration time) {
        loop.skippedNanos += time.toNanos();
        peers.forEach(peer -> peer.clockOffset = peer.clockOffset.plus(time));
        run(PING.multipliedBy(3));
    }

    public void run(Duration time) {
        loop.await(new CompletableFuture<>(), time);
    }

    /** Runs until a condition holds, and fails if that takes longer than the limit. */
    public void runUntil(Duration limit, BooleanSupplier condition) {
        for (Instant end = now().plus(limit); !condition.getAsBoolean(); run(POLL)) {
            assertThat(now()).as("a condition within %s", limit).isBefore(end);
        }
    }

    /** Lets the background work finish. */
    public void settle() {
        run(Duration.ofMinutes(1));
    }

    /** Runs until a stage completes, and returns its result. */
    public static <T> T await(CompletionStage<T> stage) {
        return Waits.await(stage, Duration.ofMinutes(15), "a call");
    }

    public static <T> List<T> drain(Cursor<T> cursor) {
        List<T> all = new ArrayList<>();
        try (cursor) {
            for (T one = cursor.next(); one != null; one = cursor.next()) {
                all.add(one);
            }
        }
        return all;
    }

    @Override
    public void close() {
        loop.close();
        try {
            Folders.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
