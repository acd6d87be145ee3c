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
package org.pinion.maintenance.trash;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.RemovedPins;
import org.pinion.toolkit.internal.TrashAnchor;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.internal.TrashRetention;
import org.pinion.toolkit.table.internal.PolicyGate;

/**
 * This peer's trash: turns the journal of removed pins into entries, and tells the tracker which copies to keep. Any thread;
 * only the methods of {@link PinsetListener} never block.
 */
final class LocalTrash implements UnpinRetention, TrashRetention, PinsetListener {
    static final int BATCH = 512;

    /** Beyond this many changes, the journal is scanned instead. */
    private static final int MAX_CHANGES = 65_536;

    private final PeerId self;
    private final Executors executors;
    private final Part<Datastore> datastore;
    private final Part<PinState> state;
    private final Part<PinCodec> codec;
    private final Part<PinSizes> sizes;
    private final Runnable changed;
    private final PolicyGate policy;
    private final BlockingQueue<Cid> changes = new LinkedBlockingQueue<>(MAX_CHANGES);
    private volatile boolean changesMissed = true;
    private volatile Duration retention = Duration.ZERO;
    private volatile @Nullable TrashStore opened;

    /** {@code changed} is called when {@link #update} has work; it must not block. */
    LocalTrash(PeerId self, Executors executors, Parts parts, PolicyGate policy, Runnable changed) {
        this.self = self;
        this.policy = policy;
        this.executors = executors;
        this.changed = changed;
        datastore = parts.of(Datastore.class);
        state = parts.of(PinState.class);
        codec = parts.of(PinCodec.class);
        sizes = parts.of(PinSizes.class);
    }

    /** How long entries are kept; zero if the trash is off. */
    Duration retention() {
        return retention;
    }

    @Override
    public Optional<Duration> knownRetention() {
        return isRetentionKnown() ? Optional.of(retention) : Optional.empty();
    }

    @Override
    public void recordRemovals(List<Cid> removed) {
        if (!retention.isZero()) {
            update(removed);
        }
    }

    void retention(Duration changedRetention) {
        retention = changedRetention;
    }

    /** Whether the retention is the one that the cluster policy may set. Until then nothing is released because of it. */
    boolean isRetentionKnown() {
        return policy.isOpen();
    }

    /** The number of entries; never blocks. */
    long size() {
        TrashStore store = opened;
        return store == null ? 0 : store.size();
    }

    /** How many entries there are and how large one copy of all is, in words; empty if there are none. Never blocks. */
    String amount() {
        TrashStore store = opened;
        return store == null || store.size() == 0 ? "" : store.amount();
    }

    /** An entry as it is sent to a peer whose clock shows {@code nowMillis}. */
    TrashProtocol.Entry encode(TrashEntry entry, long nowMillis, boolean held) {
        return new TrashProtocol.Entry(
                codec.get().encode(entry.pin()),
                entry.unpinnedMillis() + nowMillis - executors.clock().millis(),
                nowMillis + retention.toMillis() - (store().uptimeMillis() - entry.uptimeMillis()),
                entry.bytes(),
                held);
    }

    /** The reverse of {@link #encode}. The entry expires no earlier than at its sender, unless the retention is shorter here. */
    TrashEntry decode(TrashProtocol.Entry sent, long nowMillis) {
        long age = Math.max(0, retention.toMillis() - (sent.expires() - nowMillis));
        return new TrashEntry(
                codec.get().decode(sent.pin()),
                sent.unpinned() - nowMillis + executors.clock().millis(),
                Math.max(0, store().uptimeMillis() - age),
                sent.bytes());
    }

    boolean isPinned(Cid cid) {
        return state.get().contains(cid);
    }

    /** Whether the pin set has all the content of an entry again, so that there is nothing to restore. */
    boolean isLive(TrashEntry entry) {
        return state.get()
                .get(entry.cid())
                .filter(pin -> TrashEntry.covers(pin, entry.pin()))
                .isPresent();
    }

    @Override
    public boolean retains(Cid cid) {
        if (retention.isZero() && isRetentionKnown()) {
            return false;
        }
        Datastore store = datastore.now();
        PinState pins = state.now();
        if (store == null || pins == null) {
            return true; // the tracker asks again when they are back
        }
        // A removal moves from the journal to the entries, so the journal is read first.
        return (pins instanceof RemovedPins journal && journal.removedPin(cid).isPresent())
                || TrashStore.contains(store, cid)
                || TrashAnchor.rootOf(cid).filter(this::retains).isPresent();
    }

