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
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.RemovedPins;
import org.pinion.toolkit.internal.TrashAnchor;
import org.pinion.toolkit.internal.TrashEntry;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.internal.TrashRetention;
import org.pinion.toolkit.internal.TrashStore;
import org.pinion.toolkit.table.internal.PolicyGate;

/** This peer's trash: applies the retention to the entries that the pin set writes, and tells the tracker which copies to keep. Any thread. */
final class LocalTrash implements UnpinRetention, TrashRetention {
    static final int BATCH = 512;

    private final PeerId self;
    private final Executors executors;
    private final Part<Datastore> datastore;
    private final Part<PinState> state;
    private final Part<PinCodec> codec;

    private final PolicyGate policy;

    private volatile Duration retention = Duration.ZERO;
    private volatile @Nullable TrashStore opened;
    private boolean isClosed;

    LocalTrash(PeerId self, Executors executors, Parts parts, PolicyGate policy) {
        this.self = self;
        this.policy = policy;
        this.executors = executors;

        datastore = parts.of(Datastore.class);
        state = parts.of(PinState.class);
        codec = parts.of(PinCodec.class);
    }

    /** How long entries are kept; zero if the trash is off. */
    Duration retention() {
        return retention;
    }

    @Override
    public Optional<Duration> knownRetention() {
        return isRetentionKnown() ? Optional.of(retention) : Optional.empty();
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
        PinState pins = state.now();
        if (datastore.now() == null || pins == null) {
            return true; // the tracker asks again when they are back
        }
        return (pins instanceof RemovedPins removed && removed.trash().contains(cid))
                || TrashAnchor.rootOf(cid).filter(this::retains).isPresent();
    }

    /** The entries, which age from the first call on. */
    synchronized TrashStore store() {
        if (!(state.get() instanceof RemovedPins pins)) {
            throw new ClusterException(ErrorCode.NOT_SUPPORTED, "the component that stores the pin set keeps no trash");
        }
        TrashStore store = pins.trash();
        if (!store.equals(opened) && !isClosed) {
            store.startClock(self, executors::nanoTime);
            opened = store;
        }
        return store;
    }

    boolean isEmpty() {
        return !(state.get() instanceof RemovedPins) || store().oldest(1).isEmpty();
    }

    /** Stops the entries from aging while nobody can restore them. */
    synchronized void close() {
        isClosed = true;
        Optional.ofNullable(opened).ifPresent(TrashStore::stopClock);
    }

    /** Has the pin set follow the setting. Until the policy is known, it may begin to keep unpins, but does not stop. */
    void applySetting() {
        if (!retention.isZero() || (isRetentionKnown() && state.get() instanceof RemovedPins)) {
            store().switchTo(!retention.isZero());
        }
    }
}
