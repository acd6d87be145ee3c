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
package org.pinion.cluster.writes;

import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.stored.PinStorage;
import org.pinion.toolkit.internal.CopyStore;
import org.pinion.toolkit.internal.Members;

/** What the writes of one peer share. Thread-safe. */
record WriteServices(
        Executors executors,
        Part<CopyStore> copies,
        Part<Members> members,
        Part<PinOwners> owners,
        Part<PinStorage> storage,
        Part<UnpinRetention> trash,
        Part<RecordQuorum> quorum,
        FirstPins firstPins,
        CommittedPins pins,
        PendingWrites pending) {
    boolean issuesReceipts(PeerId peer) {
        CopyStore store = copies.now();
        return store != null && store.issuesReceipts(peer);
    }

    /** Whether pins reach a majority as records do, so that a response can promise the pin too. */
    boolean commitsPins() {
        RecordQuorum records = quorum.now();
        return records != null && records.commitsPins();
    }

    /** True while the trash is stopped, because it may have the content. Blocks on the disk. */
    boolean mayBeInTrash(Cid root) {
        UnpinRetention retention = trash.now();
        return retention == null || retention.retains(root);
    }
}
