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
package org.pinion.client.catalogue.importing;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A remote list that is filtered by creation time, and may do that wrongly. */
interface PagedList {
    /** The largest limit that the Pinning Service API allows. */
    int MAX_LIMIT = 1000;

    /** Requests the newest entries between two times, which are exclusive and optional. */
    Page fetch(int limit, @Nullable Instant before, @Nullable Instant after) throws IOException;

    /** As {@link #fetch}, for a request that a service need not support: a rejected one gives an empty page. */
    default Page probe(int limit, @Nullable Instant before, @Nullable Instant after) throws IOException {
        try {
            return fetch(limit, before, after);
        } catch (SourceRefusal refusal) {
            if (!List.of(400, 404, 422, 501).contains(refusal.status())) {
                throw refusal;
            }
            return Page.EMPTY;
        }
    }

    /**
     * An entry of a page.
     *
     * @param id identifies it within the list
     * @param created its position in the list
     * @param result what the service sent
     */
    record Entry(String id, Instant created, Object result) {}

    /**
     * A response.
     *
     * @param count how many entries match the request according to the service
     */
    record Page(long count, List<Entry> entries) {
        static final Page EMPTY = new Page(0, List.of());

        int size() {
            return entries.size();
        }

        List<String> ids() {
            return entries.stream().map(Entry::id).toList();
        }

        List<Instant> times() {
            return entries.stream().map(Entry::created).toList();
        }

        Instant newest() {
            return Collections.max(times());
        }

        Instant oldest() {
            return Collections.min(times());
        }

        /** The coarsest of seconds, milliseconds, microseconds and nanoseconds in which all times are whole. */
        Duration resolution() {
            long nanos = 1_000_000_000;
            for (Instant time : times()) {
                while (time.get(ChronoField.NANO_OF_SECOND) % nanos != 0) {
                    nanos /= 1000;
                }
            }
            return Duration.ofNanos(nanos);
        }
    }
}
