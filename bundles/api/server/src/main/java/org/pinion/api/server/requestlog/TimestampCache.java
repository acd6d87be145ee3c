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
package org.pinion.api.server.requestlog;

import java.time.Instant;
import java.time.format.DateTimeFormatter;

/** Formats a timestamp once per second, because thousands of requests can share it. Thread-safe. */
final class TimestampCache {
    private final DateTimeFormatter format;
    private volatile Cached last = new Cached(Long.MIN_VALUE, "");

    private record Cached(long second, String text) {}

    /** The format must not contain fractions of a second. */
    TimestampCache(DateTimeFormatter format) {
        this.format = format;
    }

    /** Formats a number of seconds since the epoch. */
    String of(long second) {
        Cached known = last;
        if (known.second != second) {
            known = new Cached(second, format.format(Instant.ofEpochSecond(second)));
            last = known;
        }
        return known.text;
    }
}
