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
package org.pinion.api.common;

/** A request failed. Clients display the message; it is Kubo's wherever they may match on it. */
public final class KuboException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final String TIMEOUT = "context deadline exceeded";

    /** A failure without a cause. */
    public KuboException(String message) {
        super(message);
    }

    /** A failure with its cause. */
    public KuboException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The request's timeout has expired. */
    static KuboException timeout() {
        return new KuboException(TIMEOUT);
    }

    /** The client has disconnected, or the server is stopping. */
    static KuboException cancelled() {
        return new KuboException("context canceled");
    }

    /** Whether the request's timeout has expired. */
    public boolean isTimeout() {
        return TIMEOUT.equals(getMessage());
    }
}
