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
package org.pinion.names.common.switching;

import java.time.Duration;
import org.pinion.spi.config.GoDuration;

/** Reads the durations in requests that change a name. Pure. */
public final class DurationParameters {
    private static final Duration MAX_WAIT = Duration.ofDays(7);

    private DurationParameters() {}

    /** Reads how long a switch may wait for its copies, or throws {@link IllegalArgumentException}. */
    public static Duration waitTimeout(String text) {
        return read("wait-timeout", text, Duration.ofSeconds(1), MAX_WAIT);
    }

    /** Reads a duration within a range, or throws {@link IllegalArgumentException}. */
    public static Duration read(String parameter, String text, Duration min, Duration max) {
        String range = parameter + " is " + text + "; it must be a duration from " + GoDuration.format(min) + " to "
                + GoDuration.format(max);
        Duration value;
        try {
            value = GoDuration.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(range, e);
        }
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(range);
        }
        return value;
    }
}
