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
package org.pinion.supervision;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.start.internal.PendingStart;
import org.pinion.spi.start.internal.StartProgress;

/**
 * Decides when the start of the bundles and components has finished, and logs what it waits for meanwhile. It polls, because the
 * component runtime reports changes only seconds later. The HTTP server opens an API's listeners, and the REST API adds a bundle's
 * routes, within the registration of their services, so both exist once their components have started. Fields belong to the lane.
 */
@Component(service = StartProgress.class, immediate = true)
public final class StartTracker implements StartProgress {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration SLOW_POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
    /** How long the start waits for bundles that may never start. */
    private static final Duration BUNDLE_TIMEOUT = Duration.ofSeconds(10);

    /** A deployment that fails or hangs ends the wait earlier. */
    private static final Duration DEPLOYMENT_TIMEOUT = Duration.ofMinutes(1);

    private static final String BOOTING = "bundles are starting";

    private final BundleContext context;
    private final Supervisor supervisor;
    private final Executors executors;
    private final ExpectedBundles expected;
    private final DeployFolder deployed;
    private final Activations activations;
    private final Events events = new Events();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final Lane lane;
    private final long beginNanos;
    private volatile List<String> pending = List.of(BOOTING);
    private List<String> unstarted = List.of();
    private Duration timeout = BUNDLE_TIMEOUT;
    private Duration lastProgress = Duration.ZERO;
    private Duration lastReport = Duration.ZERO;

    /** Begins to poll. */
    @Activate
    public StartTracker(
            BundleContext context,
            @Reference Supervisor supervisor,
            @Reference DeployFolder deployed,
            @Reference HangDetector hangs,
            @Reference Executors executors) {
        this.context = context;
        this.supervisor = supervisor;
        this.deployed = deployed;
        activations = hangs.activations();
        this.executors = executors;
        expected = new ExpectedBundles(context, supervisor.isLate());
        beginNanos = executors.nanoTime();
        lane = executors.lane("supervision.progress", 1);
        lane.schedule(POLL_INTERVAL, this::poll);
    }

    @Override
    public List<String> pending() {
        return pending;
    }

    @Override
    public CompletionStage<Void> finished() {
        return finished.minimalCompletionStage();
    }

    private void poll() {
        if (finished.isDone()) {
            return;
        }
        Duration elapsed = Duration.ofNanos(executors.nanoTime() - beginNanos);
        boolean isSlow = elapsed.compareTo(REPORT_INTERVAL) >= 0;
        // First, so that an exception below cannot leave the peer unready for good.
        lane.schedule(isSlow ? SLOW_POLL_INTERVAL : POLL_INTERVAL, this::poll);
        boolean reports = elapsed.minus(lastReport).compareTo(REPORT_INTERVAL) >= 0;

        List<String> waits = new ArrayList<>(bundles(elapsed));
        waits.addAll(backgroundStarts());
        if (reports || waits.isEmpty()) {
            waits.addAll(activations(!waits.isEmpty()));
        }
        if (waits.isEmpty()) {
            // What has just ended may have begun another background start.
            waits.addAll(backgroundStarts());
        }
        if (waits.isEmpty()) {
            finish();
            return;
        }
        pending = List.copyOf(waits);
        if (reports) {
            lastReport = elapsed;
            events.stillStarting(elapsed, waits);
        }
    }

    private List<String> bundles(Duration elapsed) {
        if (!supervisor.isBooted()) {
            lastProgress = elapsed;
            return List.of(BOOTING);
        }
        List<String> before = unstarted;
        List<String> deploying = deployed.unstarted();
        unstarted = new ArrayList<>(expected.unstarted());
        unstarted.addAll(deploying);
        timeout = deploying.isEmpty() ? BUNDLE_TIMEOUT : DEPLOYMENT_TIMEOUT;
        if (!unstarted.equals(before)) {
            lastProgress = elapsed;
        }
        return elapsed.minus(lastProgress).compareTo(timeout) < 0 ? unstarted : List.of();
    }

    /** This reads the state of every component, so it is called only for a report or when nothing else is pending. */
    private List<String> activations(boolean unconfiguredToo) {
        return activations.find().stream()
                .map(Activations.Running::description)
                .filter(description -> unconfiguredToo || supervisor.isAskedFor(description))
                .map(description -> description.name + " is being activated")
                .toList();
    }

    /** Failed starts are left to the supervisor, which decides whether the peer can run without them. */
    private List<String> backgroundStarts() {
        return RegisteredServices.values(context, PendingStart.class).stream()
                .filter(start -> start.failure().isEmpty())
                .map(start -> start.component() + " is starting")
                .sorted()
                .toList();
    }

    private void finish() {
        supervisor.started();
        expected.close();
        if (supervisor.isStopping()) {
            pending = List.of("a component failed to start, and the peer is stopping");
            return;
        }
        if (!unstarted.isEmpty()) {
            events.notAwaited(timeout, unstarted);
        }
        pending = List.of();
        finished.complete(null);
    }

    @Deactivate
    void close() {
        lane.close();
        expected.close();
    }
}
