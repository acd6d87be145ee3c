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
package org.pinion.api.gateway;

import java.util.List;
import java.util.regex.Pattern;
import org.eclipse.jetty.compression.gzip.GzipCompression;
import org.eclipse.jetty.http.QuotedQualityCSV;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.ResponseBody;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.http.Exchange;

/** Decides which files of published sites are compressed, and compresses them. Thread-safe. */
final class SiteCompression {
    private static final long MIN_BYTES = 1024;

    /** Larger files are downloads, which need a length to show progress and to resume. */
    private static final long MAX_BYTES = 32 << 20;

    private static final Pattern TYPES =
            Pattern.compile("(text/[^;]*|[^;]*[/+](json|xml|javascript|wasm|ttf|otf))(;.*)?");
    private static final GzipCompression GZIP = new GzipCompression();

    private SiteCompression() {}

    /** Whether the response depends on {@code Accept-Encoding}. */
    static boolean suits(@Nullable String mediaType, long bytes) {
        return mediaType != null
                && bytes >= MIN_BYTES
                && bytes <= MAX_BYTES
                && TYPES.matcher(mediaType).matches();
    }

    /** A range, a strong validator and the length in a response to HEAD refer to the stored bytes. */
    static boolean isAccepted(Exchange.Request request) {
        QuotedQualityCSV codings = new QuotedQualityCSV();
        try {
            request.headers().getOrDefault("accept-encoding", List.of()).forEach(codings::addValue);
        } catch (IllegalArgumentException malformed) {
            return false;
        }
        return request.method().equals("GET")
                && request.header("range").isEmpty()
                && request.header("if-match").isEmpty()
                && codings.getValues().stream().anyMatch("gzip"::equalsIgnoreCase);
    }

    /** The content in gzip. It is a part of a page, whatever its size. */
    static ResponseBody compress(ResponseBody content) {
        return new ResponseBody(MemoryUse.PAGE, content.reservedBytes(), false, content.writer())
                .compressed(GZIP::newEncoderOutputStream);
    }
}
