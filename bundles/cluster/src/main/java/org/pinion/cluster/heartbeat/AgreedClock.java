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
package org.pinion.cluster.heartbeat;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.monitor.internal.PeerClocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.AgreedTime;

/** The time for irreversible actions, which one wrong clock cannot advance. Any thread that may block on the disk. */
public final class AgreedClock implements AgreedTime {
    private final Executors executors;
    private final MemberSnapshots members;
    private final Part<PeerClocks> clocks;
    private final Part<PeerNames> names;

    public AgreedClock(LocalPeer peer) {
        executors = peer.executors();
        members = MemberSnapshots.of(peer);
        clocks = peer.part(PeerClocks.class);
        names = peer.part(PeerNames.class);
    }

    /** This peer's time, or the median of the members that it hears if that is earlier. Empty if there are others and it hears none. */
    public Optional<Instant> now() {
        return withOffset(offsets -> {
            Duration median = ClockSkew.medianOffset(offsets);
            return median.isNegative() ? median : Duration.ZERO;
        });
    }

    /** The time on the clock that is furthest ahead, of this peer and the members that it hears. Empty as {@link #now} is. */
    public Optional<Instant> latest() {
        return withOffset(offsets -> offsets.stream().reduce(Duration.ZERO, BinaryOperator.maxBy(Duration::compareTo)));
    }

    @Override
    public Optional<Medians> medians() {
        Instant now = executors.clock().instant();
        return offsetsOfOnlinePeers()
                .or(() -> Optional.of(offsetsOf(otherWriters())).filter(last -> !last.isEmpty()))
                .map(offsets -> {
                    // The lower median of the negated offsets is the upper one.
                    Duration upper = ClockSkew.medianOffset(
                                    offsets.stream().map(Duration::negated).toList())
                            .negated();
                    return new Medians(now.plus(ClockSkew.medianOffset(offsets)), now.plus(upper));
                });
    }

    private Optional<Instant> withOffset(Function<List<Duration>, Duration> choose) {
        // Read first: if the clock is set after this, the offsets are discarded.
        Instant now = executors.clock().instant();
        return offsetsOfOnlinePeers().map(choose).map(now::plus);
    }

    private Optional<List<Duration>> offsetsOfOnlinePeers() {
        Set<PeerId> heard = members.snapshot().othersOnline();
        List<Duration> offsets = offsetsOf(heard);
        return offsets.isEmpty() && !(heard.isEmpty() && otherWriters().isEmpty())
                ? Optional.empty()
                : Optional.of(offsets);
    }

    private List<Duration> offsetsOf(Collection<PeerId> peers) {
        PeerClocks measured = clocks.now();
        return peers.stream()
                .flatMap(peer -> (measured == null ? Optional.of(Duration.ZERO) : measured.offset(peer)).stream())
                .toList();
    }

    /** The peers of which this one expects to hear. */
    public List<PeerId> otherWriters() {
        return names.now() instanceof MemberNames view ? view.otherWriters() : List.of();
    }
}
