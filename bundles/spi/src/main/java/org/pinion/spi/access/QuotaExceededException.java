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
package org.pinion.spi.access;

import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * A request or an upload does not fit into the user's quota. The message says what is used and what is allowed. The code is
 * {@code FORBIDDEN}; the pinning service responds with 409 {@code INSUFFICIENT_FUNDS} instead.
 */
public final class QuotaExceededException extends ClusterException {
    private static final long serialVersionUID = 1L;

    private final String resource;

    /** A refusal with a message that says what is used and what is allowed. */
    public QuotaExceededException(String message, String resource) {
        super(ErrorCode.FORBIDDEN, message);
        this.resource = resource;
    }

    /** The limit that was reached: {@code bytes}, {@code pins}, {@code unfinished} or {@code trash}. */
    public String resource() {
        return resource;
    }
}
