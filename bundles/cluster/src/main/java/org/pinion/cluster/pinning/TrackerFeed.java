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
package org.pinion.cluster.pinning;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.Scan;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds pins to the pin trackers: the whole pin set, in batches with backpressure, and every change from the moment a
 * tracker registers. A tracker that is a {@link PinsetListener} itself is not fed; it receives changes directly and
 * reads the pin set on its own.
 */
@Component(name = "org.pinion.cluster.feed", service = PinsetListener.class, immediate = true)
public final class TrackerFeed implements PinsetListener {
    /** A tracker gets no further batch while more pins than this are in its queue. */
    static final long MAX_BACKLOG = 4096;

    static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final Executors executors;
    private final Job job;
    private final List<Subscriber> trackers = new CopyOnWriteArrayList<>();
    private final Parts parts;
    private final Part<PinState> state;
    private final Part<Datastore> store;

    /** A tracker that is fed. Its lock is held for each pin, so that a listed pin cannot overtake a change of it. */
    private static final class Subscriber {
        private final PinTracker tracker;
        private final Scan<Cid, Pin> scan;
        private final AtomicBoolean outdated = new AtomicBoolean();
        private boolean complete;
        private boolean failed;

        Subscriber(PinTracker tracker, Scan<Cid, Pin> scan) {
            this.tracker = tracker;
            this.scan = scan;
        }

        /** Feeds the next batch. Only the job calls it. */
        Next catchUp(Part<PinState> state) {
            if (outdated.getAndSet(false)) {
                scan.seek(null);
            } else if (complete) {
                return Next.IDLE;
            }
            complete = false;
            if (tracker.pinQueueSize() > MAX_BACKLOG) {
                return Next.after(PAUSE);
            }
            PinState pins = state.get();
            complete = scan.advance(pin -> {
                trackIfStored(pins, pin.cid());
                return true;
            });
            return complete ? Next.IDLE : scan.next();
        }

        synchronized void deliver(Consumer<PinTracker> change) {
            try {
                change.accept(tracker);
            } catch (RuntimeException e) {
                if (!failed) {
                    failed = true;
                    LOG.error(
                            "pin tracker {} failed on a pin; further failures are not logged",
                            tracker.getClass().getName(),
                            e);
                }
            }
        }

        /**
         * Reads the pin again under the lock, so that a pin that was removed since the listing began does not reappear.
         */
        synchronized void trackIfStored(PinState pins, Cid cid) {
            pins.get(cid).ifPresent(pin -> deliver(one -> one.track(pin)));
        }
    }

    /** Starts without trackers. */
    @Activate
    public TrackerFeed(BundleContext context, @Reference Executors executors) {
        this.executors = executors;
        parts = new Parts(context);
        state = parts.of(PinState.class);
        store = parts.of(Datastore.class);
        // This listener has to run before the one that wakes the job.
        state.listen(() -> trackers.forEach(fed -> fed.outdated.set(true)));
        job = Job.define("tracker.feed", JobScope.EVERY_PEER, parts, executors)
                .needs(state)
                .build(this::feedAll);
    }

    @Deactivate
    void close() {
        parts.close();
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.MULTIPLE,
            unbind = "removeTracker")
    void addTracker(PinTracker added, Map<String, Object> properties) {
        if (List.of((String[]) properties.get(Constants.OBJECTCLASS)).contains(PinsetListener.class.getName())) {
            return;
        }
        trackers.add(new Subscriber(added, Scan.ofPins(parts, executors)));
        job.wake();
    }

    void removeTracker(PinTracker removed) {
        trackers.removeIf(fed -> fed.tracker == removed);
    }

    @Override
    public void pinned(Pin pin) {
        trackers.forEach(fed -> fed.deliver(tracker -> tracker.track(pin)));
    }

    @Override
    public void unpinned(Pin pin) {
        if (!trackers.isEmpty() && !isHeld(pin)) {
            trackers.forEach(fed -> fed.deliver(tracker -> tracker.untrack(pin)));
        }
    }

    /** Whether the pin left the pin set without an unpin. Trackers that are fed know nothing of {@link UnpinHolds}. */
    private boolean isHeld(Pin pin) {
        Datastore there = store.now();
        return there != null && UnpinHolds.of(there, pin.cid()) != UnpinHolds.Hold.NONE;
    }

    private Next feedAll(JobRun run) {
        Next next = Next.IDLE;
        for (Subscriber fed : trackers) {
            try {
                next = next.orSooner(fed.catchUp(state));
                run.progress(ReportTexts.pins(fed.scan.count()) + " fed");
            } catch (RuntimeException e) {
                run.partlyFailed(e);
                next = next.orSooner(Next.after(PAUSE));
            }
        }
        return next;
    }
}
