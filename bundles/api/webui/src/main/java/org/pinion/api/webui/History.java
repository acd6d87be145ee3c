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
package org.pinion.api.webui;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.cluster.internal.Bandwidth;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * How this peer's figures, and the metrics of all peers that it hears of, went since it started, in memory, so that who
 * opens the console sees what was. Bounded: {@value #MOST} things, {@link Rings} of each.
 */
final class History {
    private static final Duration PAUSE = Duration.ofSeconds(Rings.STEP);
    private static final int MOST = 256;
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}(\\.[0-9]{1,18})?");
    /** Metrics whose values are no figures that go up and down. */
    private static final Set<String> NOT_SHOWN = Set.of("ping");

    /**
     * A thing with figures.
     *
     * @param name for example {@code pins} or {@code freespace}
     * @param peer who measured it; empty = this peer
     */
    private record Subject(String name, String peer) implements Comparable<Subject> {
        @Override
        public int compareTo(Subject other) {
            int names = name.compareTo(other.name);
            return names != 0 ? names : peer.compareTo(other.peer);
        }
    }

    private final Part<PinState> state;
    private final Part<PinTracker> tracker;
    private final Part<Monitor> monitor;
    private final Part<Bandwidth> bandwidth;
    private final Executors executors;

    /** Guarded by this. */
    private final Map<Subject, Rings> rings = new TreeMap<>();
    /** Number of the last sample; guarded by this. */
    private long last;

    /**
     * Begins at once.
     *
     * @param lane takes the samples until its owner closes it
     */
    History(Parts parts, Executors executors, Lane lane) {
        this.state = parts.of(PinState.class);
        this.tracker = parts.of(PinTracker.class);
        this.monitor = parts.of(Monitor.class);
        this.bandwidth = parts.of(Bandwidth.class);
        this.executors = executors;
        this.last = now();
        Job.define("webui.history", JobScope.EVERY_PEER, parts, executors)
                .on(lane)
                .backoff(new Backoff(PAUSE, PAUSE))
                .build(run -> sample())
                .wakeAfter(PAUSE);
    }

    private long now() {
        return executors.clock().instant().getEpochSecond() / Rings.STEP;
    }

    private Next sample() {
        keep(now(), measure());
        return Next.after(PAUSE);
    }

    private Map<Subject, Double> measure() {
        Map<Subject, Double> values = new HashMap<>();
        PinState pins = state.now();
        if (pins != null) {
            values.put(new Subject("pins", ""), (double) pins.size());
        }
        PinTracker pinning = tracker.now();
        if (pinning != null) {
            values.put(new Subject("queued", ""), (double) pinning.pinQueueSize());
        }
        Bandwidth traffic = bandwidth.now();
        if (traffic != null) {
            double received = 0;
            double sent = 0;
            for (Bandwidth.Usage one : traffic.byProtocol().values()) {
                received += one.totalInBytes();
                sent += one.totalOutBytes();
            }
            values.put(new Subject("received", ""), received);
            values.put(new Subject("sent", ""), sent);
        }
        Runtime runtime = Runtime.getRuntime();
        values.put(new Subject("memory", ""), (double) runtime.totalMemory() - runtime.freeMemory());
        Monitor metrics = monitor.now();
        if (metrics != null) {
            for (String name : metrics.names()) {
                if (!NOT_SHOWN.contains(name)) {
                    metrics.latest(name).forEach(metric -> add(metric, values));
                }
            }
        }
        return values;
    }

    private static void add(Metric metric, Map<Subject, Double> values) {
        if (NUMBER.matcher(metric.value()).matches()) {
            values.put(new Subject(metric.name(), metric.peer().toString()), Double.parseDouble(metric.value()));
        }
    }

    private synchronized void keep(long sample, Map<Subject, Double> values) {
        // the clock may have been set back, or the machine slept: what lies between is not known
        for (long missed = Math.max(last + 1, sample - Rings.LENGTH); missed < sample; missed++) {
            long number = missed;
            rings.values().forEach(ring -> ring.put(number, Double.NaN));
        }
        last = Math.max(last, sample);
        rings.forEach((subject, ring) -> ring.put(last, values.getOrDefault(subject, Double.NaN)));
        values.forEach((subject, value) -> {
            if (!rings.containsKey(subject) && rings.size() < MOST) {
                Rings ring = new Rings();
                ring.put(last, value);
                rings.put(subject, ring);
            }
        });
        rings.values().removeIf(Rings::isForgotten);
    }

    /** {@code GET /ui/api/history?window=1h}. */
    CompletionStage<Void> answer(Exchange exchange) {
        String name = exchange.request().parameter("window");
        Rings.Window window = Rings.WINDOWS.stream()
                .filter(one -> one.name().equals(name.isEmpty() ? "1h" : name))
                .findFirst()
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.BAD_REQUEST, "parameter window invalid: \"" + name + "\" is not 1h, 24h or 7d"));
        return ConsoleBodies.answer(exchange, json(window));
    }

    private synchronized Map<String, ?> json(Rings.Window window) {
        List<Object> series = new ArrayList<>();
        rings.forEach((subject, ring) -> {
            List<?> values = Arrays.stream(ring.upTo(last, window))
                    .mapToObj(History::json)
                    .toList();
            series.add(PlainJson.object("name", subject.name, "peer", subject.peer, "values", values));
        });
        return PlainJson.object("step", window.stepSeconds(), "end", last * Rings.STEP, "series", series);
    }

    private static @Nullable Number json(double value) {
        if (value == Math.rint(value)) {
            return (long) value;
        }
        return Double.isNaN(value) ? null : value;
    }
}
