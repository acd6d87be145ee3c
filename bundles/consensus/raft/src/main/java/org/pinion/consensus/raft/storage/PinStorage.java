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
package org.pinion.consensus.raft.storage;

import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;

/**
 * The pin set together with the index of the last applied entry; both change in one atomic batch. The rows in
 * {@code META} start with {@code consensus/}, so that cleaning or replacing the pin set of a stopped peer deletes them.
 *
 * @param store the datastore
 * @param pins reads the pin set
 * @param writer writes the pin set
 * @param codec encodes pins
 */
public record PinStorage(Datastore store, PinState pins, PinStateWriter writer, PinCodec codec) {
    private static final SingleRow<TermIndex> APPLIED = SingleRow.source(
            Space.META,
            "consensus/raft/applied",
            ColumnCodec.ofLongs(
                    "u64 term, u64 index",
                    last -> new long[] {last.getTerm(), last.getIndex()},
                    in -> TermIndex.valueOf(in.getLong(), in.getLong())),
            "the last applied entry of Raft's log");

    private static final SingleRow<Long> INSTALLED = SingleRow.source(
            Space.META, "consensus/raft/installed", ColumnCodec.LONG, "the index of the last installed snapshot");

    private static final SingleRow<byte[]> ABSTAINING = SingleRow.source(
            Space.META,
            "consensus/raft/abstaining",
            ColumnCodec.BYTES.describedAs("1"),
            "this peer has yet to show that its log has all that it acknowledged");

    /** Returns the last applied entry, or null if there is none. */
    public @Nullable TermIndex applied() {
        return applied(store);
    }

    /** As {@link #applied()}, for a caller that has only the datastore. */
    public static @Nullable TermIndex applied(Datastore store) {
        return APPLIED.get(store);
    }

    /** Stages the last applied entry. */
    public static void applied(WriteBatch batch, TermIndex last) {
        batch.put(APPLIED, last);
    }

    /** Stages the index of a snapshot that replaces the pin set: the log need not hold the entries up to it. */
    public static void installed(WriteBatch batch, long index) {
        batch.put(INSTALLED, index);
    }

    /**
     * Returns the index of the last installed snapshot: 0 if there was none, -1 if that is unknown.
     */
    public long installed() {
        return INSTALLED.getOr(store, -1L);
    }

    /** Returns true if this peer has yet to show that its log has all entries that it ever acknowledged. */
    public boolean isAbstaining() {
        return ABSTAINING.exists(store);
    }

    /** Stages the result of {@link #isAbstaining}. */
    public static void abstaining(WriteBatch batch, boolean abstaining) {
        if (abstaining) {
            batch.put(ABSTAINING, new byte[] {1});
        } else {
            batch.delete(ABSTAINING);
        }
    }

    /** Stages the deletion of all Raft metadata. */
    public static void forget(WriteBatch batch) {
        batch.deleteAll(Space.META, "consensus/raft/");
    }
}
