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
package org.pinion.cluster.pinning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.peer;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.cluster.common.Fakes;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.config.internal.Replication;
import org.pinion.spi.datastore.Datastore;

/** Merges through the service that the APIs call. */
class MergeRulesTest {
    private final Fakes fakes = new Fakes();
    private final PinsetService pinset = fakes.pinset();
    private final Instant created = fakes.executors.clock().instant();
    private final PinOptions full = PinOptions.builder()
            .name("site")
            .replication(2, 2)
            .metadata(Map.of("a", "1", "b", "2"))
            .expireAt(created.plus(Duration.ofDays(1)))
            .build();

    @BeforeEach
    void threePeers() {
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        for (int i = 1; i <= 3; i++) {
            fakes.consensus.peers.add(peer(i));
            fakes.monitor.give("freespace", peer(i), i);
            fakes.monitor.give("ping", peer(i), 0);
        }
    }

    private Pin pinned(Pin pin) {
        Pin stored = Fakes.now(pinset.pin(pin));
        fakes.executors.advance(Duration.ofSeconds(2));
        return stored;
    }

    private PinMerger.Result merge(PinOptions.Builder options, String... cleared) {
        return Fakes.now(pinset.merge(Pin.of(cid(1), options.build()), new PinMerge(Set.of(cleared), true)));
    }

    @Test
    void newCidIsPinnedAndAnEmptyRequestChangesNothing() {
        PinMerger.Result first = merge(full.toBuilder());
        fakes.executors.advance(Duration.ofSeconds(2));

        assertThat(first.alreadyPinned()).isFalse();
        assertThat(merge(PinOptions.builder())).isEqualTo(new PinMerger.Result(first.pin(), true));
    }

    @Test
    void renamingKeepsTheCreationTimeAndNeedsNoLiveHolders() {
        Pin before = pinned(Pin.of(cid(1), full));
        fakes.consensus.peers.removeAll(before.allocations());

        merge(PinOptions.builder().name("new").metadata(Map.of("b", "3")));

        assertThat(pinset.get(cid(1)))
                .contains(before.withOptions(full.toBuilder()
                        .name("new")
                        .metadata(Map.of("a", "1", "b", "3"))
                        .build()));
    }

    @Test
    void moreReplicasAreAllocatedBesideTheHolders() {
        Pin before = pinned(Pin.of(cid(1), full));

        Pin after = merge(PinOptions.builder().replication(3, 3)).pin();

        assertThat(after.allocations()).hasSize(3).containsAll(before.allocations());
        assertThat(after.timestamp()).isEqualTo(created);
        assertThat(after.options().name()).isEqualTo("site");
    }

    @Test
    void onlyNamedOptionsAreCleared() {
        pinned(Pin.of(cid(1), full));

        PinOptions after =
                merge(PinOptions.builder(), "name", "expire-at", "meta-a").pin().options();

        assertThat(after)
                .isEqualTo(PinOptions.builder()
                        .replication(2, 2)
                        .metadata(Map.of("b", "2"))
                        .build());
        Pin reset = merge(PinOptions.builder().metadata(Map.of("c", "4")), "meta", "replication")
                .pin();
        assertThat(reset.options().metadata()).isEqualTo(Map.of("c", "4"));
        assertThat(reset.isEverywhere()).isTrue();
        assertThatThrownBy(() -> merge(PinOptions.builder(), "colour"))
                .hasMessageContaining("\"colour\" is not one of");
    }

    @Test
    void directPinStaysDirectUntilRecursiveIsAskedFor() {
        pinned(Pin.of(cid(1), PinOptions.builder().mode(PinMode.DIRECT).build()));
        assertThat(merge(PinOptions.builder().name("x")).pin().maxDepth()).isZero();

        Pin recursive = Fakes.now(pinset.merge(Pin.of(cid(1), PinOptions.NONE), new PinMerge(Set.of(), false)))
                .pin();

        assertThat(recursive.maxDepth()).isEqualTo(-1);
        assertThat(recursive.timestamp()).isAfter(created);
    }

    @Test
    void shardedContentCanBeRenamedButNotMoved() {
        Pin meta = pinned(new Pin(cid(1), PinType.META, List.of(), 0, cid(2), null, full));

        assertThat(merge(PinOptions.builder().name("new")).pin())
                .isEqualTo(meta.withOptions(full.toBuilder().name("new").build()));
        assertThatThrownBy(() -> merge(PinOptions.builder().replication(3, 3)))
                .hasMessageContaining("is sharded content");
    }

    @ParameterizedTest
    @CsvSource({
        "-1,-1, 2,0, 2,2",
        "-1,-1, 0,2, 2,2",
        "1,3, 2,0, 2,3",
        "1,2, 3,0, 3,3",
        "2,3, 0,1, 1,1",
        "1,2, -1,0, -1,-1",
        "1,2, 0,-1, -1,-1"
    })
    void aSingleFactorMovesTheOtherOnlyIfTheyContradict(
            int oldMin, int oldMax, int givenMin, int givenMax, int min, int max) {
        PinOptions.Builder given = PinOptions.builder().replication(givenMin, givenMax);
        PinOptions expected = PinOptions.builder().replication(min, max).build();
        pinned(Pin.of(cid(1), PinOptions.builder().replication(oldMin, oldMax).build()));
        assertThat(merge(given).pin().options()).isEqualTo(expected);
        assertThat(Replication.withDefaults(given.build(), oldMin, oldMax)).isEqualTo(expected);
    }

    @Test
    void aReplacementReportsOnlyTheValuesThatAreGone() {
        assertThat(Fakes.now(pinset.replace(Pin.of(cid(1), full))).replaced()).isEmpty();
        assertThat(Fakes.now(pinset.replace(Pin.of(cid(1), full))).replaced()).isEmpty();
        PinOptions fewer = PinOptions.builder()
                .replication(1, 1)
                .metadata(Map.of("a", "1", "c", "3"))
                .build();
        assertThat(Fakes.now(pinset.replace(Pin.of(cid(1), fewer))).replaced())
                .containsOnlyKeys("name", "meta-b", "replication", "expire-at", "allocations")
                .containsValues("site", "2", "2 to 2");
    }
}
