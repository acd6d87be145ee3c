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
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.observations.Operation;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.observations.Span;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes to the pin set through the consensus component, and reports each write to metrics and tracing. Any thread. */
public final class PinsetWriter {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final Executors executors;
    private final Part<Consensus> consensus;
    private final Supplier<List<OperationListener>> listeners;

    /** {@code listeners} is asked at every write, because listeners come and go. */
    public PinsetWriter(LocalPeer peer, Supplier<List<OperationListener>> listeners) {
        executors = peer.executors();
        consensus = peer.part(Consensus.class);
        this.listeners = listeners;
    }

    /** Writes a pin unchanged, and completes with it once it is durable. */
    public CompletionStage<Pin> logPin(Pin pin) {
        Consensus consensus = this.consensus.get();
        LOG.debug("pinning {} on {}", pin.cid(), pin.isEverywhere() ? "all peers" : pin.allocations());
        return commit("LogPin", pin, () -> consensus.logPin(pin));
    }

    /** Removes one pin, but not the shards that may belong to it, and completes with it once that is durable. */
    public CompletionStage<Pin> logUnpin(Pin pin) {
        Consensus consensus = this.consensus.get();
        return commit("LogUnpin", pin, () -> consensus.logUnpin(pin));
    }

    private CompletionStage<Pin> commit(String name, Pin pin, Supplier<CompletionStage<Void>> change) {
        List<OperationListener> hear = listeners.get();
        if (hear.isEmpty()) {
            return change.get().thenApply(done -> pin);
        }
        long began = executors.nanoTime();
        Span span = Span.begin(hear);
        Span before = Span.enter(span);
        try {
            return change.get()
                    .whenComplete((done, failure) -> {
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
                    })
                    .thenApply(done -> pin);
        } finally {
            Span.enter(before);
        }
    }
}
