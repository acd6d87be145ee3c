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
package org.pinion.consensus.common;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordReader;

/**
 * What one component of an engine needs to take part in a swap of the consensus: it passes its calls through the {@link SwapGate}, and asks
 * whether it may run. Without that service, calls run at once. Thread-safe.
 */
public final class EngineGate {
    private final String engine;
    private final Parts parts;
    private final Part<SwapGate> gate;

    /** Rises whenever the engine is found to be stopped by a swap, also by one that is then aborted. */
    private final AtomicInteger stops = new AtomicInteger();

    private volatile List<PeerId> members = List.of();

    /** Set once a swap has replaced this component. Requests that began before still call it, and still read through it. */
    private volatile @Nullable Successor successor;

    private record Successor(SwapGate gate, Datastore store) {}

    /** {@code engine} is the key in service.json. */
    public EngineGate(String engine, Parts parts) {
        this.engine = engine;
        this.parts = parts;
        gate = parts.of(SwapGate.class);
    }

    /**
     * Reads from the {@link EngineRow} whether this engine may use a datastore now. Blocks on the disk.
     *
     * @throws ClusterException {@code STORAGE} if a finished swap has given the datastore to the other engine
     */
    public boolean mayRun(Datastore store) {
        Optional<EngineRow> row = EngineRow.read(store);
        members = row.map(EngineRow::members).orElse(List.of());
        String chosen = row.map(EngineRow::engine).orElse(engine);
        if (!chosen.equals(engine) && members.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "this peer's cluster has changed its consensus to " + chosen + ", but service.json names " + engine
                            + "; put the service.json from after the swap back");
        }
        if (!chosen.equals(engine)) {
            stops.incrementAndGet();
            return false;
        }
        return true;
    }

    /** The members of an unfinished swap, as of the last {@link #mayRun}; empty if there is none. */
    public List<PeerId> swapMembers() {
        return members;
    }

    /** Whether a write would wait for a swap, so that the state of this engine is no reason to refuse it. */
    public boolean defersWrites() {
        SwapGate present = gate.now();
        return successor != null || (present != null && present.isHolding());
    }

    /** As {@link SwapGate#write}. */
    public <S, T> CompletionStage<T> write(
            Class<S> service, Function<S, CompletionStage<T>> again, Supplier<CompletionStage<T>> now) {
        Successor next = successor;
        if (next != null) {
            return next.gate.forward(service, again);
        }
        SwapGate present = gate.now();
        return present == null ? now.get() : present.write(service, again, now);
    }

    /** As {@link SwapGate#barrier}. */
    public <S, T extends @Nullable Object> CompletionStage<T> barrier(
            Class<S> service,
            Function<S, CompletionStage<T>> again,
            Supplier<CompletionStage<T>> now,
            Supplier<T> local) {
        Successor next = successor;
        if (next != null) {
            return next.gate.forward(service, again);
        }
        SwapGate present = gate.now();
        return present == null ? now.get() : present.barrier(service, again, now, local);
    }

    /**
     * Passes a {@link RecordCommits#barrier}, whose reader then goes on through a swap.
     *
     * @param local reads this peer's rows
     * @param now the engine's own barrier
     */
    public CompletionStage<RecordReader> readBarrier(RecordReader local, Supplier<CompletionStage<RecordReader>> now) {
        int stopsBefore = stops.get();
        Supplier<CompletionStage<RecordReader>> pass =
                () -> barrier(RecordCommits.class, RecordCommits::barrier, now, () -> local);
        return pass.get()
                .thenApply(
                        reader -> new RenewingReader(reader, () -> defersWrites() || stops.get() != stopsBefore, pass));
    }

    /** Passes a {@link Consensus#logPin}. */
    public CompletionStage<Void> logPin(Pin pin, Supplier<CompletionStage<Void>> now) {
        return write(Consensus.class, next -> next.logPin(pin), now);
    }

    /** Passes a {@link Consensus#logUnpin}. */
    public CompletionStage<Void> logUnpin(Pin pin, Supplier<CompletionStage<Void>> now) {
        return write(Consensus.class, next -> next.logUnpin(pin), now);
    }

    /** Passes a conditional write of a pin, which both engines support. */
    public CompletionStage<Boolean> write(PinWrite write, Supplier<CompletionStage<Boolean>> now) {
        return write(Consensus.class, next -> ((ConditionalConsensus) next).write(write), now);
    }

    /** The datastore for reads; it may block for a bounded time. */
    public Datastore store(Part<Datastore> datastore) {
        Successor next = successor;
        return next == null ? datastore.get() : next.store;
    }

    /** Call it when the component is deactivated, before its parts are closed. */
    public void close() {
        SwapGate present = gate.now();
        Datastore store = parts.of(Datastore.class).now();
        if (present != null && present.isHolding() && store != null) {
            successor = new Successor(present, store);
        }
    }
}
