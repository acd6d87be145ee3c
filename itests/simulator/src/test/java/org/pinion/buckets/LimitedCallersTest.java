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
import static org.pinion.buckets.BucketCluster.ADA;
import static org.pinion.buckets.BucketCluster.BUCKET;
import static org.pinion.buckets.BucketCluster.assertDenied;
import static org.pinion.buckets.BucketCluster.content;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.Buckets;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Page;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.buckets.api.StoredObject;
import org.pinion.buckets.api.Upload;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.names.ObjectNames;
import org.pinion.toolkit.claim.ClaimTable;

/** A caller who is limited to prefixes reaches no other key, and the role add destroys nothing. */
class LimitedCallersTest {
    private static final Caller LIMITED = limitedTo("photos/home%2Fada+l%2F,photos/public%2Fa,photos/%zz,videos/x");
    private static final Caller ADDER = Caller.user("ada", Role.ADD, "key");
    private static final Precondition NONE = Precondition.NONE;
    private static final String OWN = "home/ada l/";
    private static final String OTHER = "home/bob/a";

    @AutoClose
    private BucketCluster buckets;

    private static Caller limitedTo(String only) {
        return new Caller(Caller.Kind.USER, "ada", Role.MANAGE, "key", Map.of(Buckets.ONLY, only));
    }

    private void start(Mode mode) {
        buckets = new BucketCluster(mode, 1);
        for (String key : List.of(
                "a",
                "home/a",
                OWN + "1",
                OWN + "2",
                OWN + "sub/3",
                OTHER,
                "public/a",
                "public/ab/c",
                "public/b",
                "z/z")) {
            buckets.put(0, key, 1);
        }
    }

    private OpenBucket open(Caller caller) {
        return buckets.buckets(1).open(caller, BUCKET);
    }

    private List<String> list(String prefix, String delimiter, int pageSize) {
        List<String> names = new ArrayList<>();
        for (Optional<String> after = Optional.of(""); after.isPresent(); ) {
            Page<StoredObject> page = open(LIMITED).list(new ListQuery(prefix, delimiter, after.get(), pageSize));
            Stream.concat(page.commonPrefixes().stream(), page.items().stream().map(StoredObject::key))
                    .sorted()
                    .forEach(names::add);
            after = page.next();
        }
        return names;
    }

    @Test
    void aListingShowsItsKeysAndTheFoldersThatLeadToThem() {
        start(Mode.CRDT);
        for (int size : List.of(1, 2, 1000)) {
            assertThat(list("", "/", size)).containsExactly("home/", "public/");
            assertThat(list("ho", "/", size)).containsExactly("home/");
            assertThat(list("home/", "/", size)).containsExactly(OWN);
            assertThat(list(OWN, "/", size)).containsExactly(OWN + "1", OWN + "2", OWN + "sub/");
            assertThat(list("public/", "/", size)).containsExactly("public/a", "public/ab/");
            assertThat(list("", "", size))
                    .containsExactly(OWN + "1", OWN + "2", OWN + "sub/3", "public/a", "public/ab/c");
        }
        assertThatThrownBy(() -> list("home/bob/", "/", 10)).hasMessageContaining("limited to home/ada l/*, public/a*");
    }

