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
package org.pinion.cluster.heartbeat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.pinion.common.migration.Migrations;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

class StoredMembersTest {
    private static final String NAMED = "12D3KooWAh9BqK7SdhXns7DRp2rpDRqqc3BKmEHjfqyBZvUyjh3M";
    private static final String WRITER = "12D3KooWEuhvMyUq2DXBXpB8eizftRnPRiibiQpiqiqWaa1bRA1w";

    @Test
    void aMigratedPeerStillKnowsItsOfflineMembers() {
        Datastore store = new TrackerFakes.Store();
        store.write(
                new WriteBatch()
                        .put(Space.META, "cluster/names".getBytes(UTF_8), (NAMED + " a+peer\n").getBytes(UTF_8))
                        .put(
                                Space.META,
                                "maintenance/repair/peers".getBytes(UTF_8),
                                (NAMED + " " + WRITER).getBytes(UTF_8)),
                Datastore.Durability.SYNC);

        Migrations.run(store, "memory", line -> {});

        assertThat(StoredMembers.read(store).peers()).containsOnlyKeys(NAMED, WRITER);
    }
}
