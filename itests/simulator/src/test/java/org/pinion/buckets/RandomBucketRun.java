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
package org.pinion.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.MajorityFaults;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.access.internal.ObjectCount;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimTable;

/** One seed of concurrent requests for a few keys, through {@link MajorityFaults}. Even seeds run CRDT, and odd ones Raft. */
final class RandomBucketRun {
    private static final List<Integer> PEERS = List.of(2, 3, 3, 3, 3, 4);
    private static final int STEPS = 60;

    /** Waiting for the owners that crashes have left costs more than all else, so one run in so many does it. */
    private static final int RUNS_PER_LONG_END = 16;

    private final List<String> steps;
    private final Random random;
    private final BucketCluster buckets;
    private final SimulatedCluster cluster;
    private final MajorityFaults faults;
    private final RandomBucketRequests requests;

    private RandomBucketRun(SimulatedCluster cluster, Random random, List<String> steps) {
        this.cluster = cluster;
        this.random = random;
        this.steps = steps;
        cluster.joining = random.nextBoolean();
        buckets = new BucketCluster(cluster, oneOf(PEERS));
        log(cluster.peers.size() + " peers that " + (cluster.joining ? "join" : "list each other"));
        // A removal has to leave enough peers for a write.
        buckets.open(0).setCopies(cluster.peers.size() == 2 ? 1 : 2, 3);
        faults = new MajorityFaults(cluster, random, peer -> buckets.restart(peer.index), this::log);
        requests = new RandomBucketRequests(buckets, this::log);
    }

