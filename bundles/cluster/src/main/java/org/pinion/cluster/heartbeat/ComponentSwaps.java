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

/** Notes when something was replaced that the metrics of the peers depend on: they may not be complete then. Any thread. */
public final class ComponentSwaps {
    private final Executors executors;
    private final Map<Part<?>, AtomicBoolean> parts;
    private volatile @Nullable Last last;

    /** What took the place of another. */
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
            boolean again = wasThere.getAndSet(true); // one that goes was there too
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
                went.set(true); // what it measured last may expire before the next one comes
            }
            if (went.get()) {
                note("Informer");
            }
        });
    }

    private void note(String name) {
        last = new Last(name, executors.nanoTime());
    }

    /** The name of what is away, or was replaced less than {@code lately} ago, or the empty text. */
    public String swappedWithin(Duration lately) {
        for (Map.Entry<Part<?>, AtomicBoolean> part : parts.entrySet()) {
            if (part.getValue().get() && part.getKey().now() == null) {
                return part.getKey().name();
            }
        }
        Last noted = last;
        return noted != null && executors.nanoTime() - noted.nanos < lately.toNanos() ? noted.name : "";
    }
}
