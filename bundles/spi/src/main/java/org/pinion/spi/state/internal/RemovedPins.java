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

import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * Implemented by a {@link PinState} that can keep a journal of removed pins. A removal and its journal entry are one write, so
 * the reader misses no removal, whatever crashes or is stopped. The journal has the latest removal of each CID, also if the CID
 * was pinned again since; that of a direct pin does not replace that of a recursive one. It has one reader, which forgets the entries that it has processed. Any thread; may block on the disk.
 */
public interface RemovedPins {
    /** Switches the journal on, or switches it off and empties it. The choice is durable. */
    void recordRemovals(boolean on);

    /** Whether the journal is on. */
    boolean recordsRemovals();

    /** The pin of a journal entry as it was before its removal; empty if there is none or it cannot be decoded. */
    Optional<Pin> removedPin(Cid cid);

    /** The CIDs of all journal entries, in the order of their bytes. */
    Cursor<Cid> removedCids();

    /** Stages the deletion of a journal entry; harmless if there is none. */
    void forgetRemoval(WriteBatch batch, Cid cid);
}
