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

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.buckets.api.PublicGrant.Origin;
import org.pinion.buckets.api.ReadableBucket;
import org.pinion.config.live.SimulatedConfig;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.consensus.internal.ConsensusSwap;
import org.pinion.spi.names.ObjectNames;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.privacy.PrivacyMarks;
import org.pinion.state.SimulatedBackup;
import org.pinion.toolkit.claim.Claims;

/** Anybody reads what has been opened, and nothing else. */
@Tag("slow")
class PublicBucketsTest {
    private static final List<PublicGrant> MEDIA = List.of(new PublicGrant("media/", true, false, Origin.POLICY));
    private static final List<PublicGrant> ALL = List.of(new PublicGrant("", true, true, Origin.POLICY));
    private static final List<PublicGrant> LISTING = List.of(new PublicGrant("", false, true, Origin.ACL));

    @AutoClose
    private BucketCluster buckets;

    private SimulatedCluster cluster;

    /** The peers have the embedded node, so that they can be private. */
    private void start(Mode mode, boolean isPrivate) throws IOException {
        start(mode, isPrivate, "");
    }

    private void start(Mode mode, boolean isPrivate, String swarmKey) throws IOException {
        cluster = new SimulatedCluster(mode, 1);
        cluster.checksHealth = true;
        cluster.section("maintenance.trash").put("retention", "24h");
        for (int index = 0; index < 3; index++) {
            SimulatedPeer peer = cluster.addPeer();
            SimulatedConfig.writeEmbedded(peer.folder(), isPrivate, swarmKey);
        }
        cluster.peers.forEach(SimulatedPeer::start);
        buckets = new BucketCluster(cluster, 0);
        Stream.of("media/a", "secret")
                .forEach(key -> buckets.open(0).put(key, BucketCluster.empty(), Precondition.NONE));
    }

    private ReadableBucket anonymous(int peer) {
        return buckets.buckets(peer).openPublic(BUCKET);
    }

    private void assertClosed() {
        IntStream.range(0, 3).forEach(peer -> assertDenied(() -> anonymous(peer)));
        assertThat(buckets.open(1).publicGrants()).isEmpty();
    }

    private static Object set(SimulatedClient client, String... parameters) {
        String[] all = Stream.concat(Stream.of("name=" + BUCKET), Stream.of(parameters))
                .toArray(String[]::new);
        return client.lines("BucketSet", all).get(0).get("message");
    }

    private SimulatedClient admin() {
        return cluster.peer(0).operator();
    }

    private SimulatedClient ada() {
        return cluster.peer(0).as(ADA);
    }

