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
package org.pinion.api.server.exchange;

import org.jspecify.annotations.Nullable;

/** What a request acted on and how it ended. A stream that fails late has another status here than its client saw. Thread-safe. */
public final class RequestOutcome {
    private @Nullable String target;
    private int status;
    private String message = "";

    RequestOutcome() {}

    synchronized void target(String named) {
        target = named;
    }

    /** What the handler has named as its target; null if it has not. */
    public synchronized @Nullable String target() {
        return target;
    }

    /** Only the first failure counts, because later ones follow from it. */
    synchronized void failed(int failureStatus, String reason) {
        if (status == 0) {
            status = failureStatus;
            message = reason;
        }
    }

    synchronized void responded(int sentStatus, String streamError) {
        failed(streamError.isEmpty() || sentStatus >= 400 ? sentStatus : 500, streamError);
    }

    /** The HTTP status that describes the result. */
    public synchronized int status() {
        return status;
    }

    /** Why the request failed; empty if it did not, or if the handler wrote the error response itself. */
    public synchronized String message() {
        return message;
    }
}
