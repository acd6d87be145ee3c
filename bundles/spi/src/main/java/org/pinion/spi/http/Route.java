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
package org.pinion.spi.http;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.spi.PluginApi;

/**
 * One route.
 *
 * @param name name for logs and documentation, for example {@code ID}
 * @param method HTTP method in upper case
 * @param path segments with variables in braces: {@code /pins/{hash}}; a last variable {@code {path...}} takes the rest
 * @param access who may call it
 * @param handler what answers
 */
@PluginApi
public record Route(String name, String method, String path, Access access, Handler handler) {
    private static final Set<String> PROBES = Set.of("/health", "/health/ready");

    /** A route for {@link Access#USERS}; the probes {@code GET /health} and {@code GET /health/ready} are for anyone. */
    public Route(String name, String method, String path, Handler handler) {
        this(name, method, path, method.equals("GET") && PROBES.contains(path) ? Access.ANYONE : Access.USERS, handler);
    }

    /** Who may call a route. */
    public enum Access {
        /** Whoever reaches the address, without a password. */
        ANYONE,
        /** The users in the API's {@link HttpSettings#credentials}; everybody if it has none. */
        USERS
    }

    /** Answers a request. */
    @ConsumerType
    @FunctionalInterface
    public interface Handler {
        /**
         * Runs on one of the server's worker threads and may block on body, disk and {@code Exchange.write}. The
         * exchange ends when the returned stage completes; a failure before the first byte becomes
         * {@link HttpApi#fail}, one after it a broken stream with the {@code X-Stream-Error} trailer. The server also reports
         * that trailer in a {@code StreamEnd} record, or aborts the connection, for clients that trailers do not reach.
         */
        CompletionStage<Void> handle(Exchange exchange) throws Exception;
    }
}
