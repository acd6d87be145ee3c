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

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.FakeOwners;
import org.pinion.cluster.common.Fakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinTerms;

class SavedOwnersTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Pin PLAIN = Fakes.pin(1, 1, 1);
    private static final PinOptions EXPIRED =
            PLAIN.options().toBuilder().expireAt(NOW.minusSeconds(1)).build();

    private final FakeOwners source = new FakeOwners();
    private final List<OwnerSource> running = new ArrayList<>(List.of(source));
    private final OwnerSources sources = new OwnerSources(() -> running);

    /** The pin of one owner, which has ended since. */
    private Pin saved(String owner, PinOptions terms, Pin operators) {
        source.live.put(owner, terms);
        Pin pin = PinDerivation.derive(
                sources.read(PinVersions.of(cid(1), operators)), PLAIN, PinTerms.of(PLAIN.options()));
        source.end(cid(1), List.of(owner));
        return pin;
    }

    private Ownership restore(Pin saved, Pin stored) {
        SavedOwners owners = new SavedOwners(sources, saved, NOW);
        owners.bringBack(null, false);
        return owners.addTo(sources.read(PinVersions.of(cid(1), stored)));
    }

    @Test
    void anOwnerReturnsWithItsExpiryAndWithoutTheOperator() {
        PinOptions terms = EXPIRED.toBuilder().expireAt(NOW.plusSeconds(60)).build();
        Ownership all = restore(saved("ada", terms, null), null);

        assertThat(all.owners()).singleElement().matches(owner -> owner.terms().equals(terms));
        assertThat(all.operators()).isNull();
        assertThat(all.restored()).isFalse();
    }

    @Test
    void anExpiredOwnerReturnsOnlyIfTheTrashHasRemovedTheExpiryOfItsPin() {
        assertThat(restore(saved("ada", EXPIRED, PLAIN), null).ids()).isEmpty();
        Pin pin = saved("ada", EXPIRED, null);
        assertThat(restore(pin, null).ids()).isEmpty();

        assertThat(restore(
                                pin.withOptions(
                                        pin.options().toBuilder().expireAt(null).build()),
                                null)
                        .ids())
                .containsExactly(id("ada-again"));
    }

    @Test
    void theOperatorStandsInForAnOwnerWhoseRecordIsLost() {
        Pin pin = saved("ada", PLAIN.options(), null);
        source.ended.clear();
        source.live.put("bob", PLAIN.options());

        Ownership all = restore(pin, null);

        assertThat(all.ids()).containsExactly(id("bob"));
        assertThat(all.operators()).isEqualTo(OwnerMarks.strip(pin));
        assertThat(restore(pin, pin).ids()).as("the stored pin still lists it").contains(id("ada"));
    }

    @Test
    void theOperatorStandsInIfTheOnlyOwnerIsAboutToBeExpired() {
        Pin pin = saved("ada", PLAIN.options(), null);
        source.ended.clear();
        source.live.put("ada", EXPIRED);

        assertThat(restore(pin, null).operators()).isNotNull();
    }

    @Test
    void aRestoreStaysOpenUntilItsOwnOwnersAreBack() {
        Pin ada = saved("ada", PLAIN.options(), null);
        Pin bob = saved("bob", PLAIN.options(), null);
        running.clear();
        assertThat(restore(ada, null)).matches(all -> all.restored() && all.operators() == null);

        running.add(source);
        assertThat(restore(bob, OwnerMarks.asRestored(ada)).restored()).isTrue();
        assertThat(restore(ada, OwnerMarks.asRestored(ada)).restored()).isFalse();
    }
}
