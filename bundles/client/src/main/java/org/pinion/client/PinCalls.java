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
package org.pinion.client;

import java.io.InputStream;
import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.PinQuery;

/** The shared pin set, over HTTP or within a peer. Every method blocks; who gets a cursor closes it. */
@ConsumerType
public interface PinCalls {
    /**
     * Pins what a path leads to.
     *
     * @param path begins with {@code /ipfs/}, {@code /ipns/} or {@code /ipld/}
     */
    Pin pin(String path, PinOptions options);

    /** Removes the pin that a path leads to; it is returned as it was. */
    Pin unpin(String path);

    /** A pin of the shared set. */
    Pin allocation(Cid cid);

    /**
     * All pins of the shared set.
     *
     * @param filter comma list of types; empty or {@code all} for all
     */
    Cursor<Pin> allocations(String filter);

    /**
     * As {@link #allocations(String)}, without the pins whose owners are all of one kind.
     *
     * @param ownerKind a kind of owner, such as {@code object}
     */
    default Cursor<Pin> allocationsExcept(String filter, String ownerKind) {
        return allocations(filter).filter(pin -> !OwnerMarks.isOwnedOnlyBy(pin, ownerKind));
    }

    /** Pins that meet conditions, in the order of their CIDs. Peers of the reference give all pins. */
    Cursor<Pin> allocations(PinQuery query);

    /**
     * The whole pin set as it is at this moment, in the form that {@code state export} has: pieces of text, each of whole
     * lines.
     */
    default Cursor<String> exportState() {
        throw new ClusterException(ErrorCode.NOT_SUPPORTED, "these calls cannot export the pin set");
    }

    /**
     * Puts saved pins into the pin set, as {@link PinsetImport} does. Pinion peers only.
     *
     * @return how far it is, from time to time; the last value is the result. It has to be read to its end
     */
    default Cursor<PinsetImport.Progress> importState(InputStream pins, PinsetImport.Wishes wishes) {
        throw new ClusterException(ErrorCode.NOT_SUPPORTED, "these calls cannot import pins");
    }

    /**
     * Compacts the history that the peer stores, as {@link
     * org.pinion.spi.consensus.internal.History#compact} does. Pinion peers under crdt only.
     */
    default HistoryReport compactState(boolean dryRun, boolean force) {
        throw new ClusterException(ErrorCode.NOT_SUPPORTED, "these calls cannot compact the stored state");
    }
}
