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
package org.pinion.observations.tracing;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.config.SectionValues;

/**
 * Where traces go.
 *
 * @param url takes OTLP by HTTP
 * @param headers sent along; they may hold a password
 */
record Collector(String url, Map<String, String> headers) {
    private static final String PATH = "/v1/traces";
    private static final String HEADERS = "OTEL_EXPORTER_OTLP_HEADERS";
    private static final String TRACES_HEADERS = "OTEL_EXPORTER_OTLP_TRACES_HEADERS";

    /** Keeps the headers' values out of logs. */
    @Override
    public String toString() {
        return url;
    }

    /**
     * What service.json says, else OpenTelemetry's own variables.
     *
     * @return null = nothing does
     * @throws IllegalArgumentException if it is no address; the message names who says it
     */
    static @Nullable Collector of(SectionValues section, Map<String, String> environment) {
        String own = section.text("otlp_endpoint");
        String exact = environment.getOrDefault("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "");
        String base = environment.getOrDefault("OTEL_EXPORTER_OTLP_ENDPOINT", "");
        String url;
        if (!own.isEmpty()) {
            url = checked("observations.tracing.otlp_endpoint", own, true);
        } else if (!exact.isEmpty()) {
            url = checked("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", exact, false);
        } else if (!base.isEmpty()) {
            url = checked("OTEL_EXPORTER_OTLP_ENDPOINT", base.replaceAll("/+$", "") + PATH, false);
        } else {
            return null;
        }
        String variable = environment.getOrDefault(TRACES_HEADERS, "").isEmpty() ? HEADERS : TRACES_HEADERS;
        return new Collector(url, headers(variable, environment.getOrDefault(variable, "")));
    }

    private static String checked(String name, String text, boolean completes) {
        URI url;
        try {
            url = URI.create(text.strip());
        } catch (IllegalArgumentException e) {
            throw bad(name, text);
        }
        boolean http = "http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme());
        if (!http || url.getHost() == null) {
            throw bad(name, text);
        }
        boolean bare = url.getRawPath().isEmpty() || url.getRawPath().equals("/");
        return completes && bare ? url.resolve(PATH).toString() : url.toString();
    }

    private static IllegalArgumentException bad(String name, String text) {
        return new IllegalArgumentException(
                name + " is no HTTP address: \"" + text + "\"; write for example http://127.0.0.1:4318");
    }

    /** {@code name=value} pairs between commas; values are percent-encoded, as in W3C Baggage. */
    private static Map<String, String> headers(String variable, String text) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (String pair : text.split(",")) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                String name = pair.substring(0, equals).strip();
                headers.put(
                        name, decode(variable, name, pair.substring(equals + 1).strip()));
            }
        }
        return headers;
    }

    /** Errors leave out the value, which may be a credential. */
    private static String decode(String variable, String name, String value) {
        // A plus sign, common in base64, is no space here. A percent sign that begins no escape stands for itself.
        String escaped = value.replace("+", "%2B").replaceAll("%(?!\\p{XDigit}{2})", "%25");
        String decoded = URLDecoder.decode(escaped, StandardCharsets.UTF_8);
        if (decoded.chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
            throw new IllegalArgumentException(variable + ": the value of header " + name
                    + " decodes to a control character; write a percent sign as %25");
        }
        return decoded;
    }
}
