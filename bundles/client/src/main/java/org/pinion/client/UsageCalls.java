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

import java.util.List;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.gc.PeerGcStatus;
import org.pinion.json.model.gc.PeerKeptBytes;
import org.pinion.json.model.sizes.MetadataUsage;
import org.pinion.json.model.sizes.PeerUsage;
import org.pinion.json.model.sizes.TotalUsage;

/** Shows the sizes of pins and the space of peers. See {@link ClusterTopics} for threads and errors. */
public final class UsageCalls {
    private final DocumentCalls calls;

    UsageCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The pins, capacity and fill of each peer. */
    public List<PeerUsage> peers() {
        return calls.request("GET", "/usage").list(PeerUsage.class);
    }

    /** The size of the whole pin set. */
    public TotalUsage total() {
        return calls.request("GET", "/usage/total").one(TotalUsage.class);
    }

    /** The sizes by the value of a metadata key. All but the {@code limit} largest values share one row. */
    public List<MetadataUsage> byMetadata(String key, int limit) {
        return calls.request("GET", "/usage/metadata/{key}", key)
                .with("limit", limit)
                .list(MetadataUsage.class);
    }

    /** The garbage collection of each peer's IPFS node. */
    public List<PeerGcStatus> gcStatus() {
        return calls.request("GET", "/gc/status").list(PeerGcStatus.class);
    }

    /** The unpinned content that each peer keeps, or with {@code local} the contacted one. Each peer has at least one row. */
    public List<PeerKeptBytes> kept(boolean local) {
        return calls.request("GET", "/kept").with("local", local).list(PeerKeptBytes.class);
    }

    /**
     * Ends the leases of uploads at a peer's embedded node, so that garbage collection can remove their blocks.
     *
     * @param peer its name or ID
     * @param force whether to include the adds that are running or whose pins are queued, which can lose their content
     */
    public CommandResult endLeases(String peer, boolean force) {
        return calls.request("DELETE", "/gc/leases/{peer}", peer)
                .with("force", force)
                .one(CommandResult.class);
    }
}
