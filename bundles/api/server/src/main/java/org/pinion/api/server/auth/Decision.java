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
package org.pinion.api.server.auth;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;

/**
 * Who a request's caller is, and whether the request is served.
 *
 * @param caller anonymous unless authentication succeeded or the API requires none
 * @param source what has identified the caller
 * @param refusal null if the request is served
 */
public record Decision(
        Caller caller, Source source, @Nullable Refusal refusal) {
    /** What has identified a caller. */
    public enum Source {
        /** Nothing has, although the API requires authentication. */
        NOTHING,
        /** The API requires no authentication. */
        OPEN_API,
        /** A password in {@code basic_auth_credentials}, or a token that is signed with it. */
        PASSWORD,
        /** The internal token of this process. */
        INTERNAL,
        /** The token in the peer's folder, or an authenticator whose credentials only expire. */
        EXPIRING,
        /** An authenticator whose credentials can be revoked. */
        REVOCABLE
    }

    /**
     * An error response.
     *
     * @param headers {@code WWW-Authenticate} or {@code Retry-After}
     * @param cause what the API's own authenticator has thrown; null for every other refusal
     */
    public record Refusal(
            int status,
            String message,
            Map<String, List<String>> headers,
            @Nullable ClusterException cause) {
        /** A refusal by the server. */
        public Refusal(int status, String message, Map<String, List<String>> headers) {
            this(status, message, headers, null);
        }
    }

    static Decision accepted(Caller caller, Source source) {
        return new Decision(caller, source, null);
    }

    static Decision refused(int status, String message, Map<String, List<String>> headers) {
        return new Decision(Caller.ANONYMOUS, Source.NOTHING, new Refusal(status, message, headers));
    }
}
