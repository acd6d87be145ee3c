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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.Informers;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.PluginCalls;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.informer.Informer;
import org.pinion.spi.informer.Informer.Reading;
import org.pinion.spi.informer.internal.InformerTrigger;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each informer at half the TTL of its metrics and publishes the readings. An informer that fails, hangs or blocks
 * delays neither the other informers nor the pings. Fields belong to the lane.
 */
final class InformerScheduler implements InformerTrigger {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration UNKNOWN_TTL = Duration.ofSeconds(30);
    private static final Duration SHORTEST = Duration.ofMillis(50);
    /** For this long after a component was replaced, failed measurements are retried sooner than usual. */
    private static final Duration SWAP_GRACE = Duration.ofSeconds(10);

    private static final Duration SWAP_RETRY = Duration.ofMillis(500);
    private static final Duration SLOW = Duration.ofSeconds(30);
    private static final int MAX_QUEUED = 4096;
    private static final int MAX_AT_ONCE = 16;
    private static final int MAX_WAITING = 1024;

    private final Executors executors;
    private final Part<Monitor> monitor;
    private final Informers sources;
    private final ComponentSwaps replacements;
    private final MetricPublisher metrics;
    private final Lane lane;
    private final Workers workers;
    private final Map<Informer, Cancellable> informers = new LinkedHashMap<>();
    private final Set<Informer> measuring = new HashSet<>();
    private final Set<Informer> remeasure = new HashSet<>();
    private final InformerFailureLog failures = new InformerFailureLog();
    private final AtomicBoolean asked = new AtomicBoolean();
    private boolean started;

    InformerScheduler(LocalPeer peer, MetricPublisher metrics) {
        executors = peer.executors();
        monitor = peer.part(Monitor.class);
        sources = peer.informers();
        replacements = new ComponentSwaps(peer);
        this.metrics = metrics;
        lane = executors.lane("cluster.informers", MAX_QUEUED);
        workers = executors.workers("cluster.measuring", MAX_AT_ONCE, MAX_WAITING);
        sources.whenSettingsChange(this::measureSoon);
    }

    /** Starts measuring; called when the peer is ready. */
    void start() {
        lane.execute(() -> {
            started = true;
            syncInformers();
        });
    }

    /** Called when a component was added, removed or replaced. */
    void partsChanged() {
        lane.execute(this::syncInformers);
    }

    private void syncInformers() {
        if (!started) {
            return;
        }
        List<Informer> there = sources.all();
        informers.entrySet().removeIf(entry -> {
            boolean gone = !there.contains(entry.getKey());
            if (gone) {
                entry.getValue().cancel();
                failures.forget(entry.getKey());
            }
            return gone;
        });
        there.forEach(informer -> {
            if (!informers.containsKey(informer)) {
                informers.put(informer, () -> {});
                measure(informer);
            }
        });
    }

    @Override
    public void measureSoon() {
        if (asked.compareAndSet(false, true)) {
            lane.execute(() -> {
                asked.set(false);
                List.copyOf(informers.keySet()).forEach(this::measure);
            });
        }
    }

    /** Starts a measurement. If one is running already, another one follows it. */
    private void measure(Informer informer) {
        if (!measuring.add(informer)) {
            remeasure.add(informer);
            return;
        }
        CompletableFuture<CompletableFuture<List<Reading>>> returned =
                workers.call("too many concurrent measurements", () -> PluginCalls.call(informer::measure));
        Cancellable slow = lane.schedule(SLOW, () -> {
            failed(informer, "no response within " + SLOW.toSeconds() + " s");
            sources.overdue(informer, SLOW, executors.clock().instant());
        });
        returned.thenCompose(answer -> answer)
                .whenComplete((all, failure) -> lane.execute(() -> {
                    slow.cancel();
                    measured(informer, all, failure);
                }));
    }

    private void measured(Informer informer, @Nullable List<Reading> all, @Nullable Throwable failure) {
        measuring.remove(informer);
        sources.measured(informer);
        boolean changed = remeasure.remove(informer);
        if (!informers.containsKey(informer)) {
            return;
        }
        CompletableFuture<Boolean> sent =
                failure == null ? PluginCalls.call(() -> send(informer, all)) : CompletableFuture.failedFuture(failure);
        sent.whenComplete((valid, unsent) -> lane.execute(() -> {
            if (unsent == null) {
                failures.succeeded(informer, name(informer));
            } else if (monitor.now() == null) {
                LOG.debug("metrics of {} are not published: no Monitor is available", name(informer));
            } else {
                String text = ClusterException.of(unsent).getMessage();
                failed(informer, text == null ? unsent.toString() : text);
            }
            if (changed && informers.containsKey(informer)) {
                measure(informer);
            } else {
                scheduleNext(informer, unsent != null || !valid);
            }
        }));
    }

    /** Publishes the readings, and completes with whether all of them are valid. */
    private CompletableFuture<Boolean> send(Informer informer, @Nullable List<Reading> all) {
        if (all == null) {
            throw new IllegalStateException("it returned null instead of readings");
        }
        for (Reading reading : all) {
            if (reading == null || reading.name() == null || reading.value() == null) {
                throw new IllegalStateException(
                        "it returned a reading that is null, or has no name or value: " + reading);
            }
        }
        sources.delivered(informer, all);
        boolean valid = all.stream().allMatch(Reading::valid);
        return metrics.publish(all, informer.ttl()).thenApply(done -> valid);
    }

    private void failed(Informer informer, String reason) {
        failures.failed(informer, name(informer), reason, executors.nanoTime());
    }

    private static String name(Informer informer) {
        String name;
        try {
            name = informer.name();
        } catch (RuntimeException e) {
            name = null;
        }
        return "informer " + (name == null ? "without a name" : name) + " ("
                + informer.getClass().getName() + ")";
    }

    private void scheduleNext(Informer informer, boolean failed) {
        if (!informers.containsKey(informer)) {
            return;
        }
        Duration ttl = ttl(informer);
        Duration pause = ttl.isZero() || ttl.isNegative() ? UNKNOWN_TTL : ttl.dividedBy(failed ? 4 : 2);
        if (failed
                && pause.compareTo(SWAP_RETRY) > 0
                && !replacements.swappedWithin(SWAP_GRACE).isEmpty()) {
            pause = SWAP_RETRY;
        }
        Duration bounded = pause.compareTo(SHORTEST) < 0 ? SHORTEST : pause;
        Cancellable old = informers.put(informer, lane.schedule(bounded, () -> measure(informer)));
        if (old != null) {
            old.cancel();
        }
    }

    private static Duration ttl(Informer informer) {
        try {
            Duration ttl = informer.ttl();
            return ttl == null ? UNKNOWN_TTL : ttl;
        } catch (RuntimeException e) {
            return UNKNOWN_TTL;
        }
    }

    void close() {
        lane.close();
        workers.close();
    }
}
