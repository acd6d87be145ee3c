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

import java.util.List;
import java.util.Optional;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.content.ContentCommitter;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.stored.PinStorage;
import org.pinion.toolkit.internal.ContentWrites;
import org.pinion.toolkit.internal.CopyStore;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.query.Queries;

/** Offers {@link ContentWrite} to the adder and to the APIs. Thread-safe. */
public final class WriteService implements ContentWrites, ContentCommitter {
    private final WriteServices services;

    /** It works until the peer's parts are closed. */
    public WriteService(LocalPeer peer, FirstPins firstPins, CommittedPins pins) {
        services = new WriteServices(
                peer.executors(),
                peer.part(CopyStore.class),
                peer.part(Members.class),
                peer.part(PinOwners.class),
                peer.part(PinStorage.class),
                peer.part(UnpinRetention.class),
                peer.part(RecordQuorum.class),
                firstPins,
                pins,
                new PendingWrites(peer));
        EndedWrites ended = new EndedWrites(peer, services);
        new Queries(peer.parts()).answer(EndedWrites.TRASH, (holder, roots) -> ended.trash(roots));
    }

    @Override
    public Optional<ContentWrites.Write> store(Cid root, List<Block> blocks, ContentWrites.Placement placement) {
        if (!placement.targets().stream().allMatch(services::issuesReceipts)) {
            return Optional.empty();
        }
        ContentWrite write = new ContentWrite(services, root, placement);
        boolean isStored = false;
        try {
            isStored = write.store(blocks);
            return isStored ? Optional.of(write) : Optional.empty();
        } finally {
            if (!isStored) {
                write.end();
            }
        }
    }

    /** Asks the members for complete copies of content that has owners and no pin, and stops at about {@code minimum} of them. Blocks. */
    public List<PeerId> findCopies(Cid root, int minimum) {
        return ContentWrite.findCopies(services, root, minimum);
    }

    @Override
    public void commit(ContentCommitter.Content content, ContentCommitter.NewOwner owner) {
        ContentWrite.commit(services, content, owner);
    }
}
