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
package org.pinion.spi.capacity;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Content that a {@link KeptBytesSource} keeps on this peer for one reason.
 *
 * @param kind stable lower-case words joined with hyphens, such as {@code withheld-unpin}
 * @param amount how much is kept
 * @param reason why, as a clause for operators
 * @param until when the last of it ends by itself, unless it is renewed; null if no time ends it
 * @param command the command line that ends it, in which {@link #THIS_PEER} is replaced; empty if the operator can only wait
 */
public record KeptBytes(
        String kind, Amount amount, String reason, @Nullable Instant until, String command) {
    /** Stands in a command for the name or ID of the peer that keeps the content. */
    public static final String THIS_PEER = "{peer}";

    /** Throws {@link IllegalArgumentException} for a malformed kind or an empty reason. */
    public KeptBytes {
        if (!kind.matches("[a-z][a-z0-9-]*") || reason.isBlank()) {
            throw new IllegalArgumentException("kept bytes of the kind \"" + kind
                    + "\" need a reason, and a kind of lower-case words with hyphens");
        }
    }

    /**
     * How much is kept.
     *
     * @param count the number of units
     * @param unit a singular noun whose plural ends in "s", such as {@code pin} or {@code block}
     * @param bytes their size, in which a shared block counts for each; null if it is unknown
     * @param partial whether counting was cut short, so that there may be more
     */
    public record Amount(long count, String unit, @Nullable Long bytes, boolean partial) {
        /** Nothing could be counted. */
        public static final Amount UNKNOWN = new Amount(0, "block", null, true);

        /** Throws {@link IllegalArgumentException} for a negative number. */
        public Amount {
            if (count < 0 || (bytes != null && bytes < 0)) {
                throw new IllegalArgumentException(
                        "an amount cannot be negative, but the count is " + count + " and the size " + bytes);
            }
        }
    }
}
