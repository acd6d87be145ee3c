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
package org.pinion.toolkit.internal;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pinion.common.Waits;
import org.pinion.toolkit.claim.Claim;

/** Repeats a search for content for as long as some of what it misses keeps arriving. For one thread; blocks. */
public final class ContentWait {
    /** A write can be acknowledged before its pin exists, so for a moment its content is neither in the pin set nor in the trash. */
    private static final Duration ARRIVAL = Duration.ofSeconds(5);

    private static final Duration BETWEEN_COPIES = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(250);

    private final long patientPolls;
    private long idlePolls;

    private ContentWait(Duration patience) {
        patientPolls = patience.dividedBy(POLL);
    }

    /** The wait of one import for the copies of the pins that it has written. Once 15 s have passed without a new one, it waits no more. */
    public static ContentWait forCopies() {
        return new ContentWait(BETWEEN_COPIES);
    }

    /** Searches until nothing is missing of the claims that have begun in the last 5 seconds, and returns the last result. */
    public static <R> R forNewClaims(InstantSource clock, Supplier<R> search, Function<R, Stream<Claim>> missing) {
        return new ContentWait(ARRIVAL)
                .await(
                        search,
                        found -> missing.apply(found)
                                // The writer's clock may be ahead of this one.
                                .filter(claim -> Duration.between(claim.began(), clock.instant())
                                                .abs()
                                                .compareTo(ARRIVAL)
                                        < 0)
                                .toList(),
                        Duration.ZERO);
    }

    /**
     * Searches until nothing is missing or the patience has ended, and returns the last result.
     *
     * @param missing what a result lacks; any difference from the one before counts as progress
     * @param atLeast how long it searches even without patience
     */
    public <R> R await(Supplier<R> search, Function<R, List<?>> missing, Duration atLeast) {
        R found = search.get();
        List<?> lacking = missing.apply(found);
        for (long polls = 0; !lacking.isEmpty(); polls++) {
            if ((idlePolls >= patientPolls && polls >= atLeast.dividedBy(POLL))
                    || !Waits.pause(POLL, new CompletableFuture<>())) {
                break;
            }
            found = search.get();
            List<?> left = missing.apply(found);
            idlePolls = left.equals(lacking) || idlePolls >= patientPolls ? idlePolls + 1 : 0;
            lacking = left;
        }
        return found;
    }
}
