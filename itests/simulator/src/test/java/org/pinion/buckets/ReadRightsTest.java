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

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.buckets.api.Buckets;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.config.live.SimulatedConfig;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.toolkit.guard.ReadGuard;

/** In a cluster that is not public, a user reads only what a claim of theirs or a public prefix reaches. */
class ReadRightsTest {
    private static final Caller BOB = Caller.user("bob", Role.OWN, "token");
    private static final Caller MONITOR =
            new Caller(Caller.Kind.USER, "monitor", Role.READ, "token", Map.of(Caller.ALL_PINS, "true"));
    private static final Caller MANAGER = Caller.user("lead", Role.MANAGE, "token");
    private static final String SWARM_KEY = "5a".repeat(32);

    @AutoClose
    private BucketCluster buckets;

    private SimulatedCluster cluster;

    private void start(Mode mode, boolean isPrivate, String swarmKey) throws IOException {
        cluster = new SimulatedCluster(mode, 1);
        cluster.checksHealth = true;
        cluster.section("maintenance.trash").put("retention", "24h");
        for (int index = 0; index < 3; index++) {
            SimulatedConfig.writeEmbedded(cluster.addPeer().folder(), isPrivate, swarmKey);
        }
        cluster.peers.forEach(SimulatedPeer::start);
        buckets = new BucketCluster(cluster, 0);
    }

    private static Cid cid(int number) {
        return BucketCluster.content(number).cid();
    }

    private static Pin named(int number, String name) {
        return Pin.of(cid(number), PinOptions.builder().name(name).build());
    }

    private SimulatedClient as(Caller caller) {
        return cluster.peer(0).as(caller);
    }

    private void add(Caller caller, int number) {
        as(caller).add(new SimulatedUpload(named(number, "file"), false));
    }

    private boolean mayRead(int peer, Caller caller, Cid cid) {
        return new ReadGuard(cluster.peer(peer).process().parts).mayRead(caller, cid);
    }

    /** Those of the contents 1 to 5 that a caller may read, on which all peers agree. */
    private List<Integer> readable(Caller caller) {
        cluster.settle();
        List<List<Integer>> byPeer = IntStream.range(0, 3)
                .mapToObj(peer -> IntStream.rangeClosed(1, 5)
                        .filter(number -> mayRead(peer, caller, cid(number)))
                        .boxed()
                        .toList())
                .distinct()
                .toList();
        assertThat(byPeer).hasSize(1);
        return byPeer.get(0);
    }

    @ParameterizedTest
    @EnumSource
    void eachKindOfClaimOpensItsContentToItsUserAlone(Mode mode) throws IOException {
        start(mode, true, "");
        add(ADA, 1);
        buckets.upload(0, "a", 2);
        as(ADA).replace(named(3, "nightly"), 1);
        cluster.peer(0).operator().pin(named(4, "of the operator"));
        add(BOB, 5);

        assertThat(readable(ADA)).containsExactly(1, 2, 3);
        assertThat(readable(BOB)).containsExactly(5);
        assertThat(readable(MONITOR)).isEmpty();
        assertThat(readable(Caller.user("", Role.OWN, "token"))).isEmpty();
        assertThat(readable(MANAGER)).hasSize(5);
    }

    @Test
    void aPublicClusterRestrictsNobody() throws IOException {
        start(Mode.CRDT, false, "");
        add(ADA, 1);

        assertThat(readable(BOB)).hasSize(5);
        assertThat(as(BOB).pin(named(1, "mine")).cid()).isEqualTo(cid(1));
    }

    @Test
    void pinningTheContentOfAnotherUserFailsLikeAbsentContentUntilItIsUploaded() throws IOException {
        start(Mode.RAFT, true, "");
        add(ADA, 1);

        for (int number : List.of(1, 2)) {
            String refusal = cid(number)
                    + " was not found in your own or the published content; add it, or ask its owner for a link";
            assertThatThrownBy(() -> as(BOB).pin(named(number, ""))).hasMessage(refusal);
            assertThatThrownBy(() -> SimulatedCluster.await(
                            cluster.peer(0).get(PinRequests.class).create(BOB, named(number, ""))))
                    .hasMessage(refusal);
        }
        assertThat(as(BOB).list()).isEmpty();

        add(BOB, 1);
        assertThat(readable(BOB)).containsExactly(1);
    }

    @Test
    void aPublicPrefixOpensItsObjectsWhileItLasts() throws IOException {
        start(Mode.RAFT, true, "");
        buckets.upload(0, "a-secret-copy", 1);
        buckets.upload(0, "media/a", 1);
        buckets.upload(0, "secret", 2);
        buckets.upload(0, "media/deleted", 3);
        buckets.open(0).remove(List.of("media/deleted"));

        cluster.peer(0).operator().call("BucketSet", "name=" + BucketCluster.BUCKET, "public-prefix=media/");
        assertThat(readable(BOB)).containsExactly(1);

        buckets.open(0).setPublicGrants(PublicGrant.Origin.POLICY, List.of());
        assertThat(readable(BOB)).isEmpty();
    }

