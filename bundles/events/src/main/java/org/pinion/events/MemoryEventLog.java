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
package org.pinion.events;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.events.EventReader;
import org.pinion.spi.events.LoggedEvent;
import org.pinion.spi.exec.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A ring of the latest events. An ID is the log's start time and the number of events so far, so it identifies a restart. */
@Component(
        name = "org.pinion.events",
        service = {EventLog.class, MemoryEventLog.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class MemoryEventLog implements EventLog, AutoCloseable {
    static final int CAPACITY = 4096;
    static final int MAX_READERS = 256;
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.events");

    private record Entry(Instant at, Supplier<Event> event) {}

    private final InstantSource clock;
    private final String epoch;

    /** Guards itself, the fields below and those of the readers. */
    private final Entry[] ring = new Entry[CAPACITY];

    private final Set<Reader> waiting = new HashSet<>();
    private long published;
    private int readers;
    private boolean stopped;

    /** Creates an empty log. */
    @Activate
    public MemoryEventLog(@Reference Executors executors) {
        this.clock = executors.clock();
        this.epoch = Long.toString(clock.millis(), Character.MAX_RADIX);
    }

    @Override
    public void publish(Event event) {
        publishLazily(() -> event);
    }

    /** Appends an event that is built when it is read. Most events of pins never are. The supplier must be pure. */
    void publishLazily(Supplier<Event> event) {
        Entry entry = new Entry(clock.instant(), event);
        List<Reader> woken;
        synchronized (ring) {
            ring[(int) (published++ % CAPACITY)] = entry;
            woken = takeWaiting();
        }
        woken.forEach(Reader::wake);
    }

    private List<Reader> takeWaiting() {
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<Reader> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }

    @Override
    public EventReader open(String afterId, Runnable onAvailable) {
        synchronized (ring) {
            long wanted = afterId.isEmpty() ? published : position(afterId);
            if (stopped) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "the event log has stopped; try again");
            }
            if (readers == MAX_READERS) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "the event log has " + MAX_READERS + " readers already; close one");
            }
            readers++;
            return new Reader(Math.max(wanted, oldest()), wanted < oldest(), onAvailable);
        }
    }

    /** The number of the first event after an ID; -1 if the ID is from before a restart. */
    private long position(String id) {
        int dash = id.lastIndexOf('-');
        String digits = id.substring(dash + 1);
        if (dash < 1 || !digits.matches("[0-9]{1,18}")) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "event id invalid: \"" + id + "\"");
        }
        long number = Long.parseLong(digits);
        return id.substring(0, dash).equals(epoch) && number <= published ? number : -1;
    }

    private long oldest() {
        return Math.max(0, published - CAPACITY);
    }

    /** Ends all readers. */
    @Deactivate
    @Override
    public void close() {
        List<Reader> woken;
        synchronized (ring) {
            stopped = true;
            woken = takeWaiting();
        }
        woken.forEach(Reader::wake);
    }

    private final class Reader implements EventReader {
        private final boolean missedEvents;
        private final Runnable onAvailable;
        private long next;
        private boolean closed;

        Reader(long next, boolean missedEvents, Runnable onAvailable) {
            this.next = next;
            this.missedEvents = missedEvents;
            this.onAvailable = onAvailable;
        }

        /** A reader's bug must not fail the pin that published the event. */
        void wake() {
            try {
                onAvailable.run();
            } catch (RuntimeException e) {
                LOG.warn("a reader of events failed when it was notified", e);
            }
        }

        @Override
        public boolean missedEvents() {
            return missedEvents;
        }

        @Override
        public String position() {
            synchronized (ring) {
                return epoch + "-" + next;
            }
        }

        @Override
        public @Nullable LoggedEvent poll() {
            Entry entry;
            long number;
            synchronized (ring) {
                if (closed || (stopped && next == published)) {
                    throw new ClusterException(
                            ErrorCode.UNAVAILABLE, closed ? "this reader is closed" : "the event log has stopped");
                }
                if (next < oldest()) {
                    throw new ClusterException(
                            ErrorCode.TOO_LARGE,
                            "this reader is " + (published - next) + " events behind, " + CAPACITY
                                    + " are kept: read the state again");
                }
                if (next == published) {
                    waiting.add(this);
                    return null;
                }
                entry = ring[(int) (next % CAPACITY)];
                number = ++next;
            }
            return new LoggedEvent(epoch + "-" + number, entry.at, entry.event.get());
        }

        @Override
        public void close() {
            synchronized (ring) {
                if (!closed) {
                    closed = true;
                    readers--;
                    waiting.remove(this);
                }
            }
        }
    }
}