    private static ListQuery below(String prefix) {
        return new ListQuery(prefix, "", "", 10);
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aGrantOpensItsKeysAtEveryPeerUntilItIsRemoved(Mode mode) throws IOException {
        start(mode, false);
        assertClosed();
        buckets.open(0).setPublicGrants(Origin.POLICY, MEDIA);

        assertThat(anonymous(2).find("media/a")).isPresent();
        assertDenied(() -> anonymous(2).find("secret"));
        assertDenied(() -> anonymous(2).find("media/missing"));
        assertDenied(() -> anonymous(2).list(below("media/")));

        buckets.open(1).setPublicGrants(Origin.POLICY, List.of(new PublicGrant("media/", true, true, Origin.POLICY)));
        assertThat(anonymous(2).find("media/missing")).isEmpty();
        assertThat(anonymous(2).list(below("media/")).items()).hasSize(1);
        assertDenied(() -> anonymous(2).list(below("media")));

        buckets.open(1).setPublicGrants(Origin.ACL, LISTING);
        buckets.open(1).setPublicGrants(Origin.POLICY, List.of());
        assertThat(buckets.open(2).publicGrants()).isEqualTo(LISTING);
        assertDenied(() -> anonymous(2).find("media/a"));
        buckets.open(1).setPublicGrants(Origin.ACL, List.of());
        assertClosed();
    }

    @Test
    void anAnonymousCallerCanDoNothingElseAndLearnsNoNames() throws IOException {
        start(Mode.CRDT, false);
        buckets.buckets(0).create(ADA, "closed");
        buckets.open(0).setPublicGrants(Origin.POLICY, ALL);

        assertThat(anonymous(1)).isNotInstanceOf(OpenBucket.class);
        assertDenied(() -> buckets.buckets(1).open(Caller.ANONYMOUS, BUCKET));
        assertDenied(() -> buckets.buckets(1).openForUpload(Caller.ANONYMOUS, BUCKET));
        for (String name : List.of("closed", "missing")) {
            assertThatThrownBy(() -> buckets.buckets(1).openPublic(name))
                    .hasMessage(AnonymousBucket.denied().getMessage());
        }
        assertThat(cluster.peer(1).get(ObjectNames.class).find(Caller.ANONYMOUS, BUCKET, "media/a"))
                .isEmpty();
        assertDenied(() -> cluster.peer(1).as(Caller.ANONYMOUS).lines("BucketObjects", "name=" + BUCKET));
        assertDenied(() -> buckets.buckets(1)
                .open(Caller.user("ada", Role.ADD, "key"), BUCKET)
                .setPublicGrants(Origin.ACL, List.of()));
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aPrivateClusterNeedsTheAllowanceOfAnAdministrator(Mode mode) throws IOException {
        start(mode, true);
        assertThatThrownBy(() -> buckets.open(1).setPublicGrants(Origin.POLICY, MEDIA))
                .hasMessageContaining("ipfs-cluster-ctl buckets set --allow-public photos");
        assertDenied(() -> set(ada(), "public=true"));
        assertDenied(() -> set(cluster.peer(0).as(Caller.user("bob", Role.MANAGE, "key")), "allow-public=true"));
        assertClosed();

        assertThat(set(admin(), "allow-public=true")).isEqualTo("photos is private, and its user may make it public");
        buckets.open(1).setPublicGrants(Origin.POLICY, MEDIA);
        assertThat(anonymous(2).find("media/a")).isPresent();

        assertThat(set(admin(), "disallow-public=true")).isEqualTo("photos is private");
        assertClosed();
        assertDenied(() -> set(ada(), "public=true"));
        set(admin(), "allow-public=true");
        assertClosed();
    }

    @ParameterizedTest
    @CsvSource({"media, media/", "media/, media/", "media/*, media/", "media*, media", "media-*, media-"})
    void aPrefixIsAFolderUnlessAnAsteriskFollowsIt(String typed, String opened) throws IOException {
        start(Mode.CRDT, false);

        set(ada(), "public-prefix=" + typed);

        assertThat(buckets.open(1).publicGrants()).containsExactly(new PublicGrant(opened, true, false, Origin.POLICY));
    }

    /** Writes a setting in the form of release 0.4.0. */
    private void store(String kind, String grants, String more) {
        BucketRow row = new BucketRow(buckets.open(0).bucket(), false);
        String json = new String(Documents.toJson(SettingRow.of(row, List.of(), List.of())), StandardCharsets.UTF_8)
                .replace("\"grants\":[]", "\"grants\":[" + grants + "]" + more);
        buckets.tables(0)
                .settings()
                .put(
                        row.id() + "/" + kind,
                        Documents.fromJson(json.getBytes(StandardCharsets.UTF_8), SettingRow.class));
    }

    private static String storedGrant(String prefix, boolean listing) {
        return "{\"prefix\":\"" + prefix + "\",\"reading\":true,\"listing\":" + listing + "}";
    }

    private List<String> publicAccess() {
        return ada().column("public_access", "BucketList");
    }

    @Test
    void storedGrantsOpenWhatWasMeant() throws IOException {
        start(Mode.CRDT, false);

        Map.of("media", "media/*", "media/*", "media/*", "img-", "img-*", "", "*", "*", "**")
                .forEach((stored, opened) -> {
                    store("policy", storedGrant(stored, false), "");
                    assertThat(publicAccess()).as(stored).containsExactly("read " + opened);
                });

        store("policy", storedGrant("media", false), "");
        buckets.open(0).setNote("s3-policy", "{\"Resource\": \"arn:aws:s3:::photos/media*\"}");
        assertThat(publicAccess()).as("a policy has its asterisk").containsExactly("read media*");

        store("policy", "", "");
        store("acl", storedGrant("", true), "");
        assertThat(publicAccess()).containsExactly("list *");
    }

    @Test
    void aStoredAllowanceKeepsWhatIsOpenAndOpensNoMore() throws IOException {
        start(Mode.CRDT, true);
        store("policy", storedGrant("media/", false), "");
        store("allowance", "", "");

        assertThat(anonymous(0).find("media/a")).isPresent();
        assertDenied(() -> set(ada(), "public=true"));
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void anAdministratorWhoOpensAFolderLetsTheUserOpenNoMore(Mode mode) throws IOException {
        start(mode, true);
        set(admin(), "public-prefix=media/");

        assertDenied(() -> set(ada(), "public=true"));
        assertDenied(() -> set(ada(), "public-prefix=media/", "public-listing=true"));
        assertDenied(() -> buckets.open(1).setPublicGrants(Origin.ACL, LISTING));
        assertThat(set(ada(), "public-prefix=media/a*"))
                .isEqualTo("photos is public over S3: anybody may read media/a*");
        assertThat(anonymous(2).find("media/a")).isPresent();

        assertThat(set(admin(), "private=true")).isEqualTo("photos is private");
        assertDenied(() -> set(ada(), "public=true"));
        assertDenied(() -> set(ada(), "public-prefix=media/a*"));
        assertClosed();
    }

    @Test
    void anExplicitAllowanceOutlastsWhatAnAdministratorOpensAndCloses() throws IOException {
        start(Mode.CRDT, true);
        set(admin(), "allow-public=true");
        set(admin(), "public-prefix=media/");
        set(admin(), "private=true");

        set(ada(), "public=true");

        assertThat(anonymous(2).find("secret")).isPresent();
    }

    @Test
    void whatAUserOpensWhileTheClusterIsPublicClosesWithItDespiteAnEarlierFolder() throws IOException {
        start(Mode.CRDT, false);
        admin().call("SetPolicy", "key=cluster.private", "value=true");
        set(admin(), "public-prefix=media/");
        admin().call("SetPolicy", "key=cluster.private", "value=false");
        cluster.settle();
        set(ada(), "public=true");

        admin().call("SetPolicy", "key=cluster.private", "value=true");

        assertClosed();
    }

    @Test
    void aClusterWithASwarmKeyIsNotPublic() throws IOException {
        start(Mode.CRDT, false, "cd".repeat(32));
        assertDenied(() -> set(ada(), "public=true"));
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void makingTheClusterPrivateClosesABucketUntilAnAdministratorOpensIt(Mode mode) throws IOException {
        start(mode, false);
        set(admin(), "public-prefix=other/");
        buckets.open(0).setPublicGrants(Origin.ACL, LISTING);
        buckets.open(0).setPublicGrants(Origin.POLICY, ALL);

        admin().call("SetPolicy", "key=cluster.private", "value=true");
        assertClosed();

        assertThat(set(admin(), "public-prefix=media/"))
                .isEqualTo("photos is public over S3: anybody may read media/*");
        assertThat(anonymous(1).find("media/a")).isPresent();
        assertDenied(() -> anonymous(1).find("secret"));
        assertDenied(() -> anonymous(1).list(below("")));
    }

    @Test
    void aMarkInTheRecordsClosesABucketBeforeThePeerHasAdoptedIt() throws IOException {
        start(Mode.CRDT, false);
        buckets.open(0).setPublicGrants(Origin.POLICY, ALL);
        cluster.peer(2).override(LocalPrivacy.class, "marks", none -> PrivacyMarks.NONE);
        assertThat(anonymous(2).find("secret")).isPresent();

        buckets.tables(0).privacy().put(PrivacyMarks.mark(Privacy.PRIVATE, "ab"), "");

        assertDenied(() -> anonymous(2));
    }

    @Test
    void aConcurrentChangeOfTheBucketDoesNotReopenIt() throws IOException {
        start(Mode.CRDT, false);
        buckets.open(0).setPublicGrants(Origin.POLICY, ALL);
        cluster.peer(1).clockOffset = Duration.ofMinutes(30);
        buckets.beforeCommit(1, BucketTables.BUCKETS, () -> set(ada(), "private=true"));

        buckets.open(1).setCors(List.of());
        cluster.settle();

        assertClosed();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aPeerThatWasOfflineOrIsCutOffServesNothingThatWasClosed(Mode mode) throws IOException {
        start(mode, false);
        buckets.open(0).setPublicGrants(Origin.POLICY, ALL);
        cluster.settle();
        cluster.partition(2);
        cluster.run(Duration.ofSeconds(30));
        set(ada(), "private=true");

        assertThatThrownBy(() -> anonymous(2))
                .isInstanceOf(ClusterException.class)
                .isNotInstanceOf(BucketException.class);
        cluster.partition();
        cluster.run(Duration.ofSeconds(10));
        assertClosed();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aFullClusterCanNarrowAndClose(Mode mode) throws IOException {
        start(mode, false);
        buckets.open(0).setPublicGrants(Origin.POLICY, ALL);
        cluster.settle();
        cluster.peers.forEach(peer -> peer.diskFull = true);

        set(ada(), "public-prefix=media/");
        assertDenied(() -> anonymous(2).find("secret"));
        set(ada(), "private=true");
        assertClosed();
    }

    private void openAndAddARule() {
        set(admin(), "public=true");
        buckets.open(0).setLifecycle(List.of(LifecycleTest.afterDays("", 100)));
    }

    private void assertNoSettings(Caller user) {
        assertDenied(() -> anonymous(2));
        OpenBucket bucket = buckets.buckets(2).open(user, BUCKET);
        assertThat(bucket.lifecycle()).isEmpty();
        assertDenied(() -> bucket.setPublicGrants(Origin.POLICY, ALL));
    }

    private void emptyTheBucket() {
        buckets.open(0).remove(List.of("media/a", "secret"));
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void settingsEndWithTheirBucketAndItsUser(Mode mode) throws IOException {
        start(mode, true);
        openAndAddARule();
        emptyTheBucket();
        buckets.open(0).delete();
        assertThat(buckets.tables(0).settings().isEmpty()).isTrue();
        cluster.settle();
        assertThat(BucketCluster.restore(ada(), "pin=photos/"))
                .hasSize(2)
                .allMatch(line -> line.startsWith("restored"));
        assertNoSettings(ADA);

        openAndAddARule();
        cluster.peer(0).get(Claims.class).handOver("ada", "bob");
        assertNoSettings(Caller.user("bob", Role.OWN, "key"));
        cluster.peer(0).get(Claims.class).handOver("bob", "ada");
        assertNoSettings(ADA);
    }

    @Test
    void aBucketThatAnEarlierReleaseDeletesLosesItsSettingsToo() throws IOException {
        start(Mode.CRDT, true);
        openAndAddARule();
        Bucket first = buckets.open(0).bucket();
        BucketRow again =
                new BucketRow(new Bucket(BUCKET, "ada", first.created().plusSeconds(1), 2, 3, List.of()), false);
        buckets.tables(0).buckets().put(again.key(), again);
        buckets.tables(0).replicate();
        assertNoSettings(ADA);

        openAndAddARule();
        buckets.tables(0).buckets().put(again.key(), new BucketRow(again.bucket(), true));
        buckets.tables(0).replicate();
        assertNoSettings(ADA);
        cluster.run(Duration.ofMinutes(3));
        assertThat(buckets.tables(1).settings().isEmpty()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void anImportKeepsThePresentSettings(Mode mode) throws IOException {
        start(mode, false);
        buckets.put(0, "pinned", 1);
        openAndAddARule();
        cluster.settle();
        SimulatedBackup backup = SimulatedBackup.of(cluster.peer(0));
        backup.restore(cluster.peer(1), true, false);
        assertThat(anonymous(2).find("secret")).isPresent();

        set(ada(), "private=true");
        buckets.open(0).setLifecycle(List.of());
        backup.restore(cluster.peer(1), true, false);

        assertClosed();
        assertThat(buckets.open(2).lifecycle()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void aSwapOfTheConsensusKeepsTheSettings(Mode mode) {
        cluster = new SimulatedCluster(mode, 1);
        cluster.swaps = true;
        buckets = new BucketCluster(cluster, 3);
        openAndAddARule();

        SimulatedCluster.drain(cluster.peer(0)
                .get(ConsensusSwap.class)
                .begin(mode == Mode.CRDT ? "raft" : "crdt", ConsensusSwap.Mode.CLUSTER));

        assertThat(cluster.mode).isNotEqualTo(mode);
        assertThat(buckets.open(2).publicGrants()).hasSize(1);
        assertThat(buckets.open(2).lifecycle()).hasSize(1);
    }

    @Test
    void theCommandsShowAndTheAuditLogRecordsWhatIsPublic() throws IOException {
        start(Mode.CRDT, false);
        buckets.open(0).put("media/thumbs/b", BucketCluster.empty(), Precondition.NONE);
        assertThat(admin().column("message", "Overview").get(0)).doesNotContain("Public");

        set(ada(), "public-prefix=media/thumbs/", "public-listing=true");

        String access = "read media/thumbs/*; list media/thumbs/*";
        assertThat(ada().column("public_access", "BucketList")).containsExactly(access);
        assertThat(ada().column("public_access", "BucketObjects", "name=photos"))
                .containsExactly("partly", "null");
        assertThat(ada().column("public_access", "BucketObjects", "name=photos", "prefix=media/"))
                .containsExactly("null", "read, list");
        assertThat(admin().column("message", "Overview").get(0))
                .contains("Public over S3:\n  photos: anybody may " + access);

        buckets.open(0).setPublicGrants(Origin.ACL, List.of());
        buckets.open(0).setPublicGrants(Origin.POLICY, List.of());
        assertThat(cluster.peer(0).audited)
                .filteredOn(entry -> entry.action().equals(AuditLog.PUBLIC_ACCESS_CHANGED))
                .allMatch(entry -> entry.caller().equals(ADA) && entry.target().equals(BUCKET))
                .extracting(AuditEntry::message)
                .containsExactly("the policy lets anybody " + access, "the policy opens nothing");
    }

    @Test
    void anInvalidChangeChangesNothing() throws IOException {
        start(Mode.CRDT, false);
        for (String options : List.of(
                "public=false",
                "min-copies=1 public=true",
                "public=true private=true",
                "public=true disallow-public=true",
                "allow-public=true disallow-public=true",
                "public=true public-prefix=a",
                "public-listing=true",
                "public-prefix=*",
                "public-prefix=/*",
                "public-prefix=/media",
                "public-prefix=media/*.jpg",
                "public-prefix=s3://photos/media",
                "public-prefix=secret",
                "min-copies=3 max-copies=1 public=true",
                "min-copies=1 max-copies=1 public-prefix=" + "x".repeat(1025))) {
            assertThatThrownBy(() -> set(admin(), options.split(" ")), options).isInstanceOf(ClusterException.class);
        }
        assertDenied(() -> set(ada(), "min-copies=1", "max-copies=1"));
        assertThatThrownBy(() -> buckets.open(0).setPublicGrants(Origin.POLICY, grants(101, 1)))
                .hasMessageContaining("101 public grants, and the limit is 100");
        assertThatThrownBy(() -> buckets.open(0).setPublicGrants(Origin.POLICY, grants(100, 1000)))
                .hasMessageContaining("the limit is 64512");

        assertClosed();
        assertThat(buckets.open(0).bucket().maxCopies()).isEqualTo(3);
    }

    private static List<PublicGrant> grants(int count, int length) {
        return IntStream.range(0, count)
                .mapToObj(number -> new PublicGrant(number + "x".repeat(length), true, false, Origin.POLICY))
                .toList();
    }
}
