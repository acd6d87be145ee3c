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
package org.pinion.cli.launcher;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.BundleStartLevel;

/**
 * Gives a stop its deadline. The framework stops all bundles on one thread, so behind one that blocks, the datastore would never be
 * closed. A known hang only shortens the wait.
 */
final class StopWatchdog {
    /** The system property in which the bundle {@code supervision} names the plugins that hang. */
    private static final String HANGING = "pinion.hanging";

    private static final String OURS = "mvn:org.pinion/";
    private static final long POLL_MILLIS = 1000;
    private static final int STALLED_POLLS = 2;

    /** The system property with the seconds from a signal to the end of the process. */
    private static final String LIMIT = "pinion.stop.timeout";

    /** Within the 60 s of the Kubernetes manifests and the 90 s of the systemd units. */
    private static final int DEFAULT_LIMIT_SECONDS = 50;

    /** The component runtime twice waits 5 s for an activation before a bundle has stopped. */
    private static final Duration PLUGINS_LIMIT = Duration.ofSeconds(11);

    private static final Duration BUNDLE_LIMIT = Duration.ofSeconds(2);
    private static final Duration ORDERLY_LIMIT = Duration.ofSeconds(8);
    private static final Duration LAST_LIMIT = Duration.ofSeconds(4);

    private StopWatchdog() {}

    /**
     * A stop that the framework did not finish.
     *
     * @param reason what was not awaited
     * @param isComplete false if a bundle of Pinion is still running although no plugin is known to hang
     */
    record ForcedStop(String reason, boolean isComplete) {}

    private static Duration limit() {
        return Duration.ofSeconds(Math.max(1, Integer.getInteger(LIMIT, DEFAULT_LIMIT_SECONDS)));
    }

    /** Ends the process when the time for a stop is over, even during the shutdown hooks of the JVM. */
    static void haltAtDeadline() {
        Duration limit = limit();
        long deadline = System.nanoTime() + limit.toNanos();
        Thread thread = new Thread(
                () -> {
                    while (deadline - System.nanoTime() > 0) {
                        LockSupport.parkNanos(deadline - System.nanoTime());
                    }
                    System.err.println("error stopping: the process has not ended within " + limit.toSeconds()
                            + " s, and ends now; acknowledged writes are safe. If the disk needs longer, raise -D"
                            + LIMIT + " in PINION_JAVA_OPTS");
                    Runtime.getRuntime().halt(1);
                },
                "pinion-stop-deadline");
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits until the framework has stopped. If that is blocked or late, it stops Pinion's bundles itself. */
    static Optional<ForcedStop> awaitStop(Framework framework) throws InterruptedException {
        List<Bundle> before = List.of();
        long polls = 0;
        long stalled = 0;
        while (framework.waitForStop(POLL_MILLIS).getType() == FrameworkEvent.WAIT_TIMEDOUT) {
            if (framework.getState() == Bundle.STOPPING) {
                List<Bundle> running = running(framework);
                polls++;
                stalled = running.equals(before) ? stalled + 1 : 0;
                before = running;
                String plugins = System.getProperty(HANGING, "");
                if (stalled >= STALLED_POLLS && !plugins.isEmpty()) {
                    stopPlugins(running, List.of(plugins.split(", ", -1)));
                    stopOurs(running);
                    return Optional.of(new ForcedStop("these plugins, which hang: " + plugins, true));
                }
                if (isLate(running, polls * POLL_MILLIS, stalled * POLL_MILLIS)) {
                    return Optional.of(force(running));
                }
            }
        }
        return Optional.empty();
    }

    /** A bundle of Pinion may be writing to a slow disk, so it gets most of the time. */
    private static boolean isLate(List<Bundle> running, long elapsedMillis, long stalledMillis) {
        long fifth = limit().toMillis() / 5;
        boolean waitsForOurs = running.stream().anyMatch(one -> isOurs(one) && one.getState() == Bundle.STOPPING);
        return elapsedMillis >= 3 * fifth || (stalledMillis >= fifth && !waitsForOurs);
    }

    private static ForcedStop force(List<Bundle> running) throws InterruptedException {
        stopOurs(running);
        List<Bundle> late = running.stream()
                .filter(one -> one.getState() == Bundle.STARTING
                        || one.getState() == Bundle.STOPPING
                        || (isOurs(one) && one.getState() == Bundle.ACTIVE))
                .filter(one -> one.getBundleId() != 0)
                .toList();
        String names = late.stream().map(Bundle::getSymbolicName).collect(Collectors.joining(", "));
        return new ForcedStop(
                late.isEmpty()
                        ? "the framework, which did not stop in time"
                        : "these bundles, which did not stop in time: " + names,
                late.stream().noneMatch(StopWatchdog::isOurs));
    }

    private static boolean isOurs(Bundle bundle) {
        return bundle.getLocation().startsWith(OURS);
    }

    /** The bundles that have not stopped yet, in the order in which the framework stops them. */
    private static List<Bundle> running(Framework framework) {
        BundleContext context = framework.getBundleContext();
        try {
            return Stream.of(context == null ? new Bundle[0] : context.getBundles())
                    .filter(bundle -> bundle.getState() > Bundle.RESOLVED)
                    .sorted(Comparator.comparingInt(StopWatchdog::level)
                            .thenComparingLong(Bundle::getBundleId)
                            .reversed())
                    .toList();
        } catch (IllegalStateException | IllegalArgumentException stoppedMeanwhile) {
            return List.of();
        }
    }

    private static int level(Bundle bundle) {
        return bundle.adapt(BundleStartLevel.class).getStartLevel();
    }

    /** Pinion's components cannot unbind the service of a plugin that is still being constructed, so those go first. */
    private static void stopPlugins(List<Bundle> running, List<String> names) throws InterruptedException {
        join(
                running.stream()
                        .filter(bundle -> bundle.getState() == Bundle.ACTIVE
                                && names.contains(String.valueOf(bundle.getSymbolicName())))
                        .map(StopWatchdog::beginStop)
                        .toList(),
                PLUGINS_LIMIT);
    }

    private static void stopOurs(List<Bundle> running) throws InterruptedException {
        long begin = System.nanoTime();
        List<Thread> threads = new ArrayList<>();
        for (Bundle bundle : running) {
            if (isOurs(bundle)) {
                Thread thread = beginStop(bundle);
                threads.add(thread);
                if (System.nanoTime() - begin < ORDERLY_LIMIT.toNanos()) {
                    thread.join(BUNDLE_LIMIT.toMillis());
                }
            }
        }
        join(threads, LAST_LIMIT);
    }

    private static void join(List<Thread> threads, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        for (Thread thread : threads) {
            TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        }
    }

    private static Thread beginStop(Bundle bundle) {
        Thread thread = new Thread(() -> stop(bundle), "pinion-stop-" + bundle.getBundleId());
        thread.start();
        return thread;
    }

    private static void stop(Bundle bundle) {
        try {
            bundle.stop(Bundle.STOP_TRANSIENT);
        } catch (BundleException | IllegalStateException e) {
            System.err.println("error stopping " + bundle.getSymbolicName() + ": " + e.getMessage());
        }
    }
}
