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
package org.pinion.cluster.placement;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites a pin only if nobody else changes it. Consensus has no compare-and-set, so the pin is compared right before the
 * write, and a change that is applied between the comparison and the write is applied again afterwards. Any thread.
 */
final class ConditionalWrites implements PinsetListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final Part<PinState> state;
    private final Part<Consensus> consensus;
    private final Workers workers;
    private final Map<Cid, Write> inFlight = new ConcurrentHashMap<>();

    /** A write in flight, and the last change of its pin that was applied before it. */
    private static final class Write {
        private final Pin expected;
        private final Pin pin;
        private boolean applied;
        private @Nullable Change overwritten;

        Write(Pin expected, Pin pin) {
            this.expected = expected;
            this.pin = pin;
        }

        synchronized void observe(Change change) {
            applied |= !change.removed && change.pin.equals(pin);
            if (!applied) {
                // A pin can be read from the state before the listeners are notified of it.
                overwritten = !change.removed && change.pin.equals(expected) ? null : change;
            }
        }

        synchronized @Nullable Change overwritten() {
            return overwritten;
        }
    }

    private record Change(Pin pin, boolean removed) {}

    ConditionalWrites(LocalPeer peer) {
        state = peer.part(PinState.class);
        consensus = peer.part(Consensus.class);
        workers = peer.workers();
    }

    /**
     * Writes {@code next} if the stored pin is still {@code expected}. Reads the datastore.
     *
     * @return whether the write took effect and was not undone
     */
    CompletionStage<Boolean> replace(Pin expected, Pin next, Function<Pin, CompletionStage<?>> writer) {
        Cid cid = expected.cid();
        Write write = new Write(expected, next);
        if (inFlight.putIfAbsent(cid, write) != null) {
            return CompletableFuture.completedFuture(false);
        }
        CompletionStage<Boolean> stands;
        try {
            stands = isStored(expected)
                    ? writer.apply(next).thenCompose(done -> settle(write))
                    : CompletableFuture.completedFuture(false);
        } catch (RuntimeException e) {
            stands = CompletableFuture.failedFuture(e);
        }
        return stands.whenComplete((result, failure) -> inFlight.remove(cid));
    }

    private boolean isStored(Pin pin) {
        return state.get().get(pin.cid()).filter(pin::equals).isPresent();
    }

    private CompletionStage<Boolean> settle(Write write) {
        Change overwritten = write.overwritten();
        if (overwritten == null) {
            return CompletableFuture.completedFuture(true);
        }
        return workers.<CompletionStage<Void>>call("too many concurrent calls", () -> restore(write.pin, overwritten))
                .thenCompose(restored -> restored)
                .thenApply(restored -> false);
    }

    private CompletionStage<Void> restore(Pin written, Change change) {
        if (!isStored(written)) {
            return CompletableFuture.completedFuture(null); // a later change wins
        }
        LOG.info("{} was changed while it was being moved; that change is applied again", written.cid());
        return change.removed
                ? consensus.get().logUnpin(written)
                : consensus.get().logPin(change.pin);
    }

    @Override
    public void pinned(Pin pin) {
        observe(pin, false);
    }

    @Override
    public void unpinned(Pin pin) {
        observe(pin, true);
    }

    private void observe(Pin pin, boolean removed) {
        Write write = inFlight.isEmpty() ? null : inFlight.get(pin.cid());
        if (write != null) {
            write.observe(new Change(pin, removed));
        }
    }
}
