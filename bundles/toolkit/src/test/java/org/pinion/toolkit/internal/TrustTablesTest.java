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
package org.pinion.toolkit.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.peer;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.part.Parts;

class TrustTablesTest {
    private static final PeerId A = peer(1);
    private static final PeerId B = peer(2);

    private final TestServices services = new TestServices();
    private final MemoryClusterRecords records = new MemoryClusterRecords().registerIn(services);
    private final TrustTables tables = new TrustTables(new Parts(services.context()));

    @Test
    void aRemovalNamesTheAcceptedHistoryAndOutranksALaterAdmissionUntilItIsLifted() {
        services.put(RemovalState.class, stub(RemovalState.class, Map.of("acceptedHistory", none -> "heads")));
        tables.distrust(B);
        tables.admit(B, A);
        assertThat(tables.peers()).isEqualTo(Map.of(A, true, B, false));
        assertThat(records.scan(TrustRecord.REMOVALS_TABLE, "").take(1).get(0).value())
                .asString()
                .isEqualTo("heads");

        tables.liftRemovals(B);
        assertThat(tables.of(B)).contains(true);
    }

    @Test
    void aListenerHearsOfTheRemovalAndTheFirstEndOfTheAdmission() {
        AtomicInteger changes = new AtomicInteger();
        tables.listen(changes::incrementAndGet);

        tables.distrust(B);
        tables.endAdmission("a follower");
        tables.endAdmission("a template");

        assertThat(changes).hasValue(2);
    }
}
