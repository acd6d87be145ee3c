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
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.Informers;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;

/**
 * Records when a component that metrics depend on was replaced, because metrics may be incomplete for a while
 * afterwards. Any thread.
 */
public final class ComponentSwaps {
    private final Executors executors;
    private final Map<Part<?>, AtomicBoolean> parts;
    private volatile @Nullable Last last;

    /** The latest replacement. */
    private record Last(String name, long nanos) {}

    public ComponentSwaps(LocalPeer peer) {
        executors = peer.executors();
        parts = Stream.of(Monitor.class, Allocator.class, IpfsConnector.class, Datastore.class)
                .collect(Collectors.toMap(peer::part, type -> new AtomicBoolean()));
        parts.forEach(this::watch);
        watch(peer.informers());
    }

    private void watch(Part<?> part, AtomicBoolean wasThere) {
        part.listen(() -> {
            boolean again = wasThere.getAndSet(true); // a component that is being removed was present too
            if (again && part.now() != null) {
                note(part.name());
            }
        });
    }

    private void watch(Informers informers) {
        AtomicInteger before = new AtomicInteger(informers.all().size());
        AtomicBoolean went = new AtomicBoolean();
        informers.listen(() -> {
            int now = informers.all().size();
            if (now < before.getAndSet(now)) {
                went.set(true); // its last metrics may expire before its successor measures
            }
            if (went.get()) {
                note("Informer");
            }
        });
    }

    private void note(String name) {
        last = new Last(name, executors.nanoTime());
    }

    /**
     * The name of a component that has disappeared, or was replaced less than {@code window} ago; empty if there is
     * none.
     */
    public String swappedWithin(Duration window) {
        for (Map.Entry<Part<?>, AtomicBoolean> part : parts.entrySet()) {
            if (part.getValue().get() && part.getKey().now() == null) {
                return part.getKey().name();
            }
        }
        Last noted = last;
        return noted != null && executors.nanoTime() - noted.nanos < window.toNanos() ? noted.name : "";
    }
}
