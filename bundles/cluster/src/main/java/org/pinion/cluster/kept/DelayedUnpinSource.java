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
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinType;
import org.pinion.spi.capacity.KeptBytes;
import org.pinion.spi.capacity.KeptBytesSource;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.RetainedCopies;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.toolkit.internal.KeptTally;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.text.ReportTexts;

/** Reports the copies that this peer unpins later: those of deferred unpins, and those of pins that are moving away. Any thread. */
final class DelayedUnpinSource implements KeptBytesSource {
    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_NAMED = 3;

    private final LocalPeer peer;

    /** Why copies wait, and what ends the wait. */
    private record Advice(String reason, String command) {}

    DelayedUnpinSource(LocalPeer peer) {
        this.peer = peer;
    }

    @Override
    public List<KeptBytes> kept() {
        PinState pins = peer.part(PinState.class).get();
        IpfsConnector node = peer.part(IpfsConnector.class).get();
        Optional<Advice> withheld = awaitedMembers();
        Advice unpins =
                withheld.orElse(new Advice("this peer is catching up, and a later change may restore the pin", ""));
        Advice moves = withheld.orElse(new Advice(
                "the pin is allocated to other peers, which have no complete copies yet", "ipfs-cluster-ctl recover"));
        List<KeptBytes> kept = new ArrayList<>(deferred(pins, node)
                .report(
                        withheld.isPresent() ? "withheld-unpin" : "deferred-unpin",
                        unpins.reason(),
                        null,
                        unpins.command()));
        kept.addAll(retained(pins, node).report("moving-copy", moves.reason(), null, moves.command()));
        return kept;
    }

    private KeptTally deferred(PinState pins, IpfsConnector node) {
        KeptTally tally = new KeptTally("pin", peer.executors()::nanoTime);
        tally.scan(
                UnpinHolds.deferred(
                        peer.part(Datastore.class).get(),
                        peer.part(PinCodec.class).get(),
                        null),
                pin -> {
                    if (pin.type() != PinType.META
                            && !pins.contains(pin.cid())
                            && Waits.awaitOrCancel(
                                            node.pinStatus(pin), NODE_TIMEOUT, "asking the IPFS node for " + pin.cid())
                                    .isPinned(pin.maxDepth())) {
                        tally.addCopy(node, pin, knownBytes(pin.cid()));
                    }
                });
        return tally;
    }

    private KeptTally retained(PinState pins, IpfsConnector node) {
        KeptTally tally = new KeptTally("pin", peer.executors()::nanoTime);
        tally.scan(
                RetainedCopies.of(peer.part(PinTracker.class).get()),
                cid -> pins.get(cid).ifPresent(pin -> tally.addCopy(node, pin, knownBytes(cid))));
        return tally;
    }

    private long knownBytes(Cid cid) {
        PinSizes sizes = peer.part(PinSizes.class).now();
        return sizes == null ? -1 : sizes.size(cid).orElse(-1);
    }

    /** A drain ends the wait only for a member that is offline. One that is online agrees by itself. */
    private Optional<Advice> awaitedMembers() {
        MembershipSnapshot snapshot = peer.part(Members.class).get().snapshot();
        List<MemberState> awaited = peer.part(MemberAgreement.class).get().awaited().stream()
                .map(snapshot::of)
                .toList();
        if (awaited.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Advice(
                "this peer deletes nothing for others until it has heard from "
                        + ReportTexts.firstOf(
                                awaited.stream().map(MemberState::name).toList(), MAX_NAMED),
                awaited.stream()
                        .filter(member -> !member.online())
                        .map(member -> "ipfs-cluster-ctl peers drain " + PeerArguments.of(snapshot, member.peer()))
                        .collect(Collectors.joining(" && "))));
    }
}
