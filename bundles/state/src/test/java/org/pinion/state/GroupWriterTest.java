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
package org.pinion.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.state.internal.PinGroups.Key;

class GroupWriterTest {
    private final MemoryStore store = new MemoryStore();
    private final byte[] totals = GroupRows.totalsKey(Key.of(everywhere(0)));

    private static WriteBatch add(GroupWriter writer, int number) {
        WriteBatch batch = new WriteBatch();
        writer.change(batch, cid(number), null, everywhere(number));
        writer.written();
        return batch;
    }

    private long pinsAfter(WriteBatch... batches) {
        Stream.of(batches).forEach(batch -> store.write(batch, Datastore.Durability.LATER));
        return ByteBuffer.wrap(store.get(Space.INDEX, totals)).getLong();
    }

    @Test
    void aBatchCountsThePinsOfOneThatIsStillBeingWritten() {
        GroupWriter writer = new GroupWriter(store);
        assertThat(pinsAfter(add(writer, 1), add(writer, 2))).isEqualTo(2);
    }

    @Test
    void damagedTotalsAreCountedAgain() {
        assertThat(pinsAfter(add(new GroupWriter(store), 1))).isOne();
        Datastore damaged = stub(
                Datastore.class,
                Map.of(
                        "scan",
                        range -> store.scan((Space) range[0], (byte[]) range[1], (byte[]) range[2]),
                        "get",
                        key -> {
                            throw new CorruptDataException("checksum mismatch", totals, null);
                        }));

        assertThat(pinsAfter(add(new GroupWriter(damaged), 2))).isEqualTo(2);
    }
}
