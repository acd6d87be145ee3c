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
import static org.pinion.buckets.BucketCluster.assertRefused;
import static org.pinion.buckets.BucketCluster.content;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.StoredObject;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.toolkit.claim.ClaimTable;

/** A change of tags and a conditional deletion apply only to the version that they have seen. */
class ObjectChangesTest {
    private static final Map<String, String> TAGS = Map.of("colour", "red & blue", "empty", "");

    @AutoClose
    private BucketCluster buckets;

    private SimulatedCluster cluster;

    private void start(Mode mode) {
        buckets = new BucketCluster(mode, 1);
        cluster = buckets.cluster;
        buckets.open(0).put("a", content(1).withAttributes(Map.of("type", "text/plain")), Precondition.NONE);
        cluster.settle();
    }

    private StoredObject object() {
        return buckets.open(2).find("a").orElseThrow();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void tagsChangeNothingElseAndNeedNeitherQuotaNorTrash(Mode mode) {
        start(mode);
        StoredObject before = object();
        cluster.peer(0).operator().call("SetQuota", "user=ada", "bytes=10");

        buckets.open(1).setTags("a", Map.of("first", "1"));
        buckets.open(0).setTags("a", TAGS);
        cluster.run(Duration.ofMinutes(3));

        assertThat(object())
                .isEqualTo(new StoredObject("a", before.content().withTags(TAGS), before.modified(), "ada", ""));
        assertThat(object().content().tags()).isEqualTo(TAGS);
        assertThat(buckets.trash(1)).isEmpty();
        assertThat(buckets.pins()).containsExactly(content(1).cid());
        assertThat(buckets.chargedBytes(0, "ada")).isEqualTo(1000);
        assertThat(cluster.peer(2).operator().column("objects", "BucketList")).containsExactly("1");
        assertRefused(BucketException.Reason.NO_SUCH_KEY, () -> buckets.open(0).setTags("missing", TAGS));
        assertThatThrownBy(() -> buckets.open(0).setTags("a", Map.of("long", "x".repeat(40_000))))
                .hasMessageContaining("the limit is 32768");
    }

    @ParameterizedTest
    @CsvSource({"CRDT,30", "CRDT,-30", "RAFT,30"})
    @Tag("slow")
    void tagsDoNotBeatAConcurrentWrite(Mode mode, int minutesAhead) {
        start(mode);
        cluster.peer(0).clockOffset = Duration.ofMinutes(minutesAhead);
        buckets.beforeCommit(0, ClaimTable.LIVE, () -> buckets.put(1, "a", 2));

        buckets.open(0).setTags("a", TAGS);

        assertThat(buckets.read(2, "a")).isEqualTo(2);
        cluster.run(Duration.ofMinutes(5));
        assertThat(buckets.read(2, "a")).isEqualTo(2);
        assertThat(buckets.pins()).containsExactly(content(2).cid());
        assertThat(buckets.rows(2, ClaimTable.LIVE)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void tagsDoNotBringBackWhatIsDeletedConcurrently(Mode mode) {
        start(mode);
        buckets.beforeCommit(0, ClaimTable.LIVE, () -> buckets.open(1).remove(List.of("a")));

        if (mode == Mode.RAFT) {
            assertRefused(
                    BucketException.Reason.NO_SUCH_KEY, () -> buckets.open(0).setTags("a", TAGS));
        } else {
            buckets.open(0).setTags("a", TAGS);
        }

        assertThat(buckets.read(2, "a")).isZero();
        cluster.run(Duration.ofMinutes(5));
        assertThat(buckets.pins()).isEmpty();
        assertThat(buckets.rows(2, ClaimTable.LIVE).isEmpty()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void concurrentTagsKeepTheObjectAndReturnWithIt(Mode mode) {
        start(mode);
        buckets.beforeCommit(0, ClaimTable.LIVE, () -> buckets.open(1).setTags("a", Map.of("other", "1")));
        buckets.open(0).setTags("a", TAGS);
        cluster.run(Duration.ofMinutes(5));
        assertThat(object().content().tags()).isEqualTo(TAGS);

        buckets.open(0).remove(List.of("a"));
        cluster.settle();
        assertThat(buckets.trash(1)).containsExactly("photos/a");
        BucketCluster.restore(cluster.peer(1).as(BucketCluster.ADA), "pin=photos/a");
        assertThat(object().content().tags()).isEqualTo(TAGS);
    }

    private static Predicate<StoredObject> hasEtag(int number) {
        return object -> object.content().etag().equals(Integer.toString(number));
    }

    @Test
    void underRaftTheConditionOfADeletionHoldsAtItsCommit() {
        start(Mode.RAFT);
        buckets.beforeCommit(0, ClaimTable.LIVE, () -> buckets.put(1, "a", 2));

        assertRefused(
                BucketException.Reason.PRECONDITION_FAILED,
                () -> buckets.open(0).removeIf("a", hasEtag(1)));
        assertThat(buckets.read(2, "a")).isEqualTo(2);

        buckets.open(0).removeIf("a", hasEtag(2));
        assertThat(buckets.read(2, "a")).isZero();
        buckets.open(0).removeIf("a", hasEtag(3));
        cluster.settle();
        BucketCluster.restore(cluster.peer(1).as(BucketCluster.ADA), "pin=photos/a");
        assertThat(buckets.read(2, "a")).isEqualTo(2);
    }

    @Test
    void underCrdtOnlyASingleMemberChecksTheConditionOfADeletion() {
        start(Mode.CRDT);
        assertThatThrownBy(() -> buckets.open(0).removeIf("a", hasEtag(1))).hasMessageContaining("swap consensus raft");
        buckets.close();

        buckets = new BucketCluster(new SimulatedCluster(Mode.CRDT, 1), 1);
        buckets.put(0, "a", 1);
        buckets.open(0).setTags("a", TAGS);
        buckets.open(0).removeIf("a", object -> object.content().tags().equals(TAGS));
        assertThat(buckets.read(0, "a")).isZero();
    }
}
