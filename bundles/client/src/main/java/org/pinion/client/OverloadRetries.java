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
package org.pinion.client;

import java.time.Duration;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.OverloadHeaders;
import org.pinion.common.Waits;
import org.pinion.common.http.HttpNumbers;
import org.pinion.common.http.wire.HttpResponse;

/** Repeats a request that a busy peer has refused without starting it, after the time that the peer asks for. For one thread. */
final class OverloadRetries {
    private static final Duration MAX_TIME = Duration.ofMinutes(30);
    private static final long MAX_DELAY_SECONDS = 60;

    private final Duration limit;
    private final long beganNanos = System.nanoTime();

    /** A timeout of the client replaces the default limit of all attempts together; zero stands for none. */
    OverloadRetries(Duration timeout) {
        limit = timeout.isZero() ? MAX_TIME : timeout;
    }

    /** How long a response asks the client to wait before it repeats the request; null unless that is safe. */
    static @Nullable Duration requestedDelay(HttpResponse answer) {
        OptionalLong seconds = HttpNumbers.parse(answer.header("retry-after"));
        boolean isRepeatable = answer.status() == 503
                && answer.header(OverloadHeaders.NOT_STARTED.toLowerCase(Locale.ROOT))
                        .equals("true")
                && seconds.isPresent();
        return isRepeatable ? Duration.ofSeconds(Math.max(1, Math.min(MAX_DELAY_SECONDS, seconds.getAsLong()))) : null;
    }

    /** Waits and returns true if the failure is such a refusal and there is time left. */
    boolean awaitRetry(ApiException failure) {
        Duration delay = failure.retryDelay();
        return delay != null
                && System.nanoTime() - beganNanos + delay.toNanos() < limit.toNanos()
                && Waits.pause(delay, new CompletableFuture<>());
    }
}