    @Test
    void noMethodReachesAnotherKeyOrTheSettings() {
        start(Mode.RAFT);
        Upload other = buckets.open(0).beginUpload(OTHER, Map.of());
        StoredObject part = buckets.open(0).putPart(other, 1, content(2));
        OpenBucket bucket = open(LIMITED);

        Stream.<Runnable>of(
                        () -> bucket.find(OTHER),
                        () -> bucket.checkWrite(OTHER, NONE),
                        () -> buckets.buckets(1).openForUpload(LIMITED, BUCKET).checkWrite(OTHER, NONE),
                        () -> bucket.put(OTHER, content(1), NONE),
                        () -> bucket.copy("new", content(1), NONE),
                        () -> bucket.checkRemove(OTHER),
                        () -> bucket.remove(List.of(OWN + "1", OTHER)),
                        () -> bucket.removeIf(OTHER, object -> true),
                        () -> bucket.setTags(OTHER, Map.of()),
                        () -> bucket.beginUpload(OTHER, Map.of()),
                        () -> bucket.findUpload(OTHER, other.id()),
                        () -> bucket.uploads(new ListQuery(OTHER, "", "", 10), ""),
                        () -> bucket.putPart(other, 2, content(3)),
                        () -> bucket.parts(other, 0, 10),
                        () -> bucket.complete(other, List.of(part), "etag", Map.of(), NONE),
                        () -> bucket.abort(other),
                        () -> bucket.setCopies(1, 1),
                        () -> bucket.setCors(List.of()),
                        () -> bucket.setLifecycle(List.of()),
                        () -> bucket.setPublicGrants(PublicGrant.Origin.ACL, List.of()),
                        bucket::delete,
                        () -> buckets.buckets(1).create(LIMITED, "other"),
                        () -> open(limitedTo("photos/%zz")))
                .forEach(BucketCluster::assertDenied);

        assertThat(buckets.objects(2, ADA, BUCKET)).hasSize(10);
        Upload own = bucket.beginUpload(OWN + "large", Map.of());
        assertThat(open(LIMITED).uploads(new ListQuery("", "", "", 10), "").items())
                .containsExactly(own);
        bucket.put(OWN + "1", content(2), NONE);
        bucket.remove(List.of(OWN + "2"));
        buckets.buckets(1).create(LIMITED, "videos");
        assertThat(buckets.buckets(1).list(LIMITED)).extracting(Bucket::name).containsExactly(BUCKET, "videos");
        open(limitedTo("photos/a,photos")).setCors(List.of());
    }

