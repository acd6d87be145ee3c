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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.pintracker.common.AbstractTracker;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.internal.NodeReceipts;
import org.pinion.toolkit.internal.UserTrash;

/** What one object costs each peer under Raft, until the cluster has been idle for a minute. NodeReceiptsTest counts the rows of the node. */
class ObjectCountsTest {
    private static final Cid CONTENT = BucketCluster.content(1).cid();
    private static final String KEY = "the counted key";
    private static final Duration IDLE = Duration.ofMinutes(1);

    @AutoClose
    private final BucketCluster buckets = new BucketCluster(SimulatedCluster.Mode.RAFT, 1);

    private final SimulatedCluster cluster = buckets.cluster;

    @BeforeEach
    void writeTheFirstRowsOfTheTables() {
        buckets.upload(0, "other", 9);
        buckets.upload(0, "gone", 8);
        buckets.open(0).remove(List.of("gone"));
        cluster.run(IDLE.multipliedBy(4));
    }

    /** The rows that name the object or its content, at each peer. The totals and positions are left out, which all objects of a batch share. */
    private List<List<String>> rowsOf(Runnable request) {
        List<List<String>> all = new ArrayList<>();
        for (SimulatedPeer peer : cluster.peers) {
            List<String> rows = new ArrayList<>();
            all.add(rows);
            peer.afterDiskWrite = batch -> batch.changes().stream()
                    .filter(row -> namesTheObject(row.key()) || (row.value() != null && namesTheObject(row.value())))
                    .forEach(row -> rows.add(row.space() + " " + text(row.key()).replaceAll("(?s)[^a-z/-].*", "")));
        }
        request.run();
        cluster.run(IDLE);
        return all;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static boolean namesTheObject(byte[] bytes) {
        return Stream.of(text(CONTENT.bytes()), CONTENT.toString(), ClaimTable.keyOf(CONTENT, ""), KEY)
                .anyMatch(text(bytes)::contains);
    }

    @Test
    void aPutWritesNineRowsBesideThoseOfTheNode() {
        assertThat(rowsOf(() -> buckets.upload(1, KEY, 1)))
                .allSatisfy(rows -> assertThat(rows).hasSize(9));
    }

    @Test
    void aDeletionWritesEighteenRows() {
        buckets.upload(1, KEY, 1);
        cluster.run(IDLE);

        assertThat(rowsOf(() -> buckets.open(1).remove(List.of(KEY))))
                .allSatisfy(rows -> assertThat(rows).hasSize(18));
    }

    @Test
    void aSharedPinListsTheObjectWhenItsWriteSucceeds() {
        cluster.peer(0).operator().pin(Pin.of(CONTENT, PinOptions.NONE));
        cluster.settle();

        buckets.upload(1, KEY, 1);

        assertThat(OwnerMarks.of(
                                cluster.peer(1).get(PinState.class).get(CONTENT).orElseThrow())
                        .listed())
                .hasSize(1);
    }

    @Test
    void anEqualObjectOfTheSameBucketWritesNoPin() {
        buckets.upload(1, "first", 1);
        cluster.run(IDLE);

        assertThat(rowsOf(() -> buckets.upload(2, KEY, 1)))
                .allSatisfy(rows -> assertThat(rows).noneMatch(row -> row.startsWith("PINS")));
    }

    @Test
    void noTrackerQueuesThePinOfAPut() {
        List<TrackerStatus> statuses = new ArrayList<>();
        cluster.peers.forEach(peer -> ((AbstractTracker) peer.get(PinTracker.class))
                .addListener((cid, status, error, attempts) -> statuses.add(status)));

        buckets.upload(1, KEY, 1);
        cluster.run(IDLE);

        assertThat(statuses).containsExactly(TrackerStatus.PINNED, TrackerStatus.PINNED, TrackerStatus.PINNED);
    }

    @Test
    void noTrackerQueuesThePinOfARestore() {
        buckets.upload(1, KEY, 1);
        cluster.run(IDLE);
        buckets.open(1).remove(List.of(KEY));
        cluster.run(IDLE);
        List<TrackerStatus> statuses = new ArrayList<>();
        cluster.peers.forEach(peer -> ((AbstractTracker) peer.get(PinTracker.class))
                .addListener((cid, status, error, attempts) -> statuses.add(status)));

        BucketCluster.restore(cluster.peer(1).operator(), "pin=photos/" + KEY);
        cluster.run(IDLE);

        assertThat(statuses).containsExactly(TrackerStatus.PINNED, TrackerStatus.PINNED, TrackerStatus.PINNED);
        assertThat(cluster.peers).allMatch(peer -> peer.node.receipts.list().isEmpty());
    }

    @Test
    void aHolderWhoseBlocksArriveAfterThePinDoesNotFetchThem() {
        SimulatedPeer slow = cluster.peer(2);
        NodeReceipts real = slow.node.receipts;
        slow.override(NodeReceipts.class, "store", arguments -> {
            Waits.pause(Duration.ofMillis(300), new CompletableFuture<>());
            @SuppressWarnings("unchecked")
            List<NodeReceipts.Dag> dags = (List<NodeReceipts.Dag>) arguments[0];
            return real.store(dags);
        });
        int fetches = slow.node.fetches;

        buckets.upload(0, KEY, 1);
        cluster.run(Duration.ofMillis(800));

        assertThat(slow.node.pins).containsKey(CONTENT);
        assertThat(slow.node.fetches).isEqualTo(fetches);
    }

    @Test
    void aHolderWhoseBlocksNeverArriveFetchesThem() {
        SimulatedPeer refusing = cluster.peer(2);
        refusing.override(NodeReceipts.class, "store", arguments -> {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the node is busy");
        });

        buckets.upload(0, KEY, 1);
        cluster.run(Duration.ofSeconds(2));

        assertThat(refusing.node.pins).containsKey(CONTENT);
    }

    @Test
    void theTrashOfAUserIsCountedFromTheFirstQuestionOn() {
        UserTrash trash = cluster.peer(2).get(UserTrash.class);
        List<String> keys =
                IntStream.range(100, 1300).mapToObj(Integer::toString).toList();
        keys.forEach(key -> buckets.upload(0, key, Integer.parseInt(key)));
        buckets.open(0).remove(keys);
        cluster.run(IDLE);
        assertThat(buckets.localRows(2, "ledger/trash/")).isEmpty();

        assertThat(trash.bytesOf("ada")).isEqualTo(1201 * 1000);

        buckets.open(0).remove(List.of("other"));
        cluster.run(IDLE);
        assertThat(trash.bytesOf("ada")).isEqualTo(1202 * 1000);
    }
}
