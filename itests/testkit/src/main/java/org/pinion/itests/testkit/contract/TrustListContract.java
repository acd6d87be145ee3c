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
package org.pinion.itests.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustSource;

/** How a consensus with a list of trusted peers states its trust. */
public abstract class TrustListContract {
    private static final PeerId LISTED = TrackerFakes.peer(2);
    private static final PeerId UNLISTED = TrackerFakes.peer(3);

    /** For an implementation's test. */
    protected TrustListContract() {}

    /** Starts a peer with the ID {@code TrackerFakes.peer(1)}, whose {@code trusted_peers} has another peer, or {@code "*"} if that is empty. */
    protected abstract TrustSource start(Optional<PeerId> listed);

    @Test
    void aPeerTrustsItselfAndItsListUntilThatIsChanged() {
        TrustSource trust = start(Optional.of(LISTED));
        assertThat(trust.inForce())
                .isEqualTo(new TrustInForce(false, Set.of(TrackerFakes.peer(1), LISTED)))
                .isSameAs(trust.inForce());

        trust.distrust(LISTED);
        trust.trust(UNLISTED);

        assertThat(trust.inForce()).isEqualTo(new TrustInForce(false, Set.of(TrackerFakes.peer(1), UNLISTED)));
    }

    @Test
    void underTheWildcardDistrustHasNoEffect() {
        TrustSource trust = start(Optional.empty());

        trust.distrust(UNLISTED);

        assertThat(trust.inForce()).isEqualTo(TrustInForce.EVERYBODY);
    }
}
