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
package org.pinion.access.links;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.monitor.PeerClocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;

/**
 * The time on which the members agree: the median of the clocks that this peer hears. So a peer whose clock is behind does not serve
 * expired links, and one whose clock is ahead does not prune valid ones. Any thread.
 */
final class LinkClock {
    private final PeerId self;
    private final InstantSource clock;
    private final Part<PeerNames> peers;
    private final Part<PeerClocks> clocks;

    /** The two medians, which differ only for an even number of clocks. Each decision takes the one that errs on its safe side. */
    record Reading(Instant earlier, Instant later) {}

    LinkClock(PeerId self, InstantSource clock, Parts parts) {
        this.self = self;
        this.clock = clock;
        peers = parts.of(PeerNames.class);
        clocks = parts.of(PeerClocks.class);
    }

    /** Empty if there are other members and this peer hears none. It would then miss their revocations too. */
    Optional<Reading> read() {
        // Read first: if the clock is set after this, the offsets are discarded.
        Instant now = clock.instant();
        PeerNames members = peers.get();
        PeerClocks measured = clocks.now();
        List<PeerId> others = members.live().stream()
                .filter(member -> member.writes() && !member.peer().equals(self))
                .map(PeerNames.Member::peer)
                .toList();
        List<Duration> offsets = new ArrayList<>();
        others.forEach(peer ->
                (measured == null ? Optional.of(Duration.ZERO) : measured.offset(peer)).ifPresent(offsets::add));
        if (offsets.isEmpty() && !(others.isEmpty() && members.offline().isEmpty())) {
            return Optional.empty();
        }
        offsets.add(Duration.ZERO);
        offsets.sort(Comparator.naturalOrder());
        return Optional.of(new Reading(
                now.plus(offsets.get((offsets.size() - 1) / 2)), now.plus(offsets.get(offsets.size() / 2))));
    }

    /** As {@link #read}, for a decision that grants access. */
    Reading require() {
        return read().orElseThrow(() -> new ClusterException(
                ErrorCode.UNAVAILABLE,
                "this peer hears no other member of its cluster, so it cannot tell whether a link has ended;"
                        + " try again later, or at another peer"));
    }

    /** The time for lists, which have to work at a peer that is cut off. */
    Instant estimate() {
        return read().map(Reading::later).orElseGet(clock::instant);
    }
}
