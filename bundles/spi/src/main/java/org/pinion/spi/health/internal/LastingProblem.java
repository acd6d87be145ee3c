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
package org.pinion.spi.health.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;

/** Something that is a problem only when it lasts: whoever knows it says at each look how it is. Any thread. */
public final class LastingProblem {
    private final String code;
    private final Duration patience;
    private final Executors executors;
    private @Nullable Instant since;
    private long sinceNanos;

    /**
     * Nothing is wrong yet.
     *
     * @param code of the problem
     * @param patience how long it may last before anybody hears of it; 0 or more
     * @param executors whose clocks count
     */
    public LastingProblem(String code, Duration patience, Executors executors) {
        this.code = code;
        this.patience = patience;
        this.executors = executors;
    }

    /**
     * One look.
     *
     * @param text what is wrong now and what to do; null = nothing is
     * @return the problem when it has lasted long enough, else nothing
     */
    public synchronized List<Problem> look(@Nullable String text) {
        if (text == null) {
            since = null;
            return List.of();
        }
        long now = executors.nanoTime();
        Instant began = since;
        if (began == null) {
            began = executors.clock().instant();
            since = began;
            sinceNanos = now;
        }
        return now - sinceNanos < patience.toNanos() ? List.of() : List.of(new Problem(code, text, began));
    }
}
