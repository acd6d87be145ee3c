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
package org.pinion.consensus.crdt.transport;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.PrunedNodes;
import org.pinion.consensus.crdt.store.SnapshotRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Datastore;

/** Sends {@link org.pinion.consensus.crdt.store.SnapshotRows} to a peer that wants a pruned node, and an empty response to any other. Thread-safe. */
public final class SnapshotSender {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Supplier<@Nullable Datastore> store;
    private final Supplier<CompletableFuture<@Nullable SnapshotRows>> snapshots;

    /**
     * Creates the sender.
     *
     * @param snapshots opens a snapshot on the thread that writes the replica
     */
    public SnapshotSender(
            Supplier<@Nullable Datastore> store, Supplier<CompletableFuture<@Nullable SnapshotRows>> snapshots) {
        this.store = store;
        this.snapshots = snapshots;
    }

    public int send(DagStream.Request request, OutputStream out) throws IOException {
        Datastore here = store.get();
        if (here == null) {
            return 0;
        }
        PrunedNodes compacted = new PrunedNodes(here, CrdtRows.PRUNED);
        if (request.wanted().stream().map(Cid::multihash).noneMatch(compacted::contains)) {
            return 0;
        }
        int[] sent = {0};
        try (SnapshotRows rows = Waits.awaitOrCancel(snapshots.get(), PATIENCE, "opening the snapshot")) {
            if (rows != null) {
                rows.writeTo(row -> {
                    DagStream.writeFrame(out, SnapshotRows.encode(row));
                    sent[0]++;
                });
            }
        }
        return sent[0];
    }
}