    @Test
    void aKeyThatIsLimitedToAPrefixReadsNoOtherObjectOfItsUser() throws IOException {
        start(Mode.RAFT, true, "");
        buckets.upload(0, "media/a", 1);
        buckets.upload(0, "secret", 2);

        Caller limited = new Caller(Caller.Kind.USER, "ada", Role.OWN, "key", Map.of(Buckets.ONLY, "photos/media"));
        assertThat(readable(limited)).containsExactly(1);
    }

    @ParameterizedTest
    @EnumSource
    void usersCanPinAgainWhatTheyHaveUnpinnedButNotWhatAnOperatorHasRemoved(Mode mode) throws IOException {
        start(mode, true, "");
        add(ADA, 1);
        add(ADA, 2);
        as(ADA).unpin(cid(1));
        cluster.peer(0).operator().unpin(cid(2));

        assertThat(readable(ADA)).containsExactly(1);
        assertThat(readable(BOB)).isEmpty();
        assertThat(as(ADA).pin(named(1, "again")).cid()).isEqualTo(cid(1));
    }

    @Test
    void aPeerThatLacksAClaimAsksTheOthers() throws IOException {
        start(Mode.CRDT, true, "");
        cluster.recordLog.hold();
        add(ADA, 1);

        assertThat(mayRead(1, ADA, cid(1))).isTrue();
        assertThat(mayRead(1, BOB, cid(1))).isFalse();
    }

    private Cid node(Cid... children) {
        byte[] data = DagPb.encode(new PbNode(
                Stream.of(children).map(child -> new PbLink(child, "", 0)).toList(), null));
        Cid cid = Cid.v1(Cid.DAG_PB, Multihash.sha256(data));
        cluster.content.blocks.put(cid, data);
        return cid;
    }

    /** The simulated nodes have no index of their blocks, like Kubo. */
    @Test
    void withoutAnIndexTheBlocksBelowWhatAUserHasReadAreReadable() throws IOException {
        start(Mode.RAFT, true, "");
        Cid root = node(node(node(cid(1))), cid(2));
        as(ADA).add(new SimulatedUpload(Pin.of(root, PinOptions.NONE), false));

        assertThat(mayRead(0, ADA, Cid.v0(root.multihash()))).isTrue();
        cluster.content.blocks.put(Cid.v0(root.multihash()), cluster.content.blocks.get(root));
        assertThat(mayRead(0, ADA, cid(1))).isTrue();
        assertThat(mayRead(0, BOB, cid(1))).isFalse();
        assertThat(mayRead(0, ADA, cid(3))).isFalse();

        cluster.peer(0).operator().unpin(root);
        cluster.settle();
        assertThat(mayRead(0, ADA, cid(2))).isFalse();
    }

    @Test
    void aMadeUpCidOpensNothingThatItLinksTo() throws IOException {
        start(Mode.RAFT, true, "");
        add(ADA, 1);
        byte[] data = cluster.content.blocks.get(node(cid(1)));
        Cid inline = Cid.v1(Cid.DAG_PB, Multihash.identity(data));
        Cid asFile = Cid.v1(Cid.RAW, Multihash.sha256(data));
        as(BOB).add(new SimulatedUpload(Pin.of(asFile, PinOptions.NONE), false));

        assertThat(mayRead(0, ADA, inline)).isTrue();
        assertThat(mayRead(0, BOB, inline)).isFalse();
        assertThat(mayRead(0, BOB, asFile)).isTrue();
        assertThat(mayRead(0, BOB, Cid.v1(Cid.DAG_PB, asFile.multihash()))).isFalse();
    }

    @Test
    void withASwarmKeyAPinByCidKeepsContentWithoutOpeningIt() throws IOException {
        start(Mode.CRDT, false, SWARM_KEY);
        add(ADA, 1);
        as(BOB).pin(named(1, "nightly"));
        assertThat(as(BOB).list()).extracting(Pin::cid).containsExactly(cid(1));
        assertThat(readable(BOB)).isEmpty();

        as(BOB).merge(named(1, "nightly"));
        as(BOB).replace(named(2, "nightly"), 2);
        assertThat(readable(BOB)).containsExactly(2);

        as(BOB).unpin(cid(1));
        assertThat(readable(BOB)).containsExactly(2);

        add(BOB, 1);
        assertThat(readable(BOB)).containsExactly(1, 2);
    }
}
