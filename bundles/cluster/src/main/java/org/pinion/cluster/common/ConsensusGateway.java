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
package org.pinion.cluster.common;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.observations.Operation;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.observations.Span;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes reads and conditional writes of pins to the consensus component, and reports each write to metrics and tracing. Any thread. */
public final class ConsensusGateway {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final Executors executors;
    private final Part<Consensus> consensus;
    private final Part<PinState> state;
    private final Supplier<List<OperationListener>> listeners;
    private volatile @Nullable Cid lastWritten;
    private volatile Supplier<Optional<String>> refusal = Optional::empty;

    /** {@code listeners} is asked at every write, because listeners come and go. */
    public ConsensusGateway(LocalPeer peer, Supplier<List<OperationListener>> listeners) {
        executors = peer.executors();
        consensus = peer.part(Consensus.class);
        state = peer.part(PinState.class);
        this.listeners = listeners;
    }

    /** Makes writes fail while there is a reason. The supplier must not block. */
    public void refuseWhile(Supplier<Optional<String>> reason) {
        refusal = reason;
    }

    /** False while {@link #refuseWhile} has a reason. Never blocks. */
    public boolean acceptsWrites() {
        return refusal.get().isEmpty();
    }

    /** Reads what a write depends on. */
    public PinVersions read(Cid cid) {
        return consensus.get() instanceof ConditionalConsensus conditional
                ? conditional.read(cid)
                : PinVersions.of(cid, state.get().get(cid).orElse(null));
    }

    /** False while this peer knows that it lacks changes of the pin set. Never blocks. */
    public boolean isCaughtUp() {
        Consensus current = consensus.now();
        return current instanceof ConditionalConsensus conditional ? conditional.isCaughtUp() : current != null;
    }

    /** Completes with the pin once the write is durable, or fails with {@link WriteConflictException}. */
    public CompletionStage<Pin> write(PinWrite write) {
        return write(write, InlinePermit.NONE);
    }

    /** As {@link #write(PinWrite)}, but the consensus component may write inline. */
    public CompletionStage<Pin> write(PinWrite write, InlinePermit permit) {
        Optional<String> refused = refusal.get();
        if (refused.isPresent()) {
            return CompletableFuture.failedFuture(new ClusterException(ErrorCode.FORBIDDEN, refused.get()));
        }
        Pin pin = write.pin();
        boolean removes = write.intent() == PinWrite.Intent.REMOVE;
        if (!removes) {
            LOG.debug("pinning {} on {}", pin.cid(), pin.isEverywhere() ? "all peers" : pin.allocations());
        }
        return commit(removes ? "LogUnpin" : "LogPin", pin, () -> submit(write, permit))
                .thenApply(applied -> {
                    if (!applied) {
                        throw new WriteConflictException(pin.cid());
                    }
                    lastWritten = pin.cid();
                    return pin;
                });
    }

    /** The CID of the latest write that this peer has acknowledged since it started. */
    public Optional<Cid> lastWritten() {
        return Optional.ofNullable(lastWritten);
    }

    /** As {@link #write}, but completes with false after a conflict. */
    public CompletionStage<Boolean> tryWrite(PinWrite write) {
        return write(write).handle((written, failure) -> {
            if (failure != null && !WriteConflictException.caused(failure)) {
                throw ClusterException.of(failure);
            }
            return failure == null;
        });
    }

    private CompletionStage<Boolean> submit(PinWrite write, InlinePermit permit) {
        Consensus current = consensus.get();
        if (current instanceof ConditionalConsensus conditional) {
            return conditional.write(write, permit);
        }
        Pin pin = write.pin();
        if (!read(pin.cid()).equals(write.read())) {
            return CompletableFuture.completedFuture(false);
        }
        return (write.intent() == PinWrite.Intent.REMOVE ? current.logUnpin(pin) : current.logPin(pin))
                .thenApply(done -> true);
    }

    private CompletionStage<Boolean> commit(String name, Pin pin, Supplier<CompletionStage<Boolean>> change) {
        List<OperationListener> hear = listeners.get();
        if (hear.isEmpty()) {
            return change.get();
        }
        long began = executors.nanoTime();
        Span span = Span.begin(hear);
        Span before = Span.enter(span);
        try {
            return change.get().whenComplete((done, failure) -> {
                Operation ended = new Operation(
                                Operation.Kind.CONSENSUS,
                                "consensus",
                                name,
                                "",
                                failure == null ? "ok" : "error",
                                Duration.ofNanos(executors.nanoTime() - began),
                                0,
                                0)
                        .in(span, pin.cid().toString());
                hear.forEach(listener -> listener.ended(ended));
            });
        } finally {
            Span.enter(before);
        }
    }
}
