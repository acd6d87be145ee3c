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
package org.pinion.itests.testkit;

import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for conditions outside this process, which cannot notify it. */
public final class Await {
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration MAX_PAUSE = Duration.ofMillis(400);

    /** A long wait polls less often, and ends at most 2% later for it. */
    private static final int BACKOFF_DIVISOR = 50;

    /** A shorter deadline may be what a test asserts, for example that something ends before a timeout. */
    private static final Duration SHORTEST_STRETCHED = Duration.ofMinutes(1);

    private static final double MAX_SLOWDOWN = 3;

    private Await() {}

    /** A condition that says why it does not hold; empty = it holds. */
    @FunctionalInterface
    public interface Condition {
        /** Why the condition does not hold yet, or the empty text. */
        String missing() throws Exception;
    }

    /**
     * Returns as soon as the condition holds.
     *
     * @param deadline if it is a minute or more, the load of the machine can make it up to three times as long
     * @throws AssertionError at the deadline, with the last reason and {@code details}
     */
    public static void until(String what, Duration deadline, Condition condition, Supplier<String> details) {
        long start = System.nanoTime();
        boolean stretches = deadline.compareTo(SHORTEST_STRETCHED) >= 0;
        String last;
        do {
            long began = System.nanoTime();
            try {
                last = condition.missing();
            } catch (Exception failed) {
                last = failed.toString();
            }
            if (last.isEmpty()) {
                return;
            }
            // A condition that starts a program would otherwise take a whole processor from what it waits for.
            long now = System.nanoTime();
            long backoff = Math.max(now - began, (now - start) / BACKOFF_DIVISOR);
            LockSupport.parkNanos(Math.max(PAUSE.toNanos(), Math.min(backoff, MAX_PAUSE.toNanos())));
        } while (System.nanoTime() - start < deadline.toNanos() * (stretches ? slowdown() : 1));
        throw new AssertionError(
                "not within " + deadline.toSeconds() + " s: " + what + "; last seen: " + last + "\n" + details.get());
    }

    /** How many threads share each core. */
    private static double slowdown() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        return Math.max(1, Math.min(system.getSystemLoadAverage() / system.getAvailableProcessors(), MAX_SLOWDOWN));
    }
}
