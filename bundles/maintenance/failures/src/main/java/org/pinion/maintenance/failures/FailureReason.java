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
package org.pinion.maintenance.failures;

import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import org.pinion.spi.pintracker.PinErrors;

/**
 * Why a pin failed. The wire has only the error's text, so the reason is derived from phrases that Pinion, IPFS Cluster and
 * Kubo use. The first reason that matches counts.
 */
enum FailureReason {
    DEADLINE(PinErrors.DEADLINE_PASSED),
    TOO_LARGE(PinErrors.TOO_LARGE),
    DISK_FULL(PinErrors.DISK_FULL + "|no space left on device|disk quota exceeded|above the high-water mark"),
    UNKNOWN_CODEC(PinErrors.UNKNOWN_CODEC + "|no decoder registered"),
    MALFORMED_BLOCK(PinErrors.MALFORMED_BLOCK + "|protobuf: |failed to decode protocol buffers"),
    QUEUE_FULL("operation queue is full"),
    BLOCKED("blocked and cannot be provided"),
    DAMAGED("is still damaged|became unreadable|different hash than requested|input/output error"),
    IPFS_UNREACHABLE("cannot be reached|is it running|connection refused|connection reset|no such host|: eof$"
            + "|the ipfs node at .* aborted|the ipfs node is closing"),
    /** IPFS Cluster cancels its request at {@code pin_timeout}, and reports only that. */
    NOT_FOUND("pin_timeout|could not be fetched|ipld: could not find|context canceled|context deadline exceeded"),
    LOST("should be pinned but it is not|unexpectedly not pinned"),
    OTHER("");

    private final Pattern phrases;

    FailureReason(String phrases) {
        this.phrases = Pattern.compile(phrases, Pattern.CASE_INSENSITIVE);
    }

    static FailureReason of(String error) {
        return Arrays.stream(values())
                .filter(reason -> reason.phrases.matcher(error).find())
                .findFirst()
                .orElse(OTHER);
    }

    /** The stable code in JSON and on the command line. */
    String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
