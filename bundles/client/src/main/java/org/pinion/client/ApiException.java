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
package org.pinion.client;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An API answered with an error, or could not be reached. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int code;
    private @Nullable Duration retryDelay;

    /**
     * An error.
     *
     * @param code the HTTP status, 500 for an error at the end of a stream, 0 when there was no usable answer
     */
    public ApiException(int code, String message) {
        super(message);
        this.code = code;
    }

    /** No usable answer, code 0. */
    public ApiException(String message, Throwable cause) {
        super(message, cause);
        this.code = 0;
    }

    /** Marks the refusal of a request that had no effect; null for any other failure. */
    ApiException withRetryDelay(@Nullable Duration delay) {
        retryDelay = delay;
        return this;
    }

    @Nullable
    Duration retryDelay() {
        return retryDelay;
    }

    /** The HTTP status; 0 = no usable answer. */
    public int code() {
        return code;
    }

    /** Whether the peer lacks the route. An endpoint's own 404 names what is missing, and that of an unknown route does not. */
    public boolean isUnknownRoute() {
        return code == 404 && String.valueOf(getMessage()).matches("(404 page )?not found");
    }

    /**
     * Whether the route belongs to a feature that the peer has not installed. The message names that feature. Its first words are part
     * of the protocol.
     */
    public boolean isAbsentFeature() {
        return code == 404 && String.valueOf(getMessage()).startsWith("this request needs the feature ");
    }

    /** The result of a request, or nothing if it fails with this code. Every other failure is thrown. */
    public static <T> Optional<T> emptyOn(int code, Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (ApiException e) {
            if (e.code != code) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
