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
package org.pinion.cluster.stored;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.owners.PinDerivation;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinType;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.StorageRule.PeerView;

/** One caller's watch: finds the pin, or the part of sharded content, that decides now, and reports its status. Owned by the lane. */
final class ContentWatch {
    /** How long a pin may take to reach this peer's pin set, which includes the CRDT batch of the peer that has acknowledged it. */
    private static final Duration ARRIVAL = Duration.ofSeconds(90);

    private final WatchContext context;
    private final Cid root;
    private final OwnTerms terms;
    private final Runnable wake;
    private final StatusMailbox mailbox;
    private final PinCopiesWatch copies;
    private final long startNanos;
    private @Nullable ShardSequence shards;
    private boolean wasPinned;

    /** Both callbacks are for any thread. {@code wake} has to lead to an {@link #update}. */
    ContentWatch(
            WatchContext context,
            Cid root,
            OwnTerms terms,
            Consumer<ContentWatch> wake,
            Consumer<ContentWatch> closed) {
        this.context = context;
        this.root = root;
        this.terms = terms;
        this.wake = () -> wake.accept(this);
        mailbox = new StatusMailbox(root, () -> closed.accept(this));
        copies = new PinCopiesWatch(context, this.wake);
        startNanos = context.nanoTime();
    }

    /** Any thread. */
    StatusMailbox mailbox() {
        return mailbox;
    }

    PinCopiesWatch copies() {
        return copies;
    }

    /** The CIDs whose changes concern this watch. */
    List<Cid> cids() {
        return shards == null ? List.of(root) : List.of(root, shards.current());
    }

    void update(PinState pins, PeerView peers) {
        try {
            Pin pin = pins.get(root).orElse(null);
            Cid dag = pin != null && pin.type() == PinType.META ? pin.reference() : null;
            wasPinned |= pin != null;
            if (pin != null && dag != null) {
                updateShards(pin, dag, pins, peers);
                return;
            }
            shards = null;
            if (pin == null) {
                copies.clear();
                mailbox.put(
                        blocked(
                                peers,
                                wasPinned ? "the pin was removed" : "not in the pin set",
                                wasPinned || isOverdue()),
                        true);
            } else if (isTooShallow(pin)) {
                copies.clear();
                mailbox.put(blocked(peers, "the pin set still has a direct pin", isOverdue()), true);
            } else {
                report(copies.update(pin, minimum(pin), terms.in(pin).mode() == PinMode.DIRECT, peers));
            }
        } catch (RuntimeException e) {
            // One unreadable pin must not keep the other watches from their update.
            mailbox.put(blocked(peers, ClusterException.of(e).getMessage(), false), true);
        }
    }

    /** Another owner's version of the pin can be ahead of the caller's, or win against it for a moment. */
    private boolean isTooShallow(Pin pin) {
        return pin.type() == PinType.DATA
                && pin.maxDepth() == 0
                && pin.options().mode() == PinMode.DIRECT
                && terms.in(pin).mode() == PinMode.RECURSIVE;
    }

    private int minimum(Pin pin) {
        return PinDerivation.replicationOf(
                        terms.in(pin),
                        context.local().part(ClusterConfig.class).get().settings())
                .min();
    }

    private void updateShards(Pin whole, Cid dag, PinState pins, PeerView peers) {
        ShardSequence parts =
                shards != null && shards.dag().equals(dag) ? shards : new ShardSequence(context, dag, wake);
        shards = parts;
        Pin part = pins.get(parts.current()).orElse(null);
        if (part == null) {
            copies.clear();
            mailbox.put(blocked(peers, "its part " + parts.current() + " is not in the pin set", isOverdue()), true);
            return;
        }
        // A part has the highest minimum of all owners, and only the root tells theirs apart.
        StorageStatus status = copies.update(part, minimum(OwnerMarks.isMarked(whole) ? whole : part), false, peers);
        if (!status.isStored()) {
            report(status);
            return;
        }
        switch (parts.advance()) {
            case FINISHED -> report(status);
            case READING -> mailbox.put(blocked(peers, "reading the list of shards", false), false);
            case NEXT_PART -> wake.run();
        }
    }

    private void report(StorageStatus status) {
        mailbox.put(status, status.isStored() || copies.hasAskedAll());
    }

    private boolean isOverdue() {
        return context.since(startNanos).compareTo(ARRIVAL) >= 0;
    }

    /** The status while this peer cannot tell whom to ask. */
    private StorageStatus blocked(PeerView peers, String reason, boolean failed) {
        MemberState self = peers.members().of(context.local().id());
        return new StorageStatus(
                0, 1, List.of(new StorageStatus.MissingCopy(self.peer(), self.name(), reason, failed)), List.of());
    }
}
