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
package org.pinion.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.cluster.common.Fakes.now;
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.cluster.common.Fakes.pin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.AllocationFilter;
import org.pinion.spi.placement.PlacementConstraint;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.placement.PlacementView;

/** Peers 1 to 5; the higher the number, the more space. Peers 4 and 5 are in group a, 2 and 3 in b, and 1 has no tag. */
class PinAllocatorTest {
    private static final String RULE = PlacementRules.METADATA_PREFIX + "test";

    private final Fakes fakes = new Fakes();
    private final PinAllocator allocator = fakes.placement().allocator();
    private final List<AllocationFilter> filters = new ArrayList<>();
    private boolean defaults;

    @BeforeEach
    void fivePeers() {
        for (int number = 1; number <= 5; number++) {
            fakes.monitor.give("ping", peer(number), 0);
            fakes.monitor.give("freespace", peer(number), number);
        }
        allocator.filterWith(() -> filters);
        fakes.services.put(PlacementRules.class, new Rules());
    }

    @Test
    void aFilteredPeerGetsNoNewCopyEvenIfPreferredButKeepsTheOneItHas() {
        refuse(5, "is draining");
        Pin wanted = pin(1, 2, 2);
        wanted = wanted.withOptions(
                wanted.options().toBuilder().userAllocations(peers(5)).build());

        assertThat(allocate(wanted, null)).isEqualTo(peers(4, 3));
        assertThat(allocate(wanted, wanted.withAllocations(peers(5)))).isEqualTo(peers(5, 4));
        assertThat(allocator.view().candidates()).contains(peer(5));
        assertThat(allocator.view().refusal(peer(5), 0)).contains("is draining");
        assertThat(allocator.view().choose(wanted, peers(4), Set.of(peer(3)), 9, 0))
                .isEqualTo(peers(2, 1));
    }

    @Test
    void onlyNewCopiesAreReservedAndOnlyAStoredPinHasItsSizeRead() {
        List<String> reserved = new ArrayList<>();
        fakes.services.put(PinSizes.class, new PinSizes() {
            @Override
            public OptionalLong size(Cid cid) {
                return OptionalLong.of(700);
            }

            @Override
            public Cursor<PinSizes.Entry> list() {
                return Cursor.empty();
            }
        });
        fakes.services.put(PeerSpaces.class, new PeerSpaces() {
            @Override
            public Optional<PeerSpace> of(PeerId peer) {
                return Optional.empty();
            }

            @Override
            public void reserve(PeerId peer, Cid cid, long bytes) {
                reserved.add(peer + " " + bytes);
            }
        });
        filters.add((peer, bytes) -> Optional.of("is too small").filter(text -> bytes > 0 && peer.equals(peer(4))));

        now(fakes.pinset().allocateBlocks(pin(1, 1, 1)));
        allocate(pin(1, 1, 1), null);
        allocate(pin(1, 2, 2), pin(1, 1, 1).withAllocations(peers(5)));

        assertThat(reserved).containsExactly(peer(5) + " 0", peer(3) + " 700");
    }

    @Test
    void aShortageSaysWhatEachPeerLacks() {
        refuse(5, "is draining");
        fakes.monitor.give("ping", peer(6), 0);

        assertThatThrownBy(() -> allocate(ruled("not 4", 4), null))
                .hasMessage(
                        "not enough peers to allocate CID. Needed at least: 4. Wanted at most: 4. Available candidates: 3."
                                + " Not available: " + peer(4) + " is excluded; " + peer(5) + " is draining; " + peer(6)
                                + " has no valid metric freespace, which the allocator needs.");
    }

    @Test
    void theShortageOfALargeClusterIsShort() {
        IntStream.range(6, 120).forEach(number -> fakes.monitor.give("freespace", peer(number), 1));
        filters.add((peer, bytes) -> Optional.of(peer.compareTo(peer(100)) < 0 ? "is draining" : "is full at " + peer));

        assertThatThrownBy(() -> allocate(pin(1, 1, 1), null))
                .hasMessageContaining("is draining (likewise 98 more)")
                .hasMessageContaining("11 more for other reasons");
    }

    @Test
    void copiesGoToEveryGroupBeforeAnyGetsASecond() {
        assertThat(allocate(ruled("spread", 4), null)).isEqualTo(peers(5, 3, 1, 4));
        assertThat(allocator.view().choose(ruled("spread", 2), peers(4), Set.of(), 1, 0))
                .isEqualTo(peers(3));
    }

