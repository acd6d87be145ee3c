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
package org.pinion.consensus.common;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.datastore.Datastore;

/**
 * The stored state of an engine that does not run. Both engines share the rows of pins and records, so this is only their history.
 * Methods block, fail with a {@link org.pinion.spi.ClusterException}, and are called by one thread at a time.
 */
public interface SwapTarget {
    /** The engine's key in service.json. */
    String engine();

    /** About how many bytes its state needs for the pins and records of a datastore. */
    long bytesNeeded(Datastore store);

    /** The last position that a log of this engine has reached on this peer. */
    default Position lastPosition(Datastore store) {
        return Position.START;
    }

    /**
     * Begins to build the first state beside the running engine. All members build the same from the same pins and records.
     *
     * @param properties those of the engine's section
     */
    Staging stage(Datastore store, Origin origin, Map<String, Object> properties);

    /** Durably deletes the engine's state, whether it has run or was only staged. Pins and records stay. */
    void forget(Datastore store, Map<String, Object> properties);

    /** The position of an entry in a replicated log. */
    record Position(long term, long index) {
        /** Precedes all entries. */
        public static final Position START = new Position(0, 0);

        /** A position that is behind neither this one nor the other. */
        public Position max(Position other) {
            return new Position(Math.max(term, other.term), Math.max(index, other.index));
        }
    }

    /**
     * Where the new history begins; the same on all members.
     *
     * @param id the random ID of the swap
     * @param members sorted by ID
     * @param after the highest {@link #lastPosition} of any member
     */
    record Origin(long id, List<PeerId> members, Position after) {
        /** Copies the list. */
        public Origin {
            members = List.copyOf(members);
        }
    }

    /** A first state that follows the pin set until it is sealed. */
    interface Staging {
        /**
         * Takes a page of the pin set, in place of the pages that begin within its range.
         *
         * @param after the bytes of the CID before the page; empty for the first page
         * @param through the bytes of the CID with which it ends; null for the last page
         * @param pins the rows of the page, each with a CID's bytes and the encoded pin
         */
        default void replacePage(byte[] after, byte @Nullable [] through, List<Datastore.Row> pins) {}

        /** Writes the rest, while no engine runs. The caller makes it durable. */
        default void seal() {}
    }
}
