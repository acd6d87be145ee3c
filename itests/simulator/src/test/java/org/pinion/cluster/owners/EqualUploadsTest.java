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
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedUpload;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinReplacer;
import org.pinion.spi.placement.PlacementRules;

/** A pin loses nothing by an upload that has its content. */
class EqualUploadsTest extends OwnersFixture {
    private static final Map<String, String> RULES = Map.of(PlacementRules.METADATA_PREFIX + "require", "region=eu");

    /** One copy for an hour, whose blocks have gone to the first peer. */
    private Pin temporary() {
        return pin(X, options -> options.name("temp").expireAt(cluster.in(Duration.ofHours(1))))
                .withAllocations(List.of(a.id));
    }

    private static void upload(SimulatedClient client, Pin pin, PinMerge merge) {
        await(PinReplacer.upload(client.service(Pinset.class), pin, merge));
    }

    private PinOptions stored() {
        cluster.settle();
        return b.pin(X).orElseThrow().options();
    }

    @Test
    void theOperatorsPinKeepsItsNameLifeRulesAndHolders() {
        rulesAllowOnly(b, c);
        Pin before = a.operator()
                .pin(pin(X, options -> options.name("thesis").replication(2, 2).metadata(RULES)));
        store(X);

        upload(a.operator(), temporary(), null);
        upload(a.operator(), temporary(), PinMerge.KEEP);
        upload(a.operator(), pin(X, options -> options.replication(-1, -1)), null);

        assertThat(stored()).isEqualTo(before.options());
        assertThat(b.pin(X).orElseThrow().allocations()).containsExactlyInAnyOrder(b.id, c.id);
    }

    @Test
    void anUploadStillGivesAPinMoreCopiesAndALongerLife() {
        a.operator().pin(temporary());

        upload(a.operator(), pin(X, options -> options.replication(2, 2)), null);

        assertThat(stored())
                .isEqualTo(pin(X, options -> options.name("temp").replication(2, 2))
                        .options());
    }

    @Test
    void aUsersRequestStaysUntilThatUserPinsItWithOtherOptions() {
        a.as(ALICE).pin(pin(X, options -> options.name("thesis").replication(2, 2)));

        a.as(ALICE).add(new SimulatedUpload(temporary(), false));
        assertThat(stored().name()).isEqualTo("thesis");
        assertThat(stored().expireAt()).isNull();
        assertThat(stored().replicationMin()).isEqualTo(2);

        a.as(ALICE).pin(temporary());
        assertThat(stored().name()).isEqualTo("temp");
        assertThat(stored().expireAt()).isNotNull();
    }

    @Test
    void aVersionKeepsItsTermsThroughUploadsOfItsOwnNameAndOfOtherOwners() {
        rulesAllowOnly(b, c);
        a.operator()
                .replace(
                        pin(X, options -> options.name("dump").replication(2, 2).metadata(RULES)), 2);

        a.operator().replace(pin(X, options -> options.name("dump").expireAt(cluster.in(Duration.ofHours(1)))), 0);
        upload(a.operator(), pin(X).withAllocations(List.of(a.id)), null);

        assertThat(stored().name()).isEqualTo("dump");
        assertThat(stored().metadata()).containsAllEntriesOf(RULES);
        assertThat(b.pin(X).orElseThrow().allocations()).containsExactlyInAnyOrder(b.id, c.id);
        assertThat(a.operator().lines("PinOwners", "cid=" + X).toString()).doesNotContain("expire");
    }

    @Test
    void aRequestWithoutANameLeavesThatOfAVersion() {
        a.operator().replace(pin(X, options -> options.name("dump")), 1);

        a.as(ALICE).add(new SimulatedUpload(pin(X), false));

        assertThat(stored().name()).isEqualTo("dump");
    }
}
