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
package org.pinion.toolkit.query;

import java.time.Duration;

/**
 * A request that peers send to each other. Both records are {@linkplain org.pinion.json.document.Documents documents} of at
 * most 1 MiB.
 *
 * @param name lower-case words joined with dots, such as {@code scrub.status}
 * @param request the type of the request
 * @param response the type of the response, or of each document of a streamed one
 * @param timeout how long a peer may be silent, including the dial
 * @param <Q> the request
 * @param <R> the response
 */
public record Query<Q extends Record, R extends Record>(
        String name, Class<Q> request, Class<R> response, Duration timeout) {
    /** The request or response without fields. */
    public static final Empty EMPTY = new Empty();

    /** The type of {@link #EMPTY}. */
    public record Empty() {}

    /** This query with another timeout. */
    public Query<Q, R> within(Duration other) {
        return new Query<>(name, request, response, other);
    }
}
