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

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinGroups.Group;
import org.pinion.spi.state.internal.PinGroups.Key;

/** The rows behind {@link PinGroups}. */
final class GroupRows {
    static final Column<byte[], byte[]> TOTALS = Column.derived(
            Space.INDEX,
            "g",
            ColumnCodec.BYTES.describedAs(
                    "i32 minimum, i32 maximum, u64 rules, then u16 length and peer ID of each holder"),
            ColumnCodec.BYTES.describedAs("u64 pins, u64 digest"),
            "the groups of pins with the same holders and terms");

    static final Column<Map.Entry<Long, Cid>, byte[]> MEMBERS = Column.derived(
            Space.INDEX,
            "h",
            ColumnCodec.pair(
                    ColumnCodec.LONG.describedAs("8 bytes of the SHA-256 of the group's key"), ColumnCodec.CID),
            ColumnCodec.EMPTY,
            "the pins of each group");

    private GroupRows() {}

    /** The group of a pin; null for a meta pin or none. */
    static @Nullable Key groupOf(@Nullable Pin pin) {
        return pin == null || pin.type() == PinType.META ? null : Key.of(pin);
    }

    static byte[] totalsKey(Key group) {
        List<byte[]> holders = group.holders().stream().map(PeerId::bytes).toList();
        int length =
                holders.stream().mapToInt(id -> Character.BYTES + id.length).sum();
        ByteBuffer key = ByteBuffer.allocate(1 + 2 * Integer.BYTES + Long.BYTES + length)
                .put(TOTALS.prefix())
                .putInt(group.replicationMin())
                .putInt(group.replicationMax())
                .putLong(group.rules());
        holders.forEach(id -> key.putChar((char) id.length).put(id));
        return key.array();
    }

    static long id(Key group) {
        return ByteBuffer.wrap(Multihash.sha256(totalsKey(group)).digest()).getLong();
    }

    static Column<Cid, byte[]> membersOf(Key group) {
        return MEMBERS.within(ColumnCodec.LONG.encode(id(group)), ColumnCodec.CID);
    }

    static Cursor<Group> groups(Datastore store, @Nullable Key after) {
        byte[] from = after == null ? TOTALS.start() : KeySearch.successor(totalsKey(after));
        return store.scan(Space.INDEX, from, TOTALS.end()).map(GroupRows::decode);
    }

    static Cursor<Cid> members(Datastore store, Key group, @Nullable Cid after) {
        return membersOf(group).keysAfter(store, after);
    }

    private static Group decode(Row row) {
        ByteBuffer key = ByteBuffer.wrap(row.key()).position(1);
        int min = key.getInt();
        int max = key.getInt();
        long rules = key.getLong();
        List<PeerId> holders = new ArrayList<>();
        while (key.hasRemaining()) {
            byte[] id = new byte[key.getChar()];
            key.get(id);
            holders.add(PeerId.ofBytes(id));
        }
        ByteBuffer value = ByteBuffer.wrap(row.value());
        return new Group(new Key(holders, min, max, rules), value.getLong(), value.getLong());
    }
}
