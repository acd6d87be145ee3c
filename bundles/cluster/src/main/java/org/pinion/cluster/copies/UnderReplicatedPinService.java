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
package org.pinion.cluster.copies;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.PeerDirectory;
import org.pinion.cluster.status.PinsByHolder;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.internal.PinCopies;
import org.pinion.toolkit.internal.UnderReplicatedPins;

/** Counts and lists the pins that are short of copies now. Thread-safe; blocks. */
public final class UnderReplicatedPinService implements UnderReplicatedPins {
    private final LocalPeer local;
    private final PinsetDigests digests;

    public UnderReplicatedPinService(LocalPeer local, PinsetDigests digests) {
        this.local = local;
        this.digests = digests;
    }

    /** Passes numbers of pins with the copies that each of them has, until all pins are covered. */
    public void count(ObjLongConsumer<PinCopies> action) {
        Holders holders = holders();
        try (CopyCensus census = new CopyCensus(local, digests, holders.asked)) {
            census.forEach(copies -> action.accept(holders.count(copies), copies.pins()));
        }
    }

    @Override
    public Cursor<Pin> list(@Nullable Cid after) {
        Holders holders = holders();
        return filter(holders, census -> census.candidates(holders::isShort, after));
    }

    @Override
    public Cursor<Pin> among(Supplier<Cursor<Pin>> pins) {
        return filter(holders(), census -> pins.get());
    }

    private Cursor<Pin> filter(Holders holders, Function<CopyCensus, Cursor<Pin>> candidates) {
        CopyCensus census = new CopyCensus(local, digests, holders.asked);
        try {
            Cursor<Pin> found = candidates
                    .apply(census)
                    .filter(pin -> CopyCensus.hasContent(pin) && holders.isShort(census.of(pin)));
            return Cursors.generate(found::next, () -> {
                try (census) {
                    found.close();
                }
            });
        } catch (RuntimeException e) {
            census.close();
            throw e;
        }
    }

    private Holders holders() {
        MembershipSnapshot members = PinCopies.members(local.parts());
        Set<PeerId> counted = members.peers().stream()
                .filter(MemberState::counts)
                .map(MemberState::peer)
                .collect(Collectors.toSet());
        PeerDirectory directory = new PeerDirectory(local);
        List<PeerId> online = local.part(Consensus.class).get().peers().stream()
                .filter(peer -> peer.equals(local.id())
                        || (!directory.wasRemoved(peer)
                                && directory.offlineSince(peer).isEmpty()))
                .toList();
        return new Holders(members, new PinsByHolder(local).holders(online, counted));
    }

    /** The members, and the holders that can be asked. */
    private record Holders(MembershipSnapshot members, Set<PeerId> asked) {
        PinCopies count(Copies copies) {
            return PinCopies.of(
                    copies.group(),
                    members,
                    peer -> asked.contains(peer) && copies.at().apply(peer) == ReportedCopy.COMPLETE);
        }

        boolean isShort(Copies copies) {
            return count(copies).isUnderReplicated();
        }
    }
}
