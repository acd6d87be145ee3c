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
package org.pinion.api.server;

import java.time.Instant;
import java.time.format.DateTimeFormatter;

/** Formats a timestamp once per second, because thousands of requests can share it. Thread-safe. */
final class SecondText {
    private final DateTimeFormatter format;
    private volatile Known last = new Known(Long.MIN_VALUE, "");

    private record Known(long second, String text) {}

    /** The format must not contain fractions of a second. */
    SecondText(DateTimeFormatter format) {
        this.format = format;
    }

    /** Formats a number of seconds since the epoch. */
    String of(long second) {
        Known known = last;
        if (known.second != second) {
            known = new Known(second, format.format(Instant.ofEpochSecond(second)));
            last = known;
        }
        return known.text;
    }
}
