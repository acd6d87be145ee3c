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
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinGroups.Key;

/** Stages the {@link GroupRows} of changed pins, with one row of totals for each group in a batch. One thread at a time. */
final class GroupWriter {
    private static final int MAX_CACHED = 4096;

    private final Datastore store;
    private final Map<Key, Totals> cached = new HashMap<>();
    private final Map<Key, Totals> staged = new HashMap<>();
    private boolean stagedClear;

    GroupWriter(Datastore store) {
        this.store = store;
    }

    /** Stages the change of a pin, which is null where it does not exist. */
    void change(WriteBatch batch, Cid cid, @Nullable Pin before, @Nullable Pin after) {
        Key from = GroupRows.groupOf(before);
        Key to = GroupRows.groupOf(after);
        if (from != null && !from.equals(to)) {
            Totals totals = staged.computeIfAbsent(from, this::load);
            batch.delete(totals.members, cid);
            totals.add(cid, -1);
            totals.stage(batch);
        }
        if (to != null && !to.equals(from)) {
            Totals totals = staged.computeIfAbsent(to, this::load);
            batch.mark(totals.members, cid);
            totals.add(cid, 1);
            totals.stage(batch);
        }
    }

    /** The batch deletes all rows, so what is staged next must not see those in the store. */
    void cleared() {
        discarded();
        stagedClear = true;
    }

    /** The groups of this batch always stay cached, because an import stages the next one while it is being written. */
    void written() {
        if (cached.size() > MAX_CACHED) {
            cached.clear();
        }
        staged.values().forEach(totals -> totals.row = null);
        cached.putAll(staged);
        staged.clear();
        stagedClear = false;
    }

    void discarded() {
        cached.clear();
        staged.clear();
        stagedClear = false;
    }

    private Totals load(Key group) {
        Totals known = cached.get(group);
        if (known != null) {
            return known;
        }
        Totals totals = new Totals(group);
        try {
            byte[] row = stagedClear ? null : store.get(Space.INDEX, totals.key);
            if (row != null) {
                totals.pins = ByteBuffer.wrap(row).getLong();
                totals.digest = ByteBuffer.wrap(row).getLong(Long.BYTES);
            }
        } catch (CorruptDataException damaged) {
            // A derived row must not stop the consensus. The batch replaces it.
            CorruptDataException.skipIn(GroupRows.members(store, group, null)).forEach(cid -> totals.add(cid, 1));
        }
        return totals;
    }

    private static final class Totals {
        final byte[] key;
        final Column<Cid, byte[]> members;
        long pins;
        long digest;

        /** The value in the current batch, which is updated in place until the batch is written. */
        byte @Nullable [] row;

        Totals(Key group) {
            key = GroupRows.totalsKey(group);
            members = GroupRows.membersOf(group);
        }

        void add(Cid cid, int sign) {
            pins += sign;
            digest += sign * PinGroups.hash(cid);
        }

        void stage(WriteBatch batch) {
            if (pins <= 0) {
                batch.delete(Space.INDEX, key);
                pins = 0;
                digest = 0;
                row = null;
                return;
            }
            if (row == null) {
                row = new byte[2 * Long.BYTES];
                batch.put(Space.INDEX, key, row);
            }
            ByteBuffer.wrap(row).putLong(pins).putLong(digest);
        }
    }
}
