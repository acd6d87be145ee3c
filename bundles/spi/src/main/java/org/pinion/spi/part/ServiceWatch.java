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
package org.pinion.spi.part;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Filter;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/**
 * Takes the best service that there is. The framework is never called with the lock held: asking for a service may start the
 * component, and its start may lead back here.
 */
final class ServiceWatch<T> extends ServiceTracker<T, ServiceReference<T>> {
    /** How soon a service that gave no component is asked again; twice as long each time, up to the longest. */
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(50);

    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    private final Part<T> part;
    private final List<ServiceReference<T>> references = new ArrayList<>();
    private final AtomicLong pauses = new AtomicLong();
    private volatile @Nullable Held<T> held;
    private volatile boolean open;
    private volatile boolean pausing;
    private volatile Duration pause = SHORTEST_PAUSE;

    private record Held<T>(ServiceReference<T> reference, T service) {
        boolean isAtLeast(ServiceReference<T> other) {
            return reference.compareTo(other) >= 0;
        }
    }

    ServiceWatch(BundleContext context, Filter filter, String name, Duration wait) {
        super(context, filter, null);
        part = new Part<>(name, wait, this::now);
    }

    Part<T> part() {
        return part;
    }

    /** What is there already is asked for when it is used first. */
    void begin() {
        open();
        open = true;
    }

    private @Nullable T now() {
        Held<T> current = held;
        if (current == null && !pausing) {
            choose();
            current = held;
        }
        return current == null ? null : current.service;
    }

    @Override
    public ServiceReference<T> addingService(ServiceReference<T> came) {
        synchronized (references) {
            references.add(came);
        }
        changed();
        return came;
    }

    @Override
    public void modifiedService(ServiceReference<T> changed, ServiceReference<T> same) {
        changed(); // perhaps its ranking
    }

    @Override
    public void removedService(ServiceReference<T> went, ServiceReference<T> same) {
        boolean used;
        synchronized (references) {
            references.remove(went);
            Held<T> before = held;
            used = before != null && before.reference.equals(went);
            held = used ? null : before;
        }
        changed();
        if (open && held == null) {
            part.changed(null);
        }
        if (used) {
            context.ungetService(went);
        }
    }

    private void changed() {
        if (open) {
            pausing = false;
            pause = SHORTEST_PAUSE;
            choose();
        }
    }

    private void choose() {
        List<ServiceReference<T>> bestFirst;
        synchronized (references) {
            bestFirst = new ArrayList<>(references);
        }
        bestFirst.sort(Collections.reverseOrder());
        for (ServiceReference<T> reference : bestFirst) {
            Held<T> current = held;
            if (current != null && current.isAtLeast(reference)) {
                return;
            }
            T service = context.getService(reference);
            if (service != null) {
                take(new Held<>(reference, service));
            }
        }
        if (held == null && !bestFirst.isEmpty()) {
            pause();
        }
    }

    private void take(Held<T> better) {
        boolean taken = false;
        ServiceReference<T> useless = better.reference; // it went meanwhile, or another thread was faster
        synchronized (references) {
            Held<T> before = held;
            if (references.contains(better.reference) && (before == null || !before.isAtLeast(better.reference))) {
                held = better;
                taken = true;
                useless = before == null ? null : before.reference;
            }
        }
        if (taken) {
            part.changed(better.service);
        }
        if (useless != null) {
            context.ungetService(useless);
        }
    }

    /**
     * The component failed to start, is still being activated by another thread, or waits for the very component that asks for it.
     * No event follows when it starts after all, so listeners depend on this retry as much as waiting callers do.
     */
    private void pause() {
        pausing = true;
        long round = pauses.incrementAndGet();
        Duration now = pause;
        pause = now.compareTo(LONGEST_PAUSE.dividedBy(2)) > 0 ? LONGEST_PAUSE : now.multipliedBy(2);
        CompletableFuture.delayedExecutor(now.toMillis(), TimeUnit.MILLISECONDS).execute(() -> {
            // Only the latest timer retries, so that concurrent failures do not multiply the attempts.
            if (open && round == pauses.get()) {
                pausing = false;
                now();
            }
        });
    }

    @Override
    public void close() {
        open = false;
        super.close();
        part.close();
    }
}
