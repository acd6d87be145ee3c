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

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.http.Exchange;

/**
 * Evaluates the conditional headers of a request against one representation.
 *
 * @param request has the headers
 * @param etag the representation's entity tag, with its quotes
 * @param modified its modification time in whole seconds; null if it has none
 * @spec RFC 9110 section 13
 */
record Preconditions(
        Exchange.Request request, String etag, @Nullable Instant modified) {
    static final DateTimeFormatter HTTP_DATE = DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    /** Whether {@code If-Match} or {@code If-Unmodified-Since} demands other content. */
    boolean failed() {
        Optional<String> tags = request.header("if-match");
        if (tags.isPresent()) {
            return split(tags.get()).noneMatch(tag -> tag.equals("*") || matchesStrongly(tag));
        }
        return sinceDate("if-unmodified-since").orElse(0) > 0;
    }

    /** Whether the client's cached copy is current. */
    boolean notModified() {
        Optional<String> tags = request.header("if-none-match");
        if (tags.isPresent()) {
            return split(tags.get())
                    .anyMatch(tag -> tag.equals("*") || opaque(tag).equals(opaque(etag)));
        }
        return sinceDate("if-modified-since").orElse(1) <= 0;
    }

    /** The {@code Range} header; empty if {@code If-Range} shows that the client has a part of other content. */
    String range() {
        boolean current = request.header("if-range")
                .map(validator -> matchesStrongly(validator.strip())
                        || sinceDate("if-range").orElse(1) == 0)
                .orElse(true);
        return current ? request.header("range").orElse("") : "";
    }

    /** Compares the modification time with the date in a header; empty if either is missing or malformed. */
    private Optional<Integer> sinceDate(String header) {
        Instant time = modified;
        if (time == null) {
            return Optional.empty();
        }
        try {
            return request.header(header)
                    .map(date -> time.compareTo(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from)));
        } catch (DateTimeException malformed) {
            return Optional.empty();
        }
    }

    private boolean matchesStrongly(String tag) {
        return tag.equals(etag) && !etag.startsWith("W/");
    }

    private static String opaque(String tag) {
        return tag.startsWith("W/") ? tag.substring(2) : tag;
    }

    private static Stream<String> split(String tags) {
        return Stream.of(tags.split(",", -1)).map(String::strip);
    }
}
