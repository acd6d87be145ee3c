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

import org.pinion.ipld.multiformats.Cid;

/** A request failed. Clients display the message; it is Kubo's wherever they may match on it. */
public final class KuboApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final String TIMEOUT = "context deadline exceeded";
    private static final String NOT_LOCAL = "block was not found locally (offline): ipld: could not find ";

    /** A failure without a cause. */
    public KuboApiException(String message) {
        super(message);
    }

    /** A failure with its cause. */
    public KuboApiException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The request's timeout has expired. */
    static KuboApiException timeout() {
        return new KuboApiException(TIMEOUT);
    }

    /** The client has disconnected, or the server is stopping. */
    static KuboApiException cancelled() {
        return new KuboApiException("context canceled");
    }

    /** A block is not stored, and may not be fetched. */
    static KuboApiException notLocal(Cid block) {
        return new KuboApiException(NOT_LOCAL + block);
    }

    /** Whether a block was not stored, and could not be fetched because the request was offline. */
    public boolean isNotLocal() {
        return String.valueOf(getMessage()).startsWith(NOT_LOCAL);
    }

    /** Whether the request's timeout has expired. */
    public boolean isTimeout() {
        return TIMEOUT.equals(getMessage());
    }
}
