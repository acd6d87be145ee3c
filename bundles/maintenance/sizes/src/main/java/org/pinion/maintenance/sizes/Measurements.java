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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinState;

/** The ways to find the size of a pin that no peer knows. They block, and return nothing if it is too early or too late. */
final class Measurements {
    private static final Duration QUICK = Duration.ofSeconds(10);

    /** Kubo reads every block of the pin. */
    private static final Duration WHOLE_PIN = Duration.ofHours(12);

    private final SizeStore store;
    private final PeerSpaces spaces;
    private final Part<PinState> state;
    private final Part<IpfsConnector> connector;
    private final Part<IpfsBlocks> blocks;
    private final Part<PinStatuses> statuses;

    Measurements(SizeStore store, PeerSpaces spaces, Parts parts) {
        this.store = store;
        this.spaces = spaces;
        state = parts.of(PinState.class);
        connector = parts.of(IpfsConnector.class);
        blocks = parts.of(IpfsBlocks.class);
        statuses = parts.of(PinStatuses.class);
    }

    /** Measures a pin from the blocks of this peer's IPFS node. */
    Optional<SizeRow> local(Cid cid) {
        Pin pin = state.get().get(cid).orElse(null);
        if (pin == null) {
            return Optional.empty();
        }
        SizeRow known = SizeRow.best(pin, null, store.get(cid));
        if (known != null && !known.estimated()) {
            return Optional.empty();
        }
        if (pin.type() == PinType.META) {
            return sumOfShards(pin);
        }
        IpfsConnector node = connector.get();
        if (node instanceof PinMeter meter && isPinned(node, pin)) {
            return Optional.of(
                    SizeRow.exact(pin, Waits.awaitOrCancel(meter.measure(pin), WHOLE_PIN, "measuring " + pin.cid())));
        }
        return Optional.empty();
    }

    private static boolean isPinned(IpfsConnector node, Pin pin) {
        return Waits.awaitOrCancel(node.pinStatus(pin), QUICK, "asking the IPFS node for " + pin.cid())
                .isPinned(pin.maxDepth());
    }

    /** Every peer pins the block that lists the shards, and each shard's pin has its size. */
    private Optional<SizeRow> sumOfShards(Pin meta) {
        Cid reference = meta.reference();
        Pin list = reference == null ? null : state.get().get(reference).orElse(null);
        if (list == null || !isPinned(connector.get(), list)) {
            return Optional.empty();
        }
        long bytes = 0;
        for (Cid link : DagLinks.of(list.cid(), block(list.cid()))) {
            Optional<Pin> shard = state.get().get(link);
            if (shard.isEmpty()) {
                return Optional.empty();
            }
            bytes = Bytes.sum(bytes, Bytes.clamp(shard.get().options().shardSize()));
        }
        return Optional.of(SizeRow.exact(meta, bytes));
    }

    /** Fetches the root block of a pin that another peer has pinned, and takes the size that it claims. */
    Optional<SizeRow> fromRoot(Cid cid) {
        Pin pin = state.get().get(cid).orElse(null);
        if (pin == null || (!isSingleBlock(pin) && cid.codec() != Cid.DAG_PB)) {
            return Optional.empty();
        }
        List<PeerId> holders =
                Waits.awaitOrCancel(statuses.get().status(cid), QUICK, "the status of " + cid)
                        .peers()
                        .entrySet()
                        .stream()
                        .filter(entry -> entry.getValue().status() == TrackerStatus.PINNED)
                        .map(Map.Entry::getKey)
                        .toList();
        if (holders.isEmpty()) {
            return Optional.empty();
        }
        byte[] root = block(cid);
        long claimed = claimedBytes(pin, root);
        if (claimed == root.length) {
            boolean exact = isSingleBlock(pin) || DagLinks.of(cid, root).isEmpty();
            return exact ? Optional.of(SizeRow.exact(pin, claimed)) : Optional.empty();
        }
        // A claim of more than the holders store is wrong, and would keep the pin from being allocated anywhere.
        boolean plausible = holders.stream()
                .flatMap(holder -> spaces.of(holder).stream())
                .anyMatch(space -> space.used() >= claimed);
        return plausible ? Optional.of(SizeRow.estimate(pin, claimed)) : Optional.empty();
    }

    private byte[] block(Cid cid) {
        return Waits.awaitOrCancel(blocks.get().getBlock(cid), QUICK, "reading the block " + cid);
    }

    private static boolean isSingleBlock(Pin pin) {
        return pin.maxDepth() == 0 || pin.cid().codec() == Cid.RAW;
    }

    /**
     * The cumulative size that a root block claims, which counts a repeated block each time; 0 if its codec has none.
     *
     * @throws IllegalArgumentException if the block is malformed
     */
    static long claimedBytes(Pin pin, byte[] root) {
        if (isSingleBlock(pin)) {
            return root.length;
        }
        if (pin.cid().codec() != Cid.DAG_PB) {
            return 0;
        }
        long bytes = root.length;
        for (PbLink link : DagPb.decode(root).links()) {
            bytes = Bytes.sum(bytes, Bytes.clamp(link.tsize()));
        }
        return Bytes.clamp(bytes);
    }
}
