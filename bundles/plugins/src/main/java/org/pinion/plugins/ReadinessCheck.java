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
package org.pinion.plugins;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** Waits until this peer works again after a change. Thread-safe. */
final class ReadinessCheck {
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** Components react to a change in the background, so one good look proves little. */
    private static final int GOOD_LOOKS = 4;

    private final Part<Health> health;
    private final Executors executors;

    ReadinessCheck(Parts parts, Executors executors) {
        health = parts.of(Health.class);
        this.executors = executors;
    }

    /** Why the peer is not ready; empty if it is. */
    Optional<String> unreadiness() {
        Health now = health.now();
        return now != null && now.isReady()
                ? Optional.empty()
                : Optional.of("the peer is not ready" + (now == null ? "" : ": " + String.join("; ", now.missing())));
    }

    /** Returns once nothing has been awaited for a while, and throws {@code TIMEOUT} with the last reason otherwise. */
    void await(Supplier<Optional<String>> awaited) {
        long began = executors.nanoTime();
        for (int good = 0; good < GOOD_LOOKS; ) {
            pause();
            Optional<String> reason = awaited.get().or(this::unreadiness);
            good = reason.isEmpty() ? good + 1 : 0;
            if (reason.isPresent() && executors.nanoTime() - began > TIMEOUT.toNanos()) {
                throw new ClusterException(ErrorCode.TIMEOUT, "after " + TIMEOUT.toSeconds() + " s, " + reason.get());
            }
        }
    }

    /** Returns whether a condition has come true in time. */
    boolean poll(Duration limit, BooleanSupplier condition) {
        long began = executors.nanoTime();
        while (!condition.getAsBoolean()) {
            if (executors.nanoTime() - began > limit.toNanos()) {
                return false;
            }
            pause();
        }
        return true;
    }

    private static void pause() {
        if (!Waits.pause(INTERVAL, new CompletableFuture<>())) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the peer is stopping");
        }
    }
}
