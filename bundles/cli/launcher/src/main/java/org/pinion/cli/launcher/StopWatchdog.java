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
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.BundleStartLevel;

/**
 * Finishes a stop that a plugin blocks. The framework stops all bundles on one thread, so the datastore would never be closed. While no
 * plugin hangs, a stop is never cut short.
 */
final class StopWatchdog {
    /** The system property in which the bundle {@code supervision} names the plugins that hang. */
    private static final String HANGING = "pinion.hanging";

    private static final String OURS = "mvn:org.pinion/";
    private static final long POLL_MILLIS = 1000;
    private static final int STALLED_POLLS = 2;
    /** The component runtime waits 5 s for an activation before it lets a bundle stop. */
    private static final Duration PLUGINS_LIMIT = Duration.ofSeconds(6);

    private static final Duration BUNDLE_LIMIT = Duration.ofSeconds(2);
    private static final Duration ORDERLY_LIMIT = Duration.ofSeconds(8);
    private static final Duration LAST_LIMIT = Duration.ofSeconds(4);

    private StopWatchdog() {}

    /** Waits until the framework has stopped. If plugins block that, it stops Pinion's bundles itself and returns the plugins' names. */
    static Optional<String> awaitStop(Framework framework) throws InterruptedException {
        List<Bundle> before = List.of();
        int stalled = 0;
        while (framework.waitForStop(POLL_MILLIS).getType() == FrameworkEvent.WAIT_TIMEDOUT) {
            if (framework.getState() == Bundle.STOPPING) {
                List<Bundle> running = running(framework);
                stalled = running.equals(before) ? stalled + 1 : 0;
                before = running;
                String plugins = System.getProperty(HANGING, "");
                if (stalled >= STALLED_POLLS && !plugins.isEmpty()) {
                    stopPlugins(running, List.of(plugins.split(", ", -1)));
                    stopOurs(running);
                    return Optional.of(plugins);
                }
            }
        }
        return Optional.empty();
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
            if (bundle.getLocation().startsWith(OURS)) {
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
