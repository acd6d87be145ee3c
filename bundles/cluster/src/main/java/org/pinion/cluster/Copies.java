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
package org.pinion.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How many pins have fewer living peers than they want, or more. The pin set is read through only after a change, of it or of the
 * living members, that can change these numbers, and then for a fiftieth of the time at most. Any thread.
 */
final class Copies implements PinsetListener, ProblemSource, FigureSource {
    /** Code of the problem that pins have too few copies; every member sees it by itself. */
    static final String TOO_FEW = "too-few-copies";
    /** Peers that go and come back soon, and pins that are given to others, are not worth a look. */
    static final Duration SETTLED = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(10);
    private static final int REST = 50;

    private final Executors executors;
    private final Workers workers;
    private final Part<Monitor> monitor;
    private final Part<PinState> state;
    /** A pin may have the wrong number of copies that had not. */
    private volatile boolean suspect = true;
    /** A pin came, changed or went, so that one may have the right number that had not. */
    private volatile boolean changed;

    private volatile Set<PeerId> living = Set.of();
    private volatile @Nullable Result result;

    /** Guarded by this, like all below. */
    private long livingSince;

    private long nextNanos;
    private boolean running;

    /** What one reading found; the example is of those with too few. */
    private record Result(
            long tooFew, long tooMany, @Nullable Cid example, Instant since) {}

    Copies(LocalPeer peer) {
        executors = peer.executors();
        workers = peer.workers();
        monitor = peer.part(Monitor.class);
        state = peer.part(PinState.class);
        livingSince = executors.nanoTime();
        nextNanos = livingSince;
    }

    @Override
    public void pinned(Pin pin) {
        changed = true;
        if (surplus(pin, living) != 0) {
            suspect = true;
        }
    }

    @Override
    public void unpinned(Pin pin) {
        changed = true;
    }

    /** Counts anew in the background when there is a reason. */
    void look() {
        Monitor monitor = this.monitor.now();
        PinState state = this.state.now();
        if (monitor == null || state == null) {
            return;
        }
        Set<PeerId> there = monitor.latest("ping").stream().map(Metric::peer).collect(Collectors.toSet());
        synchronized (this) {
            long now = executors.nanoTime();
            if (!there.equals(living)) {
                living = there;
                livingSince = now;
                suspect = true;
            }
            Result last = result;
            boolean due = suspect || (changed && last != null && last.tooFew + last.tooMany > 0);
            if (!due || running || now - livingSince < SETTLED.toNanos() || now - nextNanos < 0) {
                return;
            }
            running = true;
            changed = false;
            suspect = false;
        }
        workers.call("too many calls at once", () -> count(state, there)).whenComplete((found, failure) -> {
            if (failure != null) {
                suspect = true;
                LOG.debug(
                        "copies could not be counted: {}",
                        ClusterException.of(failure).getMessage());
            }
            synchronized (this) {
                running = false;
            }
        });
    }

    /** Living copies of a pin above the most that it wants; negative = below the least. */
    private static int surplus(Pin pin, Set<PeerId> living) {
        if (pin.isEverywhere() || (pin.type() != PinType.DATA && pin.type() != PinType.SHARD)) {
            return 0;
        }
        int copies = 0;
        for (PeerId peer : pin.allocations()) {
            copies += living.contains(peer) ? 1 : 0;
        }
        int least = pin.options().replicationMin();
        return copies < least
                ? copies - least
                : Math.max(0, copies - pin.options().replicationMax());
    }

    private Result count(PinState state, Set<PeerId> living) {
        long began = executors.nanoTime();
        long tooFew = 0;
        long tooMany = 0;
        Cid example = null;
        try (Cursor<Pin> pins = state.list(null)) {
            for (Pin pin = pins.next(); pin != null; pin = pins.next()) {
                int surplus = surplus(pin, living);
                if (surplus < 0) {
                    tooFew++;
                    example = example == null ? pin.cid() : example;
                } else if (surplus > 0) {
                    tooMany++;
                }
            }
        }
        long now = executors.nanoTime();
        synchronized (this) {
            nextNanos = now + Math.max(SHORTEST_PAUSE.toNanos(), REST * (now - began));
        }
        Result last = result;
        Instant since =
                last != null && last.tooFew > 0 ? last.since : executors.clock().instant();
        Result found = new Result(tooFew, tooMany, example, since);
        result = found;
        return found;
    }

    @Override
    public List<Problem> problems() {
        Result last = result;
        if (last == null || last.tooFew == 0) {
            return List.of();
        }
        String text = (last.tooFew == 1 ? "1 pin has" : last.tooFew + " pins have")
                + " fewer living peers than replication_factor_min wants, for example " + last.example
                + "; start the peers that are away, or add peers or room and pin again";
        return List.of(new Problem(TOO_FEW, text, last.since));
    }

    @Override
    public List<Figure> figures() {
        Result last = result;
        return last == null
                ? List.of()
                : List.of(
                        Figure.gauge(
                                "pinion_pins_too_few_copies",
                                "Pins with fewer living peers than they want",
                                last.tooFew),
                        Figure.gauge(
                                "pinion_pins_too_many_copies", "Pins with more peers than they want", last.tooMany));
    }
}
