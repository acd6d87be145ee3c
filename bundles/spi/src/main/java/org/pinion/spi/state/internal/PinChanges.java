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
package org.pinion.spi.state.internal;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;

/**
 * A bounded log of the CIDs whose pins were added, changed or removed on this peer, written atomically with each change. A component
 * that derives rows from the pin set stores its position and resumes there. Thread-safe; may block on the disk.
 */
public interface PinChanges {
    /** The position behind the latest change. It stays the same while the pin set does, also across restarts unless the pin set is empty. */
    Position end();

    /**
     * Reads the changes behind a position.
     *
     * @param limit about how many CIDs to return, at least 1
     * @return empty if the log does not reach back to the position or has another epoch; the caller then has to read the pin set
     */
    Optional<Page> after(Position position, int limit);

    /** As {@link #after}, but it may leave out the {@link org.pinion.spi.records.DerivedPin}s, which agree with their owners anyway. */
    default Optional<Page> afterWithoutDerived(Position position, int limit) {
        return after(position, limit);
    }

    /** Says that all changes which the pin set's writer has staged are derived pins. Only the consensus calls it, before it writes them. */
    default void markStagedAsDerived() {}

    /**
     * A place in the log.
     *
     * @param epoch changes whenever the pin set may have changed without an entry, as by an import
     * @param sequence grows with each change of one epoch
     */
    record Position(long epoch, long sequence) {
        /** The length of the stored form. */
        public static final int BYTES = 2 * Long.BYTES;

        /** Reads the stored form. */
        public static Position read(ByteBuffer in) {
            return new Position(in.getLong(), in.getLong());
        }

        /** The stored form: the epoch and the sequence, big endian. */
        public byte[] bytes() {
            return ByteBuffer.allocate(BYTES).putLong(epoch).putLong(sequence).array();
        }
    }

    /**
     * Consecutive changes.
     *
     * @param cids oldest first and possibly repeated; empty at the end of the log
     * @param next the position behind them
     */
    record Page(List<Cid> cids, Position next) {
        /** Copies the list. */
        public Page {
            cids = List.copyOf(cids);
        }
    }
}
