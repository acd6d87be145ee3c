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

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The faults of a {@link RandomRun}. */
final class RandomFaults {
    private final SimulatedCluster cluster;
    private final Consumer<String> log;
    private final Random random;

    /** No protocol survives a majority of wrong clocks, so only this peer's goes wrong. */
    private final int unsynchronized;

    /** The step before which each absent peer does not start. */
    private final Map<SimulatedPeer, Integer> absentUntil = new HashMap<>();

    private int step;

    /** The processes of all peers at the last observation. */
    private List<SimulatedProcess> processes = List.of();

    /** From when every member has the right time, and has heard all others. */
    private Instant clocksKnownFrom = Instant.MIN;

    RandomFaults(SimulatedCluster cluster, Consumer<String> log) {
        this.cluster = cluster;
        this.log = log;
        random = cluster.loop.random;
        unsynchronized = random.nextInt(3);
    }

    void inject(SimulatedPeer peer) {
        Feature feature = Feature.values()[random.nextInt(Feature.values().length)];
        switch (random.nextInt(16)) {
            case 0 -> apply(peer + " is killed", peer::kill);
            case 1 -> peer.beforePinWrite.add(() -> apply(peer + " is killed before it writes a pin", peer::kill));
            case 2 ->
                peer.beforeRecordWrite.add(() -> apply(peer + " is killed before it writes a record", peer::kill));
            case 3 -> cutOff(peer);
            case 4 -> apply(peer + " receives no pins", () -> cluster.pinLog.hold(peer));
            case 5 -> apply(peer + " receives no records", () -> cluster.recordLog.hold(peer));
            case 6 -> fillDisk(peer);
            case 7 -> apply(peer + " stops " + feature, () -> peer.process().stop(feature));
            case 8 -> setClock();
            case 9 -> stayAway(peer);
            case 10 -> cutInTwo();
            case 11 -> losePower();
            default -> heal();
        }
    }

    void cutOff(SimulatedPeer peer) {
        apply(peer + " is cut off", () -> cluster.partition(peer.index));
    }

    void fillDisk(SimulatedPeer peer) {
        apply(peer + " has a full disk", () -> peer.diskFull = true);
    }

    /** Keeps a peer away, or kills all. */
    void interrupt(SimulatedPeer peer) {
        if (random.nextBoolean()) {
            stayAway(peer);
        } else {
            losePower();
        }
    }

    /** Restarts the peers that run. */
    void restartAll() {
        cluster.peers.stream().filter(SimulatedPeer::isUp).forEach(this::restart);
    }

    private void stayAway(SimulatedPeer peer) {
        absentUntil.put(peer, step + random.nextInt(20));
        apply(peer + " is killed and stays away", peer::kill);
    }

    private void cutInTwo() {
        int[] side = IntStream.range(0, cluster.peers.size())
                .filter(any -> random.nextBoolean())
                .toArray();
        apply("the peers " + Arrays.toString(side) + " are cut off", () -> cluster.partition(side));
    }

    /** The peers start again when a step picks them, and so in any order. */
    private void losePower() {
        absentUntil.clear();
        absentUntil.put(cluster.peer(random.nextInt(cluster.peers.size())), step + random.nextInt(20));
        apply("all peers are killed", () -> cluster.peers.forEach(SimulatedPeer::kill));
    }

    /** Counts a step, and starts its peer if that is down and may return. Returns whether the peer can take a command instead. */
    boolean beginStep(SimulatedPeer peer) {
        step++;
        if (peer.isUp()) {
            return peer.process().hasJoined();
        }
        if (step >= absentUntil.getOrDefault(peer, 0)) {
            restart(peer);
        }
        return false;
    }

    /** Of two peers neither can tell which clock is wrong. */
    private void setClock() {
        if (cluster.members().size() < 3) {
            return;
        }
        SimulatedPeer peer = cluster.peer(unsynchronized);
        int days = random.nextInt(4) == 0 ? -40 : 40;
        apply("the clock of " + peer + " is off by " + days + " days", () -> peer.clockOffset = Duration.ofDays(days));
        if (random.nextBoolean()) {
            restart(peer);
        }
    }

    void beginObserving() {
        processes = runningProcesses();
    }

    /** Notes whatever keeps a member from comparing clocks. It runs after every step. */
    void observe() {
        List<SimulatedProcess> running = runningProcesses();
        List<SimulatedPeer> members = cluster.members();
        if (cluster.peers.stream().anyMatch(peer -> !peer.clockOffset.isZero())) {
            clocksKnownFrom = Instant.MAX;
        } else if (!clocksKnownFrom.equals(Instant.MAX)
                && (!running.equals(processes)
                        || !members.stream().allMatch(peer -> cluster.connected(peer, members.get(0))))) {
            clocksKnownFrom = cluster.now().plus(SimulatedCluster.PING.multipliedBy(3));
        }
        processes = running;
    }

    private List<SimulatedProcess> runningProcesses() {
        return cluster.peers.stream()
                .filter(SimulatedPeer::isUp)
                .map(SimulatedPeer::process)
                .toList();
    }

    boolean areClocksKnownSince(Instant time) {
        return !time.isBefore(clocksKnownFrom);
    }

    private void apply(String text, Runnable fault) {
        log.accept(text);
        fault.run();
    }

    private void restart(SimulatedPeer peer) {
        peer.diskFull = false;
        if (!cluster.lost.contains(peer)) {
            apply(peer + " starts", peer::start);
        }
    }

    void heal() {
        log.accept("all faults end");
        cluster.partition();
        cluster.pinLog.release();
        cluster.recordLog.release();
        List<SimulatedPeer> peers = new ArrayList<>(cluster.peers);
        peers.removeAll(cluster.lost);
        Collections.shuffle(peers, random);
        for (SimulatedPeer peer : peers) {
            peer.diskFull = false;
            peer.clockOffset = Duration.ZERO;
            peer.beforePinWrite.clear();
            peer.beforeRecordWrite.clear();
            if (!peer.isUp()) {
                peer.start();
            }
            peer.features.forEach(peer.process()::start);
        }
    }
}
