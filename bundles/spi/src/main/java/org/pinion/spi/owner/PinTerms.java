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
package org.pinion.spi.owner;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.PinOptions;

/**
 * How well and how long content is kept.
 *
 * @param min the fewest copies; -1 for every peer
 * @param max the most copies; -1 for every peer
 * @param end null for never
 */
public record PinTerms(int min, int max, @Nullable Instant end) {
    /** The terms in a pin's options. */
    public static PinTerms of(PinOptions options) {
        Instant end = options.expireAt();
        return new PinTerms(
                options.replicationMin(),
                options.replicationMax(),
                end == null || end.getEpochSecond() <= 0 ? null : end);
    }

    /** The terms that satisfy both. */
    public PinTerms strongest(PinTerms other) {
        Instant otherEnd = other.end;
        Instant later = end == null || otherEnd == null ? null : end.isAfter(otherEnd) ? end : otherEnd;
        return min < 0 || other.min < 0
                ? new PinTerms(-1, -1, later)
                : new PinTerms(Math.max(min, other.min), Math.max(max, other.max), later);
    }

    /** These terms with the replication of others. */
    public PinTerms replicatedAs(PinTerms other) {
        return new PinTerms(other.min, other.max, end);
    }

    /** The options with these terms. */
    public PinOptions.Builder applyTo(PinOptions options) {
        return options.toBuilder().replication(min, max).expireAt(end);
    }
}
