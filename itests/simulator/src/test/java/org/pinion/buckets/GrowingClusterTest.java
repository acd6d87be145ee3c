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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.buckets.BucketCluster.content;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.spi.ClusterException;
import org.pinion.spi.cluster.PeerRemoval;

/** A bucket that was created in a cluster of one member gets more copies when others join, and fewer when they are removed. */
class GrowingClusterTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @AutoClose
    private BucketCluster buckets;

    private SimulatedCluster cluster;

    private void fillAlone(Mode mode) {
        cluster = new SimulatedCluster(mode, 1);
        buckets = new BucketCluster(cluster, 1);
        buckets.upload(0, "early", 1);
        cluster.settle();
        assertThat(buckets.open(0).bucket().minCopies()).isOne();
    }

    private void join() {
        buckets.restart(cluster.addPeer().index);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void itsObjectsGetTheCopiesOfANewBucket(Mode mode) {
        fillAlone(mode);

        join();
        join();

        cluster.runUntil(
                LIMIT,
                () -> cluster.content.holders(content(1).cid()).size() == 3
                        && cluster.peer(0)
                                        .pin(content(1).cid())
                                        .orElseThrow()
                                        .options()
                                        .replicationMin()
                                == 2);
        assertThat(buckets.open(2).bucket().minCopies()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void theLastMemberAcceptsWritesAgainOnlyOnceTheOtherIsRemoved(Mode mode) {
        fillAlone(mode);
        join();
        cluster.runUntil(LIMIT, () -> buckets.open(0).bucket().minCopies() == 2);
        cluster.peer(1).node.failure = "unplugged";
        assertThatThrownBy(() -> buckets.put(0, "refused", 2)).isInstanceOf(ClusterException.class);

        SimulatedCluster.drain(cluster.peer(0).get(PeerRemoval.class).start(cluster.peer(1).id, true));
        cluster.settle();
        OpenBucket bucket = buckets.open(0);
        bucket.checkWrite("late", Precondition.NONE);

        assertThat(bucket.bucket().minCopies()).isOne();
        buckets.upload(0, "late", 3);
    }

    @Test
    void aWriteNeedsTwoCopiesBeforeTheJobHasRun() {
        fillAlone(Mode.CRDT);
        join();
        cluster.settle();
        cluster.peer(1).node.failure = "unplugged";
        BucketRow row = buckets.tables(0).buckets().scan("").take(1).get(0);
        Bucket forOneMember =
                new Bucket(BucketCluster.BUCKET, "ada", row.bucket().created(), 1, 3, List.of());
        buckets.tables(0).buckets().put(row.key(), new BucketRow(forOneMember, false));
        assertThat(buckets.open(0).bucket().minCopies()).isOne();

        assertThatThrownBy(() -> buckets.put(0, "late", 2)).isInstanceOf(ClusterException.class);
    }

    @Test
    void aChosenMinimumOfOneStays() {
        fillAlone(Mode.CRDT);
        buckets.open(0).setCopies(1, 3);
        buckets.open(0).setCors(List.of());

        join();
        cluster.run(LIMIT);
        buckets.upload(0, "late", 2);

        assertThat(buckets.open(1).bucket().minCopies()).isOne();
        assertThat(cluster.content.holders(content(1).cid())).hasSize(2);
    }
}
