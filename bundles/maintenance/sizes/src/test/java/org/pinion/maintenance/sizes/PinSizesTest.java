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
package org.pinion.maintenance.sizes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.on;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.maintenance.sizes.SimulatedCluster.Node;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.capacity.PinSize;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.capacity.SizeRecorder;
import org.pinion.spi.capacity.SizeReports;
import org.pinion.spi.flow.Cursor;

/** How sizes are measured, shared and deleted. */
class PinSizesTest {
    private final SimulatedCluster cluster = new SimulatedCluster();
    private final Node holder = cluster.add(1);
    private final Node other = cluster.add(2, Map.of("max.pin.size", "1kB"));

    private void pinOnHolder(int number, long bytes) {
        holder.held.put(cid(number), bytes);
        cluster.pin(on(number, holder.id));
    }

    private static List<PinSizes.Entry> listed(Node node) {
        List<PinSizes.Entry> all = new ArrayList<>();
        try (Cursor<PinSizes.Entry> entries = node.get(PinSizes.class).list()) {
            for (PinSizes.Entry entry = entries.next(); entry != null; entry = entries.next()) {
                all.add(entry);
            }
        }
        return all;
    }

    @Test
    void aSizeReachesEveryPeerAndSurvivesItsHolder() {
        pinOnHolder(1, 700);
        cluster.pass(5);
        assertThat(other.size(cid(1))).hasValue(700);
        assertThat(holder.measurements).isOne();

        cluster.dead.add(holder.id);
        Node late = cluster.add(3);
        cluster.pass(15);

        assertThat(listed(late)).containsExactly(new PinSizes.Entry(cid(1), 700));
    }

    @Test
    void aSizeFromAnAddIsKnownAtOnceAndNotMeasuredAgain() {
        pinOnHolder(1, 700);
        other.get(SizeRecorder.class).measured(on(1, holder.id), 700);
        assertThat(other.size(cid(1))).hasValue(700);

        cluster.pass(5);

        assertThat(holder.size(cid(1))).hasValue(700);
        assertThat(holder.measurements).isZero();
    }

    @Test
    void nothingIsAskedOnceAllSizesAreKnown() {
        pinOnHolder(1, 700);
        cluster.pass(30);
        int queries = cluster.queries;

        cluster.time.advance(Duration.ofDays(1));

        assertThat(cluster.queries).isEqualTo(queries);
    }

    @Test
    void aSizeIsDeletedWithItsPinAlsoIfTheBundleWasStopped() {
        pinOnHolder(1, 700);
        pinOnHolder(2, 800);
        cluster.pass(15);
        other.stop();

        cluster.unpin(cid(1));
        cluster.pass(1);
        other.startAgain();
        assertThat(listed(holder)).containsExactly(new PinSizes.Entry(cid(2), 800));
        assertThat(listed(other)).hasSize(2);
        cluster.pass(15);

        assertThat(listed(other)).isEqualTo(listed(holder));
    }

    @Test
    void moreExistingPinsThanFitInMemoryAllGetTheirSizes() {
        int pins = UnknownSizes.MAX_PINS + 3000;
        for (int number = 0; number < pins; number++) {
            holder.held.put(cid(number), (long) number);
            cluster.state.add(on(number, holder.id));
        }

        for (int minutes = 0; minutes < 10 && listed(other).size() < pins; minutes++) {
            cluster.pass(60);
        }

        assertThat(listed(other)).hasSize(pins).allMatch(entry -> entry.bytes() == TrackerFakes.number(entry.cid()));
        assertThat(holder.measurements).isEqualTo(pins);
    }

    @Test
    void aDirectPinThatBecomesRecursiveIsMeasuredAgain() {
        holder.held.put(cid(1), 50L);
        cluster.pin(new Pin(
                cid(1),
                PinType.DATA,
                List.of(holder.id),
                0,
                null,
                null,
                on(1, holder.id).options()));
        cluster.pass(5);
        assertThat(other.size(cid(1))).hasValue(50);
        assertThat(other.get(SizeRecorder.class).limit(on(1, other.id)).maxBytes())
                .isEqualTo(1000);

        pinOnHolder(1, 5000);
        cluster.pass(5);

        assertThat(other.size(cid(1))).hasValue(5000);
    }