    @Test
    void pinningAgainWithOtherRulesReplacesOnlyTheHoldersThatBreakThem() {
        Pin stored = pin(1, 2, 2).withAllocations(peers(4, 5));

        assertThat(allocate(ruled("spread", 2), stored)).isEqualTo(peers(4, 3));
        assertThat(allocate(ruled("not 4", 2), stored)).isEqualTo(peers(5, 3));
        assertThat(allocator
                        .allocate(ruled("not 4", 2), stored, Set.of(), Fakes.settings(false, true))
                        .candidates())
                .doesNotContain(peer(4));
    }

    @Test
    void aMoveMustKeepTheRulesAndTheSpread() {
        PlacementView view = allocator.view();
        Pin spread = ruled("spread", 2).withAllocations(peers(5, 3));

        assertThat(view.permitsMove(spread, peer(5), peer(4))).isTrue();
        assertThat(view.permitsMove(spread, peer(5), peer(2))).isFalse();
        assertThat(view.permitsMove(spread, peer(5), peer(1))).isFalse();
        assertThat(view.permitsMove(spread.withAllocations(peers(5, 4)), peer(5), peer(2)))
                .isTrue();
        assertThat(view.permitsMove(ruled("not 4", 1), peer(5), peer(4))).isFalse();
        assertThat(view.permits(ruled("not 4", 1), peer(4))).isFalse();
    }

    @Test
    void rulesAreRefusedForPinsEverywhereAndForAllocationsThatBreakThem() {
        assertThatThrownBy(() -> allocator.validate(ruled("spread", -1))).hasMessageContaining("allocated everywhere");
        assertThatThrownBy(() -> allocator.validate(ruled("not 4", 1).withAllocations(peers(4))))
                .hasMessageContaining(peer(4) + " is excluded");
    }

    @Test
    void withoutTheRulesServiceAPinWithRulesIsNeitherPlacedNorMoved() {
        fakes.services.remove(PlacementRules.class);
        Pin pin = ruled("not 4", 1);

        assertThat(allocate(pin(1, 1, 1), null)).isEqualTo(peers(5));
        assertThatThrownBy(() -> allocate(pin, null)).hasMessageContaining("is not running");
        assertThat(allocator.view().permits(pin, peer(4))).isTrue();
        assertThat(allocator.view().permitsMove(pin, peer(4), peer(5))).isFalse();
        assertThat(allocator.view().choose(pin, List.of(), Set.of(), 1, 0)).isEmpty();
    }

    @Test
    void defaultRulesAreNotForgottenWhileTheirServiceIsReplaced() {
        defaults = true;
        fakes.services.put(PlacementRules.class, new Rules());
        fakes.services.remove(PlacementRules.class);

        assertThatThrownBy(() -> allocate(pin(1, 1, 1), null))
                .isInstanceOfSatisfying(
                        ClusterException.class,
                        e -> assertThat(PinAllocator.isWaitingForMetrics(e)).isTrue());
    }

    private List<PeerId> allocate(Pin pin, @Nullable Pin stored) {
        return allocator
                .allocate(pin, stored, Set.of(), Fakes.settings(false, true))
                .pin()
                .allocations();
    }

    private void refuse(int number, String reason) {
        filters.add((peer, bytes) -> Optional.of(reason).filter(text -> peer.equals(peer(number))));
    }

    private static Pin ruled(String rule, int copies) {
        Pin pin = pin(1, copies, copies);
        return pin.withOptions(
                pin.options().toBuilder().metadata(Map.of(RULE, rule)).build());
    }

    private static List<PeerId> peers(int... numbers) {
        return IntStream.of(numbers).mapToObj(Fakes::peer).toList();
    }

    private final class Rules implements PlacementRules {
        @Override
        public boolean hasDefaults() {
            return defaults;
        }

        @Override
        public PinOptions validate(PinOptions options) {
            return options;
        }

        @Override
        public Function<Pin, PlacementConstraint> snapshot() {
            return pin -> peer -> switch (pin.options().metadata().getOrDefault(RULE, "")) {
                case "spread" ->
                    new PlacementConstraint.Verdict(
                            null,
                            false,
                            peers(4, 5).contains(peer) ? "a" : peers(2, 3).contains(peer) ? "b" : "");
                case "not 4" ->
                    peer.equals(peer(4))
                            ? new PlacementConstraint.Verdict("is excluded", true, "")
                            : PlacementConstraint.Verdict.PERMITTED;
                default -> PlacementConstraint.Verdict.PERMITTED;
            };
        }
    }
}
