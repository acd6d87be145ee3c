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
package org.pinion.consensus.raft;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.state.PinCodec;
import org.pinion.spi.state.PinState;
import org.pinion.spi.state.PinStateWriter;

/**
 * Where the pin set is, and up to which entry of the log. Both change in one batch. The rows of {@code META} start with
 * {@code consensus/}, so that cleaning or replacing the pin set while the peer is down takes them away.
 *
 * @param store the datastore
 * @param pins the pin set in it
 * @param writer changes it
 * @param codec the form of pins
 */
record Storage(Datastore store, PinState pins, PinStateWriter writer, PinCodec codec) {
    private static final byte[] APPLIED = key("applied");

    private static final String INSTALLED_ROW = "installed";

    private static byte[] key(String name) {
        return ("consensus/raft/" + name).getBytes(StandardCharsets.US_ASCII);
    }

    /** The last entry that is in the pin set; null = none. */
    @Nullable
    TermIndex applied() {
        byte[] row = store.get(Space.META, APPLIED);
        if (row == null) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(row);
        return TermIndex.valueOf(bytes.getLong(), bytes.getLong());
    }

    /** Stages the last entry that is in the pin set after the batch. */
    static void applied(WriteBatch batch, TermIndex last) {
        batch.put(
                Space.META,
                APPLIED,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(last.getTerm())
                        .putLong(last.getIndex())
                        .array());
    }

    /** Stages the index of a snapshot that replaces the pin set: the log need not hold the entries up to it. */
    static void installed(WriteBatch batch, long index) {
        row(batch, INSTALLED_ROW, ByteBuffer.allocate(Long.BYTES).putLong(index).array());
    }

    /** The index of the last installed snapshot; 0 = there was none, -1 = unknown, as an earlier release began the log. */
    long installed() {
        byte[] row = row(INSTALLED_ROW);
        return row == null ? -1 : ByteBuffer.wrap(row).getLong();
    }

    /** A small row of ours; null = it is not there. */
    byte @Nullable [] row(String name) {
        return store.get(Space.META, key(name));
    }

    /** Stages a small row of ours. */
    static void row(WriteBatch batch, String name, byte[] value) {
        batch.put(Space.META, key(name), value);
    }

    /** Stages that there never was a log. */
    static void forget(WriteBatch batch) {
        batch.deleteRange(Space.META, key(""), key("~"));
    }
}
