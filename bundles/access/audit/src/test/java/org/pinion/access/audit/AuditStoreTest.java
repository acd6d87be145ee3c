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
package org.pinion.access.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

class AuditStoreTest {
    private static final AuditCategory USER = AuditCategory.USER;
    private static final byte[] EXTENT = "access/audit/u".getBytes(StandardCharsets.US_ASCII);

    private final AuditPeer peer = new AuditPeer();
    private final Datastore disk = peer.services.part(Datastore.class).get();
    private final AuditStore store = new AuditStore(peer.services.part(Datastore.class));

    /** The time of an entry is its number. */
    private static AuditRow entry(long number) {
        return new AuditRow(
                number, 200, List.of("alice", "own", "token ci", "192.0.2.7", "s3", "PutObject", "key/" + number, ""));
    }

    private void append(long from, long to) {
        store.append(
                USER, LongStream.range(from, to).mapToObj(AuditStoreTest::entry).toList(), 0);
    }

    private void assertEntries(Cursor<AuditStore.Numbered> found, long from, long to) {
        assertThat(found.take(Integer.MAX_VALUE))
                .isEqualTo(LongStream.range(from, to)
                        .map(number -> from + to - 1 - number)
                        .mapToObj(number -> new AuditStore.Numbered(number, entry(number)))
                        .toList());
    }

    private List<Datastore.Row> rows() {
        return disk.scan(Space.META, new byte[0], null).take(Integer.MAX_VALUE);
    }

    @Test
    void theLogPacksItsEntriesByItself() {
        Caller alice = Caller.user("alice", Role.OWN, "token ci");
        for (int i = 0; i < 1300; i++) {
            peer.log.record(new AuditEntry(alice, "192.0.2.7", "s3", "PutObject", "key/" + i, 200, ""));
        }
        peer.executors.advance(Duration.ofSeconds(1));

        assertThat(store.extent(USER).entries()).isEqualTo(1300);
        assertThat(rows()).hasSizeLessThan(40);
        assertThat(rows().stream().mapToLong(row -> row.value().length).sum())
                .isLessThan(store.extent(USER).bytes() / 5);
    }

    @Test
    void packingChangesNoSearchEvenWhileItRuns() {
        append(0, 300);
        AuditStore.Extent before = store.extent(USER);
        Cursor<AuditStore.Numbered> open = store.below(USER, 290);
        assertThat(open.next()).isEqualTo(new AuditStore.Numbered(289, entry(289)));

        store.pack(USER);

        assertThat(rows()).hasSizeLessThan(50);
        assertThat(store.extent(USER)).isEqualTo(before);
        assertEntries(open, 0, 289);
        for (long limit : new long[] {0, 1, 127, 128, 129, 256, 257, 300}) {
            assertEntries(store.below(USER, limit), 0, limit);
        }
    }

    @Test
    void packedEntriesExpireOneByOne() {
        append(0, 300);
        store.trim(USER, Long.MAX_VALUE, 5);
        store.pack(USER);
        assertThat(rows()).hasSizeLessThan(50);

        for (long oldest : new long[] {5, 6, 128, 200}) {
            store.trim(USER, Long.MAX_VALUE, oldest);
            assertEntries(store.below(USER, Long.MAX_VALUE), oldest, 300);
        }
        store.trim(USER, store.extent(USER).bytes() - 1, 0);
        assertEntries(store.below(USER, Long.MAX_VALUE), 201, 300);

        store.trim(USER, Long.MAX_VALUE, 300);
        assertThat(store.extent(USER)).isEqualTo(new AuditStore.Extent(300, 300, 0, 0));
        assertThat(rows()).hasSize(2);
    }

    @Test
    void blocksGoIfAnEarlierReleaseHasDeletedNewerEntries() {
        append(0, 130);
        store.pack(USER);
        assertThat(ByteBuffer.wrap(disk.get(Space.META, EXTENT)).getLong()).isEqualTo(128);
        // 0.3.0 knows only the single rows, and deletes both.
        WriteBatch trimmed =
                new WriteBatch().deleteRange(Space.META, EXTENT, "access/audit/v".getBytes(StandardCharsets.US_ASCII));
        trimmed.put(
                Space.META,
                EXTENT,
                ByteBuffer.allocate(32).putLong(130).putLong(130).array());
        disk.write(trimmed, Datastore.Durability.SYNC);

        append(130, 400);
        store.trim(USER, Long.MAX_VALUE, 0);
        store.pack(USER);

        assertEntries(store.below(USER, Long.MAX_VALUE), 130, 400);
        assertThat(store.extent(USER).entries()).isEqualTo(270);
    }

    @Test
    void aLostRowShiftsNoOther() {
        append(0, 128);
        byte[] lost = ByteBuffer.allocate(EXTENT.length + 8)
                .put(EXTENT)
                .putLong(~100L)
                .array();
        disk.write(new WriteBatch().delete(Space.META, lost), Datastore.Durability.SYNC);
        store.pack(USER);

        assertThat(rows()).hasSize(3);
        assertEntries(store.below(USER, 101), 0, 100);
    }
}
