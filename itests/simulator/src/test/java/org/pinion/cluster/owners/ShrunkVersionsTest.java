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
package org.pinion.cluster.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.number;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.VersionedAdder;

/** The output of a failed command releases no good version. */
class ShrunkVersionsTest {
    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1);

    private SimulatedPeer a;

    @BeforeEach
    void start() {
        cluster.joining = true;
        cluster.section("maintenance.trash").put("retention", "0s");
        cluster.start(2).settle();
        a = cluster.peer(0);
    }

    private static Pin nightly(int content) {
        return Pin.of(
                cid(content),
                PinOptions.builder().name("nightly").replication(-1, -1).build());
    }

    private void assertKept(Integer... contents) {
        assertThat(cluster.peer(1).operator().list())
                .map(pin -> number(pin.cid()))
                .containsOnly(contents);
    }

    @Test
    @Tag("slow")
    void theLastGoodVersionOutlastsAnyNumberOfShrunkOnesUntilAGoodOneFollows() {
        runOfSize(1, 20_000);
        assertThat(runOfSize(2, 8_000).hint()).isNull();
        assertKept(2);

        assertThat(runOfSize(3, 20).hint()).contains("only 20 bytes", "v2 has 8000", "versions rm nightly v2");
        IntStream.rangeClosed(4, 60).forEach(content -> runOfSize(content, 20));
        assertKept(60, 2);

        assertThat(runOfSize(61, 7_000).hint()).isNull();
        assertKept(61);
    }

    @Test
    void contentThatHasShrunkOnPurposeIsTheGoodVersionOnceTheLargerOneIsRemoved() {
        runOfSize(1, 20_000);
        runOfSize(2, 2_000);
        a.operator().call("VersionRemove", "name=nightly", "version=v1");

        runOfSize(3, 20);
        runOfSize(4, 20);
        assertKept(4, 2);
        assertThat(runOfSize(5, 2_000).hint()).isNull();
        assertKept(5);
    }

    @Test
    void aShrunkVersionSparesAnIncompleteOneAndAPlainPinOfItsName() {
        cluster.content.sizes.putAll(Map.of(cid(1), 20_000L, cid(3), 20_000L));
        a.operator().pin(nightly(1));
        cluster.settle();
        runOfSize(2, 20);
        assertKept(2, 1);

        try (Cursor<PublishProgress> reports = a.operator()
                .beginReplace(
                        new SimulatedUpload(nightly(3), false),
                        nightly(3).options(),
                        new VersionedAdder.Options(0, false, "", null, () -> true))) {
            reports.forEach(report -> {});
        }
        cluster.settle();
        runOfSize(4, 20);
        assertKept(4, 3, 1);
    }

    @Test
    void aRunThatAllowsEmptyContentReleasesTheLargeVersion() {
        runOfSize(1, 20_000);
        cluster.content.sizes.put(cid(2), 20L);
        a.operator()
                .beginReplace(
                        new SimulatedUpload(nightly(2), false),
                        nightly(2).options(),
                        new VersionedAdder.Options(0, true, "", null))
                .forEach(report -> {});
        cluster.settle();
        assertKept(2);
    }

    @Test
    void aSiteKeepsItsLastGoodVersionBeyondItsNumber() {
        cluster.content.sizes.putAll(Map.of(cid(1), 20_000L, cid(2), 20L, cid(3), 20L));
        for (int content = 1; content <= 3; content++) {
            a.operator().lines("NamePublish", "name=site", "cid=" + cid(content), "keep=1");
            cluster.settle();
        }
        assertKept(3, 1);
    }

    private PublishProgress runOfSize(int content, long bytes) {
        cluster.content.sizes.put(cid(content), bytes);
        PublishProgress last = a.operator().replace(nightly(content), 0);
        cluster.settle();
        return last;
    }

    @ParameterizedTest
    @CsvSource({"20, true", "20000, false"})
    @Tag("slow")
    void aVersionOfUnknownSizeReleasesNothingUntilItsSizeIsKnown(long bytes, boolean hasShrunk) {
        runOfSize(1, 20_000);
        cluster.content.sizes.put(cid(2), bytes);
        Set<Cid> unknown = new HashSet<>(Set.of(cid(2)));
        for (SimulatedPeer peer : cluster.peers) {
            peer.override(
                    PinSizes.class,
                    "sizeAtDepth",
                    asked -> unknown.contains(((Pin) asked[0]).cid())
                            ? OptionalLong.empty()
                            : OptionalLong.of(cluster.content.size(((Pin) asked[0]).cid())));
        }

        List<Map<?, ?>> reports = a.operator().lines("VersionAdd", "name=nightly", "cid=" + cid(2));
        cluster.run(Duration.ofMinutes(5));
        assertKept(2, 1);
        assertThat(reports.get(reports.size() - 1).toString()).contains("not known yet, so v1 stays pinned");

        unknown.clear();
        cluster.run(Duration.ofMinutes(2));
        assertKept(hasShrunk ? new Integer[] {2, 1} : new Integer[] {2});
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void theSparedVersionCountsAgainstTheQuota(boolean wasPlainPin) {
        a.operator().lines("SetQuota", "user=ada", "bytes=21000");
        cluster.content.sizes.putAll(Map.of(cid(1), 20_000L, cid(2), 2_000L));
        SimulatedClient ada = a.as(Caller.user("ada", Role.OWN, "token"));
        if (wasPlainPin) {
            ada.pin(nightly(1));
        } else {
            ada.replace(nightly(1), 0);
        }
        cluster.settle();

        assertThatThrownBy(() -> ada.replace(nightly(2), 0))
                .hasMessageContainingAll("20000 of 21000 allowed bytes", "--allow-empty");
        cluster.settle();
        assertKept(1);

        ada.beginReplace(
                        new SimulatedUpload(nightly(2), false),
                        nightly(2).options(),
                        new VersionedAdder.Options(0, true, "", null))
                .forEach(report -> {});
        cluster.settle();
        assertKept(2);
    }

    @Test
    void theSparedVersionCountsAgainstTheQuotaOfPins() {
        a.operator().lines("SetQuota", "user=ada", "pins=1");
        cluster.content.sizes.putAll(Map.of(cid(1), 20_000L, cid(2), 2_000L));
        SimulatedClient ada = a.as(Caller.user("ada", Role.OWN, "token"));
        ada.replace(nightly(1), 0);
        cluster.settle();

        assertThatThrownBy(() -> ada.replace(nightly(2), 0)).hasMessageContainingAll("quota", "--allow-empty");
        cluster.settle();
        assertKept(1);
    }
}
