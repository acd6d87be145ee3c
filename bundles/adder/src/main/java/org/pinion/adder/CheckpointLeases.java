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
package org.pinion.adder;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.content.BlockLookup;
import org.pinion.spi.ClusterException;
import org.pinion.spi.rpc.NodeWithMeta;

/**
 * Protects from garbage collection what an add has sent before its checkpoints. A holder keeps the blocks of a stream for an hour
 * after the next stream has ended, which is too short for a long add that busy holders have cut into many streams. An add that
 * ends before the first renewal asks nobody. For one thread.
 */
final class CheckpointLeases implements AutoCloseable {
    /** A holder refuses a stream before this many bytes, so the blocks of a longer one need not be remembered. */
    private static final long MAX_STREAM_BYTES = 32 << 20;

    private static final int MAX_UNLEASED_BLOCKS = 1 << 16;

    private final RemoteLeases leases;
    private final List<Cid> sent = new ArrayList<>();
    private final List<Cid> unleased = new ArrayList<>();
    private long sentBytes;
    private boolean isNeeded;

    CheckpointLeases(RemoteLeases leases) {
        this.leases = leases;
    }

    void sent(NodeWithMeta block) {
        sentBytes += BlockQueue.weight(block);
        if (sentBytes <= MAX_STREAM_BYTES) {
            sent.add(block.cid());
        }
    }

    /** Records that the peers have stored all blocks so far. */
    void checkpoint(List<PeerId> peers) {
        isNeeded = true;
        unleased.addAll(sent);
        sent.clear();
        sentBytes = 0;
        if (unleased.size() > MAX_UNLEASED_BLOCKS) {
            renew(peers);
        }
    }

    /** Renews the leases, and extends them to the blocks before the latest checkpoint. */
    void renew(List<PeerId> peers) {
        if (!isNeeded) {
            return;
        }
        do {
            List<Cid> batch = List.copyOf(unleased.subList(0, Math.min(unleased.size(), BlockLookup.MAX_BLOCKS)));
            unleased.subList(
                            0,
                            leases.locate(peers, batch, RemoteLeases.Lookup.BLOCKS)
                                    .size())
                    .clear();
        } while (!unleased.isEmpty());
    }

    /** See {@link RemoteLeases#commit}. */
    Map<PeerId, ClusterException> commit(List<PeerId> peers, List<Cid> roots) {
        return isNeeded ? leases.commit(peers, roots) : Map.of();
    }

    @Override
    public void close() {
        leases.close();
    }
}
