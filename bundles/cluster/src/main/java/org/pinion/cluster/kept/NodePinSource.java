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
package org.pinion.cluster.kept;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.gc.PeerKeptBytes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.capacity.KeptBytes;
import org.pinion.spi.capacity.KeptBytesSource;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.LocalPins;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.toolkit.internal.KeptTally;
import org.pinion.toolkit.internal.RemovedPins;
import org.pinion.toolkit.internal.TrashAnchor;

/** Reports the pins of the IPFS node that are not in the pin set, and that neither the trash nor a deferred unpin explains. Any thread. */
final class NodePinSource implements KeptBytesSource {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private final LocalPeer peer;
    private final Part<LocalPins> localPins;
    private final Part<UnpinRetention> trash;

    private enum Cause {
        UNFINISHED_UNPIN,
        ORPHANED_PIN,
        NODE_PIN
    }

    /** The pins of one cause. Its command names the first of them. */
    private record Group(KeptTally tally, Pin first) {}

    NodePinSource(LocalPeer peer) {
        this.peer = peer;
        localPins = peer.part(LocalPins.class);
        trash = peer.part(UnpinRetention.class);
    }

    @Override
    public List<KeptBytes> kept() {
        PinState pins = peer.part(PinState.class).get();
        if (trash.now() == null && pins instanceof RemovedPins journal && journal.recordsRemovals()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the trash is not running, and its content is kept until it is; start its bundle");
        }
        IpfsConnector node = peer.part(IpfsConnector.class).get();
        Map<Cause, Group> groups = new EnumMap<>(Cause.class);
        KeptTally rest = newTally();
        rest.scan(node.pins(EnumSet.of(IpfsPinStatus.RECURSIVE, IpfsPinStatus.DIRECT)), held -> {
            // After a restore, the anchor of the content stays until the tracker's next sync.
            Cid content = TrashAnchor.rootOf(held.cid()).orElse(held.cid());
            Cause cause = pins.contains(content) ? null : causeOf(held.cid());
            if (cause != null) {
                PinMode mode = held.status() == IpfsPinStatus.DIRECT ? PinMode.DIRECT : PinMode.RECURSIVE;
                Pin pin = Pin.of(held.cid(), PinOptions.builder().mode(mode).build());
                // An unpin may have ended since the listing began.
                if (Waits.awaitOrCancel(node.pinStatus(pin), STATUS_TIMEOUT, "asking the IPFS node for " + pin.cid())
                        == held.status()) {
                    groups.computeIfAbsent(cause, none -> new Group(newTally(), pin))
                            .tally()
                            .addCopy(node, pin, -1);
                }
            }
        });
        List<KeptBytes> kept = new ArrayList<>(rest.report(
                PeerKeptBytes.UNKNOWN,
                "its IPFS node has too many pins to compare all of them with the pin set",
                null,
                ""));
        groups.forEach((cause, group) -> kept.addAll(report(cause, group.tally().foundBy(rest), group.first())));
        return kept;
    }

    private KeptTally newTally() {
        return new KeptTally("pin", peer.executors()::nanoTime);
    }

    /** Returns null for a pin that another source reports. */
    private @Nullable Cause causeOf(Cid cid) {
        LocalPins local = localPins.now();
        if (local != null && local.get(cid).isPresent()) {
            return Cause.NODE_PIN;
        }
        UnpinHolds.Hold hold = UnpinHolds.of(peer.part(Datastore.class).get(), cid);
        if (hold == UnpinHolds.Hold.KEPT) {
            return Cause.ORPHANED_PIN;
        }
        UnpinRetention retention = trash.now();
        if (hold == UnpinHolds.Hold.DEFERRED || (retention != null && retention.retains(cid))) {
            return null;
        }
        PinInfo tracked = Waits.await(
                peer.part(PinTracker.class).get().status(cid), STATUS_TIMEOUT, "reading the status of " + cid);
        if (tracked.status().status() != TrackerStatus.UNPINNED) {
            return Cause.UNFINISHED_UNPIN;
        }
        // Only the embedded node records which pins its own clients have made.
        return local == null ? Cause.NODE_PIN : Cause.ORPHANED_PIN;
    }

    private static List<KeptBytes> report(Cause cause, KeptTally tally, Pin first) {
        Cid cid = first.cid();
        return switch (cause) {
            case UNFINISHED_UNPIN ->
                tally.report("unfinished-unpin", "the unpin is queued or has failed", null, "ipfs-cluster-ctl recover");
            case NODE_PIN ->
                tally.report(
                        "node-pin",
                        "its IPFS node has pins of its own; remove each at that node",
                        null,
                        "ipfs pin rm " + cid);
            case ORPHANED_PIN ->
                tally.report(
                        "orphaned-pin",
                        "the pin set was replaced or lost, so this may be the only copy; pin and unpin each that is not needed",
                        null,
                        "ipfs-cluster-ctl pin add --wait -r 1 --allocations " + KeptBytes.THIS_PEER
                                + (first.maxDepth() == 0 ? " --mode direct " : " ") + cid
                                + " && ipfs-cluster-ctl pin rm " + cid);
        };
    }
}
