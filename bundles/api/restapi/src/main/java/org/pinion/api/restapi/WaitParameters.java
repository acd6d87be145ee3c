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
package org.pinion.api.restapi;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;

/** The parameters that make a request wait until its pin is stored. */
final class WaitParameters {
    /** The response header that proves that the peer knows these parameters. */
    static final String WAITS = "X-Pinion-Waits";

    static final List<Parameter> ALL = List.of(
            Parameter.query(
                    "wait",
                    ApiSchema.BOOLEAN,
                    "Succeeds only when the pin has its minimum of complete copies (Pinion)"),
            Parameter.query(
                    "wait-timeout",
                    ApiSchema.STRING,
                    "With wait, when to give up, such as 90s; 30m by default and 24h at most. The pin stays (Pinion)"));

    private static final int MAX_EPILOGUE_BYTES = 4096;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(30);
    private static final Duration MAX_TIMEOUT = Duration.ofHours(24);

    private WaitParameters() {}

    /** Null unless the request asks to wait. Call it before anything is changed, because it refuses invalid values. */
    static @Nullable Duration timeout(Exchange exchange) {
        if (!PinParameters.bool(exchange.request(), "wait", false)) {
            return null;
        }
        exchange.header(WAITS, "true");
        return timeout(exchange.request().parameter("wait-timeout"));
    }

    /** Reads past the last part of an upload that waits. Behind a proxy, the server sends nothing before it has seen the body's end. */
    static void finishUpload(Exchange exchange) throws IOException {
        if (PinParameters.bool(exchange.request(), "wait", false)
                || PinParameters.bool(exchange.request(), "replace", false)) {
            var unused = exchange.body().readNBytes(MAX_EPILOGUE_BYTES);
        }
    }

    private static Duration timeout(String text) {
        Duration timeout;
        try {
            timeout = text.isEmpty() ? DEFAULT_TIMEOUT : GoDuration.parse(text);
        } catch (IllegalArgumentException e) {
            throw PinParameters.bad("parameter wait-timeout invalid: " + e.getMessage());
        }
        if (timeout.compareTo(Duration.ZERO) <= 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
            throw PinParameters.bad(
                    "parameter wait-timeout invalid: it must be positive and at most 24h, but is " + text);
        }
        return timeout;
    }
}
