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
package org.pinion.maintenance.scrub;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.scrub.ScrubProtocol.BlockPart;
import org.pinion.maintenance.scrub.ScrubProtocol.Request;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.query.PeerNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies an intact block from another peer over the cluster's own connections. Bitswap cannot do that for Kubo, which never
 * fetches a block that it believes it has. Thread-safe; methods block.
 */
final class BlockTransfer {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.scrub");
    private static final int MAX_PEERS = 32;
    private static final int MAX_BLOCK_BYTES = 8 << 20;

    /** Smaller than the limit of a document. */
    private static final int PART_BYTES = 512 << 10;

    private final ScrubServices services;

    BlockTransfer(ScrubServices services) {
        this.services = services;
    }

    /** The parts of a local block for another peer; none unless it is intact. */
    List<BlockPart> parts(Cid block) {
        byte[] data = services.node().readStored(block).data();
        List<BlockPart> parts = new ArrayList<>();
        for (int from = 0; data != null && (from == 0 || from < data.length); from += PART_BYTES) {
            parts.add(new BlockPart(Arrays.copyOfRange(data, from, Math.min(data.length, from + PART_BYTES))));
        }
        return parts;
    }

    /** Asks the pin's holders and then other members, which may have kept a copy; null if none has the block. */
    byte @Nullable [] fetch(Pin pin, Cid block) {

        PeerNames names = services.names.now();
        if (names == null) {
            return null;
        }
        List<PeerId> peers = Stream.concat(pin.allocations().stream(), names.members().stream())
                .filter(peer -> !peer.equals(services.self) && names.isAlive(peer))
                .distinct()
                .limit(MAX_PEERS)
                .toList();
        for (PeerId peer : peers) {
            try {
                byte[] data = fetchFrom(peer, block);
                if (block.multihash().matches(data)) {
                    return data;
                }
            } catch (ClusterException e) {
                LOG.debug("{} did not send block {}: {}", peer, block, e.getMessage());
            }
        }
        return null;
    }

    private byte[] fetchFrom(PeerId peer, Cid block) {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        services.queries.stream(peer, ScrubProtocol.query(BlockPart.class), new Request("block", block))
                .take(MAX_BLOCK_BYTES / PART_BYTES)
                .forEach(part -> data.writeBytes(part.data()));
        return data.toByteArray();
    }
}