    /** Fails with a summary in the first line, followed by the steps. */
    static void run(long seed) {
        List<String> steps = new ArrayList<>();
        SimulatedCluster.Mode mode = seed % 2 == 0 ? SimulatedCluster.Mode.CRDT : SimulatedCluster.Mode.RAFT;
        try (SimulatedCluster cluster = new SimulatedCluster(mode, seed)) {
            // The first values of Random hardly differ between neighbouring seeds.
            new RandomBucketRun(cluster, new Random(new SplittableRandom(seed).nextLong()), steps).run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed " + seed + " (" + mode + "): "
                            + String.valueOf(e.getMessage()).strip().replaceAll("\\s+", " ") + "\n"
                            + String.join("\n", steps),
                    e);
        }
    }

    private void log(String text) {
        steps.add(cluster.now().toString().substring(11) + " " + text);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String anyKey() {
        return oneOf(RandomBucketRequests.KEYS);
    }

    private void run() {
        List<Consumer<SimulatedPeer>> faultKinds = new ArrayList<>(Collections.nCopies(4, faults::interrupt));
        // Some runs have few kinds of faults, so that those meet often.
        Stream.<Consumer<SimulatedPeer>>of(this::remove, faults::saveOrRestore, this::changeDisk)
                .filter(kind -> random.nextBoolean())
                .forEach(faultKinds::add);
        for (int step = 0; step < STEPS; step++) {
            SimulatedPeer peer = oneOf(cluster.peers);
            if (!peer.isUp()) {
                if (random.nextInt(3) == 0) {
                    faults.start(peer);
                }
            } else if (random.nextInt(4) == 0) {
                oneOf(faultKinds).accept(peer);
            } else if (peer.process().hasJoined()) {
                request(peer);
            }
            cluster.run(Duration.ofMillis(random.nextInt(random.nextInt(6) == 0 ? 12_000 : 600)));
            requests.check();
            if (step % 4 == 0) {
                peer.node.collectGarbage().close();
            }
        }
        faults.heal();
        checkHealed();
    }

    private void request(SimulatedPeer peer) {
        int choice = random.nextInt(16);
        if (choice < 8) {
            var unused = requests.write(peer, anyKey(), choice < 2);
        } else if (choice < 11) {
            var unused = requests.read(peer, anyKey());
        } else if (choice < 13) {
            var unused = requests.list(peer);
        } else if (choice == 13 || requests.revoked.isEmpty()) {
            requests.revoke(peer);
        } else {
            var unused = requests.useRevoked(peer, requests.revoked.get(requests.revoked.size() - 1));
        }
    }

    /** Later writes would hide what a removal has undone, so some runs look at once. */
    private void remove(SimulatedPeer peer) {
        faults.remove(peer, this::request);
        if (random.nextBoolean()) {
            faults.heal();
            cluster.run(SimulatedCluster.PING.multipliedBy(3));
            checkReads();
        }
    }

    /** Fills or frees a disk among the other faults, or shows that one full member alone stops neither reads nor deletions. */
    private void changeDisk(SimulatedPeer peer) {
        if (peer.diskFull || random.nextBoolean()) {
            faults.setFull(peer, !peer.diskFull);
            return;
        }
        faults.heal();
        cluster.run(SimulatedCluster.PING.multipliedBy(2));
        List<SimulatedPeer> members = faults.staying();
        SimulatedPeer full = oneOf(members);
        faults.setFull(full, true);
        String key = anyKey();
        members.forEach(member -> {
            var unused = requests.write(member, key, false);
        });
        cluster.run(Duration.ofSeconds(2));
        assertSucceeds("a read at the full " + full, requests.read(full, key));
        assertSucceeds("a listing at the full " + full, requests.list(full));
        for (SimulatedPeer member : List.of(oneOf(members), full)) {
            assertSucceeds(
                    "a deletion at " + member + " while " + full + " is full", requests.write(member, anyKey(), true));
        }
        assertSucceeds("a listing at the full " + full, requests.list(full));
    }

    private static void assertSucceeds(String what, CompletableFuture<?> request) {
        try {
            SimulatedCluster.await(request);
        } catch (ClusterException e) {
            throw new AssertionError(what + " fails: " + e.getMessage(), e);
        }
    }

    private void checkHealed() {
        boolean endsOrphans = random.nextInt(RUNS_PER_LONG_END) == 0;
        // The requests that are still waiting for their copies end in this time.
        cluster.run(endsOrphans ? OrphanWatch.AGE.plusMinutes(30) : Duration.ofMinutes(3));
        checkReads();
        assertEventually(() -> faults.staying().forEach(member -> checkRecords(member, endsOrphans)));
        if (!endsOrphans) {
            // Skipped time is uptime, so the orphans end too, and the retention of those ends has to pass as well.
            log("the orphans reach their age");
            cluster.skip(OrphanWatch.AGE.plusMinutes(30));
            assertEventually(() -> faults.staying().forEach(member -> checkRecords(member, true)));
        }
        log("the clocks pass the retention of the ends");
        buckets.cluster.skip(Duration.ofDays(31));
        assertEventually(() -> faults.staying().forEach(member -> checkNothingRemains(member, endsOrphans)));
        checkReads();
    }

    private void checkReads() {
        for (SimulatedPeer member : faults.staying()) {
            assertSucceeds("a listing at " + member, requests.list(member));
            for (String accessKey : List.copyOf(requests.revoked)) {
                var ended = requests.useRevoked(member, accessKey)
                        .handle((served, refusal) -> refusal == null ? "served" : refusal.getMessage());
                assertThat(SimulatedCluster.await(ended))
                        .as("the revoked %s at %s", accessKey, member)
                        .contains("revoked");
            }
        }
        requests.check();
    }

    /** A task that has failed is repeated within a quarter of an hour. */
    private void assertEventually(Runnable check) {
        for (Instant end = cluster.in(Duration.ofMinutes(20)); ; cluster.run(Duration.ofSeconds(20))) {
            try {
                check.run();
                return;
            } catch (AssertionError notYet) {
                if (cluster.now().isAfter(end)) {
                    throw notYet;
                }
            }
        }
    }

    private void checkRecords(SimulatedPeer member, boolean endsOrphans) {
        BucketReader records = buckets.tables(member.index).local();
        List<ObjectVersion> versions = SimulatedCluster.drain(records.scan("o", ""));
        List<ClaimRow> claims = SimulatedCluster.drain(records.claims().rows("", ""));
        List<ClaimRow> owners = claims.stream()
                .filter(row -> row.claim().type() != Claim.Type.EMPTY)
                .toList();
        assertThat(buckets.rows(member.index, ClaimTable.PLACES))
                .as("the places at %s", member)
                .containsExactlyInAnyOrderElementsOf(claims.stream()
                        .map(row -> ObjectRows.KIND + "/" + row.claim().key())
                        .toList());
        assertThat(claims)
                .allMatch(row -> records.claims()
                        .find(row.claim().key())
                        .orElseThrow()
                        .place()
                        .equals(row.place()));
        List<ObjectVersion> pinned =
                versions.stream().filter(ObjectVersion::hasPin).toList();
        assertThat(versions)
                .as("the versions at %s", member)
                .allMatch(records::isLive)
                .extracting(ObjectVersion::slot)
                .doesNotHaveDuplicates();
        assertThat(owners)
                .as("the owners at %s", member)
                .filteredOn(owner -> endsOrphans || !owner.place().startsWith(ObjectRows.PENDING))
                .extracting(owner -> owner.claim().key())
                .containsExactlyInAnyOrderElementsOf(
                        pinned.stream().map(ObjectVersion::claimKey).toList());
        assertThat(member.operator().list().stream().map(Pin::cid))
                .as("the pins at %s", member)
                .filteredOn(cid -> !hasUnknownOwner(records, cid))
                .containsExactlyInAnyOrderElementsOf(
                        owners.stream().map(owner -> owner.claim().cid()).toList());
        pinned.forEach(version -> assertThat(cluster.content.holders(version.cid()))
                .as("the holders of %s", version.object().content().etag())
                .hasSizeGreaterThanOrEqualTo(Math.min(2, cluster.peers.size() - 1)));
        checkCounters(member, versions, owners);
    }

    private void checkCounters(SimulatedPeer member, List<ObjectVersion> versions, List<ClaimRow> owners) {
        BucketReader records = buckets.tables(member.index).local();
        BucketUsage usage = new BucketUsage(buckets.tables(member.index));
        long bytes = versions.stream()
                .mapToLong(version -> version.object().content().size())
                .sum();
        assertThat(List.of(
                        usage.objectsOf("ada").orElseThrow(),
                        usage.allObjects().orElseThrow(),
                        usage.objectsIn(
                                records.buckets().scan("").take(1).get(0).bucket())))
                .as("the counters at %s", member)
                .containsOnly(new ObjectCount(versions.size(), bytes));
        assertThat(buckets.chargedBytes(member.index, "ada"))
                .as("the owned bytes at %s", member)
                .isEqualTo(owners.stream().mapToLong(ClaimRow::chargedBytes).sum());
    }

    /** A removed peer's pin can outlast the record of its unfinished write. An owner that is not known to have ended keeps its pin. */
    private boolean hasUnknownOwner(BucketReader records, Cid cid) {
        SimulatedPeer writer = requests.unfinished.get(cid);
        return writer != null
                && !faults.staying().contains(writer)
                && records.claims().withCid(cid, "").take(1).isEmpty()
                && !records.claims().hasEnds(cid);
    }

    private void checkNothingRemains(SimulatedPeer member, boolean endsOrphans) {
        assertThat(buckets.rows(member.index, ClaimTable.ENDS))
                .as("the ends at %s", member)
                .isEmpty();
        assertThat(buckets.tasks(member.index))
                .as("the tasks at %s", member)
                .filteredOn(task -> endsOrphans || !task.contains(SweepTask.Kind.OWNER + ":"))
                .isEmpty();
        assertThat(member.node.receipts.list())
                .as("the receipts at %s", member)
                .matches(left -> !endsOrphans || left.isEmpty());
        assertThat(buckets.localRows(member.index, "records/d"))
                .as("the tombstones at %s", member)
                .isEmpty();
    }
}
