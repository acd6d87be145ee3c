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

import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.pintracker.PinErrors;

/**
 * The setting {@code max_pin_size}.
 *
 * @param maxBytes the largest {@link PinSize} that is accepted
 */
public record SizeLimit(long maxBytes) {
    /** Accepts every size. */
    public static final SizeLimit NONE = new SizeLimit(Long.MAX_VALUE);

    /**
     * Checks the bytes that were counted so far.
     *
     * @param content names the content in the error, such as a CID
     * @throws ClusterException {@code TOO_LARGE}, with a message that begins with {@link PinErrors#TOO_LARGE}
     */
    public void check(Object content, long bytes) {
        if (bytes > maxBytes) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    PinErrors.TOO_LARGE + ": " + content + " has at least " + bytes
                            + " bytes, and maintenance.sizes.max_pin_size is " + maxBytes
                            + "; pin smaller parts, or raise the limit and retry");
        }
    }
}
