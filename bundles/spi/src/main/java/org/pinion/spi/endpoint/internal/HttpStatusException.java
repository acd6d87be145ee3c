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
package org.pinion.spi.endpoint.internal;

import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.JsonHandler;

/** Fails a {@link JsonHandler} with an HTTP status that no {@link ErrorCode} has, such as 409. */
public final class HttpStatusException extends ClusterException {
    private static final long serialVersionUID = 1L;

    private final int status;

    /**
     * Creates the failure.
     *
     * @param status 400 to 599
     * @param message what the client is shown
     */
    public HttpStatusException(int status, String message) {
        super(status < 500 ? ErrorCode.BAD_REQUEST : ErrorCode.INTERNAL, message);
        if (status < 400 || status > 599) {
            throw new IllegalStateException("the status of a failure must be from 400 to 599: " + status);
        }
        this.status = status;
    }

    /** The HTTP status. */
    public int status() {
        return status;
    }

    @Override
    public int httpStatus() {
        return status;
    }
}
