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
package org.pinion.common.site;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Percent-encoding for the URLs of a site. Any thread. */
public final class UrlText {
    /** Characters that a browser reads differently in a URL; for example, it takes a backslash for a slash. */
    private static final Pattern UNSAFE = Pattern.compile("[^\\x21-\\x7e]|\\\\");

    private UrlText() {}

    /** Encodes one segment of a path, or a value in a query. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Encodes names as an absolute path; empty if there are none. */
    public static String path(List<String> names) {
        return names.stream().map(name -> "/" + encode(name)).collect(Collectors.joining());
    }

    /** Decodes a path. One that is not well encoded is taken as it is. */
    public static String decode(String path) {
        try {
            return URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notEncoded) {
            return path;
        }
    }

    /** Encodes the characters that a URL should not have, and leaves existing escapes alone. */
    public static String escapeUnsafe(String url) {
        return UNSAFE.matcher(url)
                .replaceAll(found -> HexFormat.of()
                        .withPrefix("%")
                        .withUpperCase()
                        .formatHex(found.group().getBytes(StandardCharsets.UTF_8)));
    }

    /** Equal for two names that differ only in case or Unicode form, as the file systems of macOS and Windows compare them. */
    static String fold(String name) {
        return Normalizer.normalize(name.toLowerCase(Locale.ROOT), Normalizer.Form.NFC);
    }
}
