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
package org.pinion.claims;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.Stubs;
import org.pinion.spi.owner.OwnerSource;

/** How often a peer that has not written a claim reads the owners of its pin. */
class ReviewCostTest extends NotesFixture {

    private int reads;

    private void countReadsAt(SimulatedPeer peer) {
        peer.process()
                .parts
                .provide(
                        OwnerSource.class,
                        Stubs.stub(
                                OwnerSource.class,
                                Map.of(
                                        "kind",
                                        none -> "counter",
                                        "mayOwn",
                                        cid -> false,
                                        "expire",
                                        any -> null,
                                        "owners",
                                        cid -> {
                                            reads++;
                                            return List.of();
                                        })));
    }

    @ParameterizedTest
    @EnumSource
    void aClaimAndItsPinAreReviewedOnce(SimulatedCluster.Mode mode) {
        start(mode);
        write("first", 1);
        // The job also looks once a minute, which could be between the claim and its pin.
        cluster.run(Duration.ofSeconds(150));
        countReadsAt(cluster.peer(1));

        write("second", 2);
        cluster.run(Duration.ofMinutes(2));

        assertThat(reads).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void theReviewOfALatePinReplacesTheRetryOfItsClaim(SimulatedCluster.Mode mode) {
        start(mode);
        write("first", 1);
        cluster.run(Duration.ofMinutes(2));
        countReadsAt(cluster.peer(1));

        notes(0).write("ada", "late", Notes.cid(2), null, () -> {
            cluster.run(Duration.ofSeconds(4));
            reads = 0;
        });
        cluster.run(Duration.ofMinutes(2));

        assertThat(reads)
                .as("after the notification of the pin, and from the log of pins")
                .isBetween(1, 2);
    }
}
