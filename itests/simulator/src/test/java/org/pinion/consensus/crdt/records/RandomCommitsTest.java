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
package org.pinion.consensus.crdt.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pinion.itests.simulator.PeerImage;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordListener;

/**
 * Commits on a CRDT cluster through crashes, partitions, full disks, old disks, wrong clocks, removals and the collection of tombstones. Each
 * commit adds a pair of records and may delete an earlier pair.
 */
class RandomCommitsTest {
    private static final int STEPS = 80;

    /** A page has room for about two pairs. */
    private static final String VALUE = "x".repeat(30_000);

    private final Set<String> acknowledged = new TreeSet<>();
    private final Set<String> deletionBegun = new HashSet<>();
    private final Set<String> deleted = new TreeSet<>();
    private final Map<Integer, PeerImage> images = new HashMap<>();
    private RecordsCluster records;
    private SimulatedCluster cluster;
    private Random random;
    private int pairs;
    private int removed = -1;

    static LongStream seeds() {
        long first = Long.getLong("pinion.seed", 0);
        return LongStream.range(first, first + Integer.getInteger("pinion.commit.seeds", 6));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("slow")
    void noPeerShowsHalfOfACommitAndAcknowledgedOnesStay(long seed) {
        random = new Random(seed);
        try (RecordsCluster started = new RecordsCluster(2 + (int) (seed % 4), seed)) {
            records = started;
            cluster = started.cluster;
            cluster.peers.forEach(this::watch);
            for (int step = 0; step < STEPS; step++) {
                step(cluster.peer(random.nextInt(cluster.peers.size())));
                cluster.run(Duration.ofMillis(random.nextInt(random.nextInt(8) == 0 ? 20_000 : 100)));
            }
            heal();
            if (removed >= 0) {
                readmit();
            }
            records.collect();
            records.collect();

            for (SimulatedPeer peer : cluster.peers) {
                check(peer, records.stored(peer.index).keySet(), acknowledged, deleted);
                assertThat(records.stored(peer.index).keySet())
                        .isEqualTo(records.stored(0).keySet());
                assertThat(records.tombstones(peer.index))
                        .as("the tombstones at %s", peer)
                        .isZero();
                assertThat(records.rows(peer.index)).as("the rows at %s", peer).isEqualTo(records.rows(0));
            }
            assumeFalse(acknowledged.isEmpty(), "the faults of this seed let no commit reach a majority");
        }
    }

    private void step(SimulatedPeer peer) {
        int choice = random.nextInt(50);
        if (!peer.isUp()) {
            start(peer);
        } else if (choice < 3) {
            peer.kill();
        } else if (choice < 5) {
            cluster.partition(peer.index);
        } else if (choice < 9) {
            cluster.partition();
        } else if (choice < 12) {
            peer.diskFull = !peer.diskFull && random.nextBoolean();
        } else if (choice < 13) {
            peer.clockOffset = Duration.ofMinutes(random.nextInt(120) - 60L);
        } else if (choice < 15) {
            images.put(peer.index, PeerImage.of(peer));
        } else if (choice < 17) {
            restoreAfterCollection(peer);
        } else if (choice < 18) {
            remove(peer);
        } else if (choice < 40) {
            commit(peer);
        } else {
            read(peer);
        }
    }

    private void start(SimulatedPeer peer) {
        boolean isFull = peer.diskFull;
        peer.diskFull = false;
        peer.start();
        peer.diskFull = isFull;
        watch(peer);
    }

    /** Listeners run after each write, so they see every state that a reader can. */
    private void watch(SimulatedPeer peer) {
        peer.process().services.put(RecordListener.class, (table, key) -> {
            Set<String> keys = new HashSet<>();
            try {
                peer.get(ClusterRecords.class).scan(RecordsCluster.TABLE, "").forEach(row -> keys.add(row.key()));
            } catch (ClusterException stillReceiving) {
                return;
            }
            check(peer, keys, Set.of(), Set.of());
        });
    }

    private void heal() {
        cluster.partition();
        cluster.peers.forEach(peer -> peer.diskFull = false);
        cluster.peers.stream().filter(peer -> !peer.isUp()).forEach(this::start);
        cluster.settle();
    }

    /** A majority is only as good as its disks, so the others have everything before one is replaced. */
    private void restoreAfterCollection(SimulatedPeer peer) {
        PeerImage image = images.get(peer.index);
        if (image != null && removed < 0) {
            heal();
            records.collect();
            image.restore();
            start(peer);
            cluster.run(SimulatedCluster.PING.multipliedBy(3));
        }
    }

    /** Whoever is reachable, a member distrusts the last peer, which commits nothing from then on. */
    private void remove(SimulatedPeer at) {
        int last = cluster.peers.size() - 1;
        if (removed < 0
                && at.index != last
                && last >= 2
                && at.get(ClusterRecords.class).unavailable().isEmpty()) {
            removed = last;
            images.clear();
            cluster.peer(last).kill();
            records.distrust(at.index, last);
        }
    }

    private void readmit() {
        records.collect();
        for (int peer = 0; peer < removed; peer++) {
            check(cluster.peer(peer), records.stored(peer).keySet(), acknowledged, deleted);
        }
        records.trust(0, removed);
        cluster.settle();
    }

    private void commit(SimulatedPeer peer) {
        if (peer.index == removed) {
            return;
        }
        List<String> candidates = List.copyOf(acknowledged);
        String victim =
                candidates.isEmpty() || random.nextBoolean() ? "" : candidates.get(random.nextInt(candidates.size()));
        String added = victim.isEmpty() || random.nextBoolean() ? "pair" + ++pairs : "";
        RecordCommit.Durability durability =
                random.nextInt(4) == 0 ? RecordCommit.Durability.LOCAL : RecordCommit.Durability.MAJORITY;
        deletionBegun.add(victim);
        var unused = peer.process().call(() -> {
            // As a bucket does, it deletes only what it has read.
            if (!victim.isEmpty() && !records.read(peer.index).containsKey(victim + " a")) {
                return null;
            }
            List<RecordCommit.Write> writes = new ArrayList<>();
            for (String half : List.of(" a", " b")) {
                Stream.of(added)
                        .filter(pair -> !pair.isEmpty())
                        .forEach(pair -> writes.add(RecordsCluster.put(pair + half, VALUE)));
                Stream.of(victim)
                        .filter(pair -> !pair.isEmpty())
                        .forEach(pair -> writes.add(RecordsCluster.delete(pair + half)));
            }
            if (records.commit(peer.index, durability, writes.toArray(RecordCommit.Write[]::new))
                    == RecordCommit.Outcome.STORED_AT_MAJORITY) {
                acknowledged.add(added);
                acknowledged.remove("");
                deleted.add(victim);
            }
            return null;
        });
    }

    private void read(SimulatedPeer peer) {
        Set<String> present = Set.copyOf(acknowledged);
        Set<String> absent = Set.copyOf(deleted);
        try {
            Set<String> keys = records.read(peer.index).keySet();
            if (removed < 0) {
                // A reader at other members takes several pages, between which a commit can arrive.
                checkAcknowledged(peer, keys, present, absent);
            }
        } catch (ClusterException e) {
            assertThat(e.code().retryable()).as(e.getMessage()).isTrue();
        }
    }

    private void check(SimulatedPeer peer, Set<String> keys, Set<String> present, Set<String> absent) {
        assertThat(keys)
                .as("both halves at %s", peer)
                .allMatch(key -> keys.contains(key.replace(" a", " b")) && keys.contains(key.replace(" b", " a")));
        checkAcknowledged(peer, keys, present, absent);
    }

    private void checkAcknowledged(SimulatedPeer peer, Set<String> keys, Set<String> present, Set<String> absent) {
        assertThat(present)
                .as("the acknowledged pairs at %s", peer)
                .allMatch(pair -> deletionBegun.contains(pair) || keys.contains(pair + " a"));
        assertThat(absent).as("the deleted pairs at %s", peer).noneMatch(pair -> keys.contains(pair + " a"));
    }
}
