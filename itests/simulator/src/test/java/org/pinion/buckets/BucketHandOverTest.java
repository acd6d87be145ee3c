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
import static org.pinion.buckets.BucketCluster.ADA;
import static org.pinion.buckets.BucketCluster.BUCKET;
import static org.pinion.buckets.BucketCluster.content;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.Upload;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.toolkit.claim.Claims;

/** Buckets change their user without losing an object, an upload or their history. */
class BucketHandOverTest {
    private static final Caller BOB = Caller.user("bob", Role.OWN, "key");

    private static List<String> handOver(BucketCluster buckets, int peer, String from, String to) {
        return buckets.cluster.peer(peer).get(Claims.class).handOver(from, to);
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    @Tag("slow")
    void aRepetitionCompletesAHandoverThatCrashedAtAnyWrite(SimulatedCluster.Mode mode) {
        int writes = 0;
        while (crashesAfter(mode, writes)) {
            writes++;
        }
        assertThat(writes).isGreaterThan(4);
    }

    private static boolean crashesAfter(SimulatedCluster.Mode mode, int writes) {
        try (BucketCluster buckets = new BucketCluster(mode, writes)) {
            SimulatedCluster cluster = buckets.cluster;
            buckets.put(0, "a", 1);
            Instant then = cluster.now();
            cluster.run(Duration.ofSeconds(1));
            buckets.put(0, "a", 2);
            buckets.open(0).put("empty", BucketCluster.empty(), Precondition.NONE);
            Upload upload = buckets.open(0).beginUpload("large", Map.of());
            buckets.open(0).putPart(upload, 1, content(3));
            cluster.settle();
            Map<String, ObjectContent> before = buckets.objects(0, ADA, BUCKET);
            Set<Cid> kept = Set.of(content(2).cid(), content(3).cid());
            SimulatedPeer peer = cluster.peer(1);
            IntStream.range(0, writes).forEach(write -> peer.beforeRecordWrite.add(() -> {}));
            peer.beforeRecordWrite.add(peer::kill);

            var first = peer.process().call(() -> handOver(buckets, 1, "ada", "bob"));
            cluster.runUntil(Duration.ofMinutes(1), () -> first.isDone() || !peer.isUp());
            peer.beforeRecordWrite.clear();
            boolean hasCrashed = !peer.isUp();
            if (hasCrashed) {
                buckets.restart(1);
            }
            cluster.run(Duration.ofMinutes(3));
            assertThat(buckets.pins()).as("after %d writes", writes).hasSameElementsAs(kept);
            assertThat(handOver(buckets, 2, "ada", "bob")).isEmpty();
            cluster.settle();

            assertThat(buckets.buckets(0).list(ADA)).isEmpty();
            assertThat(buckets.objects(0, BOB, BUCKET)).isEqualTo(before);
            assertThat(buckets.buckets(0).open(BOB, BUCKET).parts(upload, 0, 10))
                    .hasSize(1);
            assertThat(buckets.pins()).hasSameElementsAs(kept);
            assertThat(List.of(buckets.chargedBytes(0, "ada"), buckets.chargedBytes(0, "bob")))
                    .containsExactly(0L, 2000L);
            BucketCluster.restore(new SimulatedClient(cluster.peer(0), BOB, ""), "pin=photos", "as-of=" + then);
            assertThat(buckets.objects(0, BOB, BUCKET)).isEqualTo(Map.of("a", content(1)));
            return hasCrashed;
        }
    }

    @Test
    void aBucketCanBeHandedBackAndLeavesNothingInTheTrash() {
        try (BucketCluster buckets = new BucketCluster(SimulatedCluster.Mode.CRDT, 1)) {
            buckets.put(0, "a", 1);

            assertThat(handOver(buckets, 0, "ada", "bob")).isEmpty();
            assertThat(handOver(buckets, 1, "bob", "ada")).isEmpty();
            buckets.cluster.settle();

            assertThat(buckets.read(2, "a")).isEqualTo(1);
            assertThat(buckets.buckets(2).list(BOB)).isEmpty();
            assertThat(buckets.trash(2)).isEmpty();
        }
    }
}
