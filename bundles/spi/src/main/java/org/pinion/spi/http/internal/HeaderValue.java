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
package org.pinion.spi.http.internal;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A header of the form {@code value; name="text"; name=token}.
 *
 * @param value what stands before the first semicolon
 * @param parameters parameters by lower-case name
 * @spec RFC 2045 section 5.1, RFC 8187 for {@code filename*}
 */
public record HeaderValue(String value, Map<String, String> parameters) {
    private static final String UTF8 = "utf-8''";

    /** Any other backslash stands for itself, because Windows clients send paths unescaped. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\"\\\\])");

    private static final Pattern PARAMETER =
            Pattern.compile(";([^=;]*+)=(?:\"((?:[^\"\\\\]++|\\\\[\"\\\\]?+)*+)|([^;]*+))");

    /** Splits a header; what cannot be understood is left out. */
    public static HeaderValue parse(String text) {
        Map<String, String> parameters = new HashMap<>();
        for (Matcher found = PARAMETER.matcher(text); found.find(); ) {
            String quoted = found.group(2);
            put(
                    parameters,
                    found.group(1).strip().toLowerCase(Locale.ROOT),
                    quoted == null
                            ? found.group(3).strip()
                            : ESCAPE.matcher(quoted).replaceAll("$1"));
        }
        return new HeaderValue(text.split(";", 2)[0].strip(), parameters);
    }

    private static void put(Map<String, String> parameters, String name, String value) {
        if (name.endsWith("*") && value.regionMatches(true, 0, UTF8, 0, UTF8.length())) {
            String decoded = Percent.decode(value.substring(UTF8.length()), false);
            parameters.put(name.substring(0, name.length() - 1), decoded == null ? "" : decoded);
        } else {
            parameters.putIfAbsent(name, value);
        }
    }

    /** Percent encoding of form data. */
    public static final class Percent {
        private Percent() {}

        /**
         * Decodes {@code %xx}; the result is UTF-8.
         *
         * @param plusIsBlank whether {@code +} stands for a blank, as in queries
         * @return null if a {@code %} is not followed by two hex digits
         */
        public static @Nullable String decode(String text, boolean plusIsBlank) {
            try {
                return URLDecoder.decode(plusIsBlank ? text : text.replace("+", "%2B"), StandardCharsets.UTF_8);
            } catch (IllegalArgumentException malformed) {
                return null;
            }
        }
    }
}