    @Test
    void theCommandsAndTheNamesOfObjectsKeepTheLimit() {
        start(Mode.CRDT);
        buckets.open(0).setLifecycle(List.of(LifecycleTest.afterDays("home/", 9), LifecycleTest.afterDays("z/", 9)));
        buckets.cluster.peer(0).operator().call("BucketSet", "name=photos", "public-prefix=z/");
        buckets.open(0).remove(List.of("a"));
        buckets.cluster.settle();
        SimulatedClient client = buckets.cluster.peer(1).as(LIMITED);
        ObjectNames names = buckets.cluster.peer(1).get(ObjectNames.class);

        assertThat(open(LIMITED).lifecycle()).containsExactly(LifecycleTest.afterDays("home/", 9));
        assertThat(client.column("key", "BucketObjects", "name=photos")).containsExactly("home/", "public/");
        assertThat(client.column("objects", "BucketList")).containsExactly("null");
        assertThat(client.column("public_access", "BucketList")).containsExactly("");
        assertDenied(() -> client.call("BucketSnapshot", "name=photos"));
        assertDenied(() -> client.call("BucketSet", "name=photos", "public-prefix=" + OWN));
        assertThat(BucketCluster.restore(client, "pin=photos/a")).anyMatch(line -> line.contains("limited to"));
        assertThat(names.find(LIMITED, BUCKET, OTHER)).isEmpty();
        assertThat(names.list(LIMITED, BUCKET, "z/", "")).isEmpty();
        assertThat(names.startingWith(LIMITED, "pho").take(100)).hasSize(5);
        assertThat(names.withCid(LIMITED, content(1).cid()).take(100)).hasSize(5);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void theRoleAddMayRepeatAWriteWhichChangesNothing(Mode mode) {
        buckets = new BucketCluster(mode, 1);
        StoredObject first = open(ADDER).put("a", content(1), NONE);
        buckets.cluster.peer(0).operator().call("SetQuota", "user=ada", "bytes=1000");
        buckets.cluster.settle();
        ObjectContent otherChunks = new ObjectContent(content(2).cid(), 1000, 1000, "1", Map.of(), List.of());

        buckets.buckets(1).openForUpload(ADDER, BUCKET).checkWrite("a", NONE);
        assertThat(open(ADDER).put("a", content(1), NONE)).isEqualTo(first);
        assertDenied(() -> open(ADDER).put("a", content(1).withAttributes(Map.of("type", "other")), NONE));
        assertThat(open(ADDER).copy("a", otherChunks, NONE)).isEqualTo(first);
        assertDenied(() -> open(ADDER).put("a", content(2), NONE));
        assertDenied(() ->
                open(ADDER).put("a", new ObjectContent(content(2).cid(), 9, 9, "1", Map.of(), List.of()), NONE));
        assertDenied(() -> open(ADDER).setTags("a", Map.of("a", "b")));

        assertThat(buckets.open(2).find("a")).contains(first);
        assertThat(buckets.rows(1, ClaimTable.ENDS).isEmpty()).isTrue();
    }

    @Test
    void aRepetitionThatTheFirstWriteOvertakesSucceedsUnlessItHasACondition() {
        buckets = new BucketCluster(Mode.RAFT, 1);
        buckets.beforeCommit(1, ClaimTable.LIVE, () -> buckets.put(0, "a", 1));

        assertThat(open(ADDER).put("a", content(1), NONE).content()).isEqualTo(content(1));
        BucketCluster.assertRefused(
                BucketException.Reason.PRECONDITION_FAILED,
                () -> open(ADDER).put("a", content(1), new Precondition("", "*")));
    }

    @Test
    void equalBytesAreRefusedLongAfterTheWriteBecauseTheyWouldKeepItsAge() {
        buckets = new BucketCluster(Mode.RAFT, 1);
        open(ADDER).put("a", content(1), NONE);
        buckets.cluster.run(Duration.ofMinutes(61));

        assertDenied(() -> open(ADDER).put("a", content(1), NONE));
    }

    @Test
    void aRepetitionOfAFailedWriteIsAcknowledgedOnlyByAMajority() {
        buckets = new BucketCluster(new SimulatedCluster(Mode.CRDT, 1), 2);
        buckets.cluster.peer(0).diskFull = true;
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> open(ADDER).put("a", BucketCluster.empty(), NONE))
                    .hasMessageContaining("majority");
        }
    }

    @Test
    void aRepeatedUploadEndsAndKeepsTheObject() {
        buckets = new BucketCluster(Mode.CRDT, 1);
        StoredObject first = open(ADDER).put("a", content(1), NONE);
        Upload upload = open(ADDER).beginUpload("a", Map.of());
        StoredObject part = open(ADDER).putPart(upload, 1, content(1));

        assertThat(open(ADDER).complete(upload, List.of(part), "1", Map.of(), NONE))
                .isEqualTo(first);
        assertThat(open(ADDER).findUpload("a", upload.id())).isEmpty();
        assertThat(open(ADDER).parts(upload, 0, 10)).isEmpty();
    }

    @Test
    void theRoleAddDeletesOnlyTheLocksOfRestic() {
        buckets = new BucketCluster(Mode.CRDT, 1);
        String id = "0f".repeat(32);
        List<String> locks = List.of("locks/" + id, "repo/locks/" + id);
        List<String> others = List.of(
                "data/" + id,
                "blocks/" + id,
                "locks/" + id + "\n",
                "locks/" + id + "0",
                "locks/" + id + "/a",
                "locks/" + "0F".repeat(32),
                "locks/a");
        Stream.concat(locks.stream(), others.stream()).forEach(key -> buckets.put(0, key, 1));

        others.forEach(key -> assertDenied(() -> open(ADDER).remove(List.of(locks.get(0), key))));
        assertDenied(() -> open(Caller.user("ada", Role.READ, "key")).remove(locks));
        assertThat(buckets.objects(2, ADA, BUCKET)).hasSize(9);
        open(ADDER).remove(locks);

        assertThat(buckets.objects(2, ADA, BUCKET).keySet()).hasSameElementsAs(others);
    }
}
