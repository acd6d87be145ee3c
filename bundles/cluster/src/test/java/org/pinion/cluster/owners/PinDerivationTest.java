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
import static org.pinion.cluster.common.FakeOwners.id;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.peer;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.cluster.common.FakeOwners;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.placement.PlacementRules;

class PinDerivationTest {
    private static final Pin SHAPE = Fakes.pin(1, 0, 0);
    private static final PinTerms DEFAULTS = new PinTerms(2, 3, null);

    private final FakeOwners source = new FakeOwners();

    private Ownership read(Pin stored) {
        return new OwnerSources(() -> List.of(source)).read(PinVersions.of(cid(1), stored));
    }

    private Pin derive(Pin stored) {
        return PinDerivation.derive(read(stored), SHAPE, DEFAULTS);
    }

    private boolean isSettled(Pin stored) {
        return PinDerivation.isSettled(read(stored), stored);
    }

    private static PinOptions.Builder copies(int min, int max) {
        return PinOptions.builder().replication(min, max);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 2, 3", "4, 0, 4, 4", "1, 5, 1, 5", "-1, 0, -1, -1", "0, -1, -1, -1"})
    void aPinHasTheMostCopiesThatAnyOwnerWants(int min, int max, int derivedMin, int derivedMax) {
        source.live.put("ada", copies(min, max).build());
        assertThat(PinTerms.of(derive(Fakes.pin(1, 1, 1)).options()))
                .isEqualTo(new PinTerms(derivedMin, derivedMax, null));
    }

    @Test
    void aPinIsDirectOnlyIfAllOwnersSaySoAndHasTheOriginsOfAll() {
        List<Multiaddr> origins = List.of(Multiaddr.parse("/ip4/192.0.2.1/tcp/1/p2p/" + peer(2)));
        source.live.put("ada", copies(1, 1).mode(PinMode.DIRECT).build());
        Pin direct = derive(null);
        assertThat(direct.maxDepth()).isZero();

        source.live.put("bob", copies(1, 1).origins(origins).build());

        assertThat(isSettled(direct)).isFalse();
        assertThat(derive(direct).maxDepth()).isEqualTo(-1);
        assertThat(derive(direct).options().origins()).isEqualTo(origins);
    }

    @Test
    void aWishForCopiesEverywhereDoesNotLiftTheRulesOfAnotherOwner() {
        source.live.put("ada", copies(-1, -1).metadata(Map.of("colour", "blue")).build());
        source.live.put(
                "bob",
                copies(2, 2)
                        .metadata(Map.of(PlacementRules.METADATA_PREFIX + "spread", "zone"))
                        .build());

        assertThat(derive(null).options()).matches(PinDerivation::hasRules).returns(2, PinOptions::replicationMax);
    }

    @Test
    void anOwnerWhoseRecordIsMissingKeepsItsTermsAndItsPlaceInAFullList() {
        source.live.put("0", copies(3, 3).build());
        Pin stored = derive(null);
        source.live.clear();
        IntStream.range(10, 50)
                .forEach(number -> source.live.put("" + number, copies(1, 1).build()));

        assertThat(derive(stored).options().replicationMin()).isEqualTo(3);
        assertThat(OwnerMarks.of(derive(stored)).listed())
                .hasSize(OwnerMarks.MAX_LISTED)
                .contains(id("0"), id("49"));
    }

    @Test
    void aStrongerPinIsSettledOnlyIfItsOwnerLeavesTheCopiesToTheDefaults() {
        source.live.put("ada", copies(0, 0).build());
        Pin stored = derive(null);
        assertThat(isSettled(stored)).isTrue();

        source.live.put("ada", copies(4, 0).build());
        assertThat(isSettled(stored)).isFalse();
        source.live.put("ada", copies(1, 1).build());
        assertThat(isSettled(stored)).isFalse();
        assertThat(isSettled(derive(stored))).isTrue();
        source.end(cid(1), List.of("ada"));
        assertThat(isSettled(stored)).isFalse();
    }

    @Test
    void aPinWaitsInTheQueueOfItsNewestRequest() {
        List<PinOwner> owners = Stream.of("a", "b")
                .map(user -> new PinOwner(new OwnerId(OwnerMarks.REQUEST, user.repeat(16)), user, PinOptions.NONE, ""))
                .toList();
        Ownership both = new Ownership(PinVersions.of(cid(1), null), null, owners, Map.of(), false);

        assertThat(Stream.of(both, both.without(owners.get(1).id()::equals)))
                .map(some -> OwnerMarks.queueOf(PinDerivation.derive(some, SHAPE, DEFAULTS)))
                .containsExactly(OwnerMarks.queueOf(owners.get(1)), OwnerMarks.queueOf(owners.get(0)));
    }

    @Test
    void thePinOfTheOperatorAloneStaysAsItIs() {
        Pin own = Fakes.pin(1, 0, 0).withTimestamp(Instant.ofEpochSecond(5));
        assertThat(derive(own)).isEqualTo(own);
    }
}
