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

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.status.PinsByHolder;
import org.pinion.common.Cursors;
import org.pinion.common.SortedMerge;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinState;

/**
 * One look at the copies of all pins. It reads the pins that some peer reports as unfinished, and takes the others from the totals of
 * their groups. Only if a peer has no matching digest are its statuses joined with the whole pin set. The results inform, and never
 * permit dropping a copy. Blocks; not thread-safe.
 */
public final class CopyCensus implements AutoCloseable {
    private final LocalPeer local;
    private final PinsetDigests digests;
    private final PinState state;
    private final Map<PeerId, PeerCopies> reports = new LinkedHashMap<>();
    private final List<PeerCopies> holders;
    private long comparedNanos;

    /** {@code peers} are those whose missing copies are looked for. Any other peer is asked when a caller wants to know about it. */
    public CopyCensus(LocalPeer local, PinsetDigests digests, Collection<PeerId> peers) {
        this.local = local;
        this.digests = digests;
        state = local.part(PinState.class).get();
        add(peers);
        holders = List.copyOf(reports.values());
    }

    private void add(Collection<PeerId> peers) {
        long began = local.executors().nanoTime();
        digests.compare(peers).forEach((peer, report) -> reports.put(peer, new PeerCopies(local, peer, report)));
        comparedNanos += local.executors().nanoTime() - began;
    }

    /** The time so far that was no work for any peer: the waits for digests, and for peers that then failed. */
    public Duration idleTime() {
        return Duration.ofNanos(comparedNanos
                + reports.values().stream().mapToLong(PeerCopies::timeoutNanos).sum());
    }

    private PeerCopies report(PeerId peer) {
        if (!reports.containsKey(peer)) {
            add(List.of(peer));
        }
        return Objects.requireNonNull(reports.get(peer));
    }

    /** Passes every pin that has content once, alone or with its group. */
    public void forEach(Consumer<Copies> action) {
        if (needsAllPins()) {
            state.list(null).filter(CopyCensus::hasContent).map(this::of).forEach(action);
            return;
        }
        Map<PinGroups.Key, Long> passed = new HashMap<>();
        for (Pin pin = unfinishedAfter(null); pin != null; pin = unfinishedAfter(pin.cid())) {
            Copies copies = of(pin);
            passed.merge(copies.group(), 1L, Long::sum);
            action.accept(copies);
        }
        local.part(PinGroups.class)
                .get()
                .groups(null)
                .map(group -> of(group.key(), group.pins() - passed.getOrDefault(group.key(), 0L)))
                .filter(copies -> copies.pins() > 0)
                .forEach(action);
    }

    /** The pins behind a CID that may meet a condition, in order. Each can be passed to {@link #of} before the next is read. */
    Cursor<Pin> candidates(Predicate<Copies> wanted, @Nullable Cid after) {
        if (needsAllPins()) {
            return state.list(after);
        }
        Cursor<Pin> unfinished = Cursors.iterate(
                last -> Optional.ofNullable(unfinishedAfter(last.map(Pin::cid).orElse(after))));
        return new SortedMerge<>(Comparator.comparing(Pin::cid))
                .add(() -> new PinsByHolder(local).list(group -> wanted.test(of(group, 1)), after))
                .add(() -> unfinished);
    }

    /** A peer that fails or refuses to list its pins needs no pass over the pin set, so the reports are opened first. */
    private boolean needsAllPins() {
        holders.stream().filter(PeerCopies::listsAll).forEach(peer -> peer.firstAfter(null));
        holders.forEach(peer -> peer.firstAfter(null));
        return !new PinsByHolder(local).isIndexed() || holders.stream().anyMatch(PeerCopies::listsAll);
    }

    private @Nullable Pin unfinishedAfter(@Nullable Cid after) {
        for (Cid cid = firstAfter(after); cid != null; cid = firstAfter(cid)) {
            Pin pin = state.get(cid).filter(CopyCensus::hasContent).orElse(null);
            if (pin != null) {
                return pin;
            }
        }
        return null;
    }

    private @Nullable Cid firstAfter(@Nullable Cid after) {
        Cid lowest = null;
        for (PeerCopies peer : holders) {
            Cid cid = peer.firstAfter(after);
            lowest = cid != null && (lowest == null || cid.compareTo(lowest) < 0) ? cid : lowest;
        }
        return lowest;
    }

    static boolean hasContent(Pin pin) {
        return pin.type() != PinType.META;
    }

    /** The copies of one pin. Pins have to come in the order of their CIDs. */
    Copies of(Pin pin) {
        return new Copies(PinGroups.Key.of(pin), 1, pin, peer -> report(peer).of(pin.cid()));
    }

    private Copies of(PinGroups.Key group, long pins) {
        return new Copies(group, pins, null, peer -> report(peer).otherwise());
    }

    @Override
    public void close() {
        reports.values().forEach(PeerCopies::close);
    }
}