    @Test
    void theLimitSparesAPinThatTheClusterAlreadyHas() {
        Pin pin = on(1, holder.id, other.id);
        cluster.pin(pin);
        SizeRecorder recorder = other.get(SizeRecorder.class);
        recorder.limit(pin).check(cid(1), 1000);
        assertThatThrownBy(() -> recorder.limit(pin).check(cid(1), 1001)).hasMessageStartingWith("pin too large");

        holder.held.put(cid(1), 5000L);
        cluster.pass(10);

        assertThat(recorder.limit(pin)).isEqualTo(SizeLimit.NONE);
        assertThat(other.recovered).containsExactly(cid(1));
    }

    @Test
    void anUntrustedPeerIsNotBelieved() {
        cluster.untrusted.add(holder.id);
        pinOnHolder(1, 700);

        cluster.pass(30);

        assertThat(holder.size(cid(1))).hasValue(700);
        assertThat(other.size(cid(1))).isEmpty();
    }

    private Pin directoryThatClaims(long bytes, PeerId peer) {
        byte[] root = DagPb.encode(new PbNode(List.of(new PbLink(cid(9), "file", bytes)), new byte[] {8, 1}));
        Cid cid = Cid.v1(Cid.DAG_PB, Multihash.sha256(root));
        cluster.blocks.put(cid, root);
        return Pin.of(cid, on(1, peer).options()).withAllocations(List.of(peer));
    }

    @Test
    void aPinOfGoPeersIsEstimatedUntilAPinionPeerHoldsIt() {
        PeerId go = cluster.addGoPeer(3, 6000, 10_000);
        Pin pin = directoryThatClaims(5000, go);
        Pin absurd = directoryThatClaims(-1, go);
        cluster.pin(pin);
        cluster.pin(absurd);
        cluster.pass(30);
        long claimed = 5000L + Objects.requireNonNull(cluster.blocks.get(pin.cid())).length;
        assertThat(other.get(SizeReports.class).sizeOf(pin.cid())).contains(new PinSize(claimed, true));
        assertThat(other.size(absurd.cid())).isEmpty();

        holder.held.put(pin.cid(), 3000L);
        cluster.pin(pin.withAllocations(List.of(go, holder.id)));
        cluster.pass(10);

        assertThat(other.get(SizeReports.class).sizeOf(pin.cid())).contains(new PinSize(3000, false));
    }

    @Test
    void aShardedPinIsTheSumOfItsShardsAndCountsOnce() {
        PinOptions options = on(1, holder.id).options();
        byte[] links = DagCbor.encodeLinks(List.of(cid(1), cid(2)));
        Cid list = Cid.v1(Cid.DAG_CBOR, Multihash.sha256(links));
        cluster.blocks.put(list, links);
        holder.held.put(list, 90L);
        for (int number = 1; number <= 2; number++) {
            PinOptions shard = options.toBuilder().shardSize(number * 1000L).build();
            cluster.pin(new Pin(cid(number), PinType.SHARD, List.of(holder.id), 1, null, null, shard));
        }
        cluster.pin(new Pin(
                list,
                PinType.CLUSTER_DAG,
                List.of(),
                0,
                cid(3),
                null,
                TrackerFakes.everywhere(1).options()));
        cluster.pin(new Pin(cid(3), PinType.META, List.of(), 0, list, null, options));

        cluster.pass(10);

        assertThat(other.size(cid(3))).hasValue(3000);
        assertThat(other.get(UsageEndpoints.class).total())
                .containsEntry("bytes", 3090L)
                .containsEntry("replicated_bytes", 3180L);
    }

    @Test
    void usageAddsUpByPeerAndByMetadataAndCountsUnknownSizes() {
        List<String> owners = List.of("ada", "ada", "bob", "eve");
        for (int i = 0; i < owners.size(); i++) {
            Pin pin = on(i, holder.id);
            holder.held.put(cid(i), 100L - i);
            cluster.pin(pin.withOptions(pin.options().toBuilder()
                    .metadata(Map.of("owner", owners.get(i)))
                    .build()));
        }
        cluster.pin(on(9, other.id));
        cluster.pass(5);
        UsageEndpoints usage = other.get(UsageEndpoints.class);

        assertThat(usage.byMetadata("owner", 1))
                .map(row -> row.get("label") + " " + row.get("pins") + " " + row.get("bytes") + " "
                        + row.get("unknown_pins"))
                .containsExactly("ada 2 199 0", "(other values) 2 195 0", "(not set) 1 0 1");
        assertThat(usage.peers())
                .map(row -> row.get("peer") + " " + row.get("bytes") + " " + row.get("unknown_pins"))
                .containsExactlyInAnyOrder(holder.id + " 394 0", other.id + " 0 1");
        cluster.unpin(cid(0));
        assertThat(usage.total()).containsEntry("bytes", 294L);
    }
}