    @Override
    public void pinned(Pin pin) {

        if (size() > 0 && changes.offer(pin.cid())) {
            changed.run();
        }
    }

    @Override
    public void unpinned(Pin pin) {
        if (!retention.isZero()) {
            if (!changes.offer(pin.cid())) {
                changesMissed = true;
            }
            changed.run();
        }
    }

    /** The entries, without looking for new removals. */
    synchronized TrashStore store() {
        Datastore current = datastore.get();
        TrashStore store = opened;
        if (store == null || !store.isIn(current)) {
            store = new TrashStore(current, codec.get(), executors::nanoTime);
            opened = store;
            changesMissed = true;
        }
        return store;
    }

    /** Applies the setting to the journal, and the changes of the pin set to the entries. */
    synchronized TrashStore update() {
        TrashStore store = store();
        if (!(state.get() instanceof RemovedPins journal)) {
            changes.clear();
            if (retention.isZero()) {
                return store;
            }
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED, "the component that stores the pin set keeps no journal of removed pins");
        }
        try {
            journal.recordRemovals(journal.recordsRemovals() || !retention.isZero());
            for (int left = changes.size(); left > 0; left -= BATCH) {
                Set<Cid> batch = new HashSet<>();
                changes.drainTo(batch, BATCH);
                apply(store, journal, batch);
            }
            if (changesMissed || retention.isZero()) {
                changesMissed = false;
                scan(journal, batch -> apply(store, journal, batch));
            }
            // Switching the journal off empties it, so its removals became entries first and their copies are released.
            if (isRetentionKnown()) {
                journal.recordRemovals(!retention.isZero());
            }
        } catch (RuntimeException e) {
            changesMissed = true;
            throw e;
        }
        return store;
    }

    /** As {@link #update()}, and also for those of these CIDs whose removal is readable but has not been notified yet. */
    synchronized TrashStore update(List<Cid> asked) {
        if (state.get() instanceof RemovedPins journal) {
            for (Cid cid : asked) {
                if (journal.removedPin(cid).isPresent() && !changes.offer(cid)) {
                    changesMissed = true;
                }
            }
        }
        return update();
    }

    /** Deletes a batch of removals that could not become entries, and returns their pins. */
    synchronized List<Pin> discardRemovals() {
        List<Pin> pins = new ArrayList<>();
        if (changesMissed && state.get() instanceof RemovedPins journal) {
            List<Cid> cids = journal.removedCids().take(BATCH);
            cids.forEach(cid -> pins.add(journal.removedPin(cid)
                    .orElseGet(() -> Pin.of(cid, PinOptions.builder().build()))));
            store().discard(journal, cids);
        }
        return pins;
    }

    private static void scan(RemovedPins journal, Consumer<Set<Cid>> batches) {
        if (!journal.recordsRemovals()) {
            return;
        }
        Set<Cid> batch = new HashSet<>();
        journal.removedCids().forEach(cid -> {
            batch.add(cid);
            if (batch.size() == BATCH) {
                batches.accept(batch);
                batch.clear();
            }
        });
        batches.accept(batch);
    }

    private void apply(TrashStore store, RemovedPins journal, Set<Cid> cids) {
        PinSizes known = sizes.now();
        store.adopt(
                journal,
                cids,
                executors.clock().millis(),
                cid -> known == null ? -1 : known.size(cid).orElse(-1));
        // A second write: an unpin that happens meanwhile is safe in the journal, which this one does not touch.
        PinState pins = state.get();
        List<TrashEntry> pinnedAgain = new ArrayList<>();
        for (Cid cid : cids) {
            TrashEntry entry = store.get(cid);
            if (entry != null
                    && pins.get(cid).filter(live -> takesOver(live, entry)).isPresent()) {
                pinnedAgain.add(entry);
            }
        }
        store.remove(pinnedAgain);
    }

    /** This peer's copy stays in the trash beside a pin on other peers, which may have a shorter retention or no trash. */
    private boolean takesOver(Pin live, TrashEntry entry) {
        return entry.yieldsTo(live) && (!live.isRemote(self) || entry.pin().isRemote(self));
    }
}
