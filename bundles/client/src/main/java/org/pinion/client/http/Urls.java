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
package org.pinion.client.http;

import java.net.IDN;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** URLs as people type them: with blanks, letters of any language, single percent signs. */
public final class Urls {
    /** Scheme and server, and what follows. */
    private static final Pattern PARTS =
            Pattern.compile("((?:[a-zA-Z][a-zA-Z0-9+.-]*:)?//)([^/?#]*)(.*)", Pattern.DOTALL);

    /** What may stand in path, query and fragment. */
    private static final String ALLOWED = "-._~:/?#@!$&'()*+,;=%";

    private Urls() {}

    /**
     * Reads an address, whole or relative to another one.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static URI parse(String text) {
        Matcher parts = PARTS.matcher(text.strip());
        if (!parts.matches()) {
            return URI.create(escaped(text.strip()));
        }
        String server = parts.group(2);
        boolean foreign = server.chars().anyMatch(c -> c >= 0x80);
        return URI.create(parts.group(1) + (foreign ? IDN.toASCII(server) : server) + escaped(parts.group(3)));
    }

    private static String escaped(String text) {
        StringBuilder escaped = new StringBuilder();
        for (byte one : text.getBytes(StandardCharsets.UTF_8)) {
            boolean plain = Character.isLetterOrDigit(one) || ALLOWED.indexOf(one) >= 0;
            escaped.append(one > 0 && plain ? String.valueOf((char) one) : String.format("%%%02X", one & 0xff));
        }
        return escaped.toString().replaceAll("%(?![0-9a-fA-F]{2})", "%25");
    }

    /** The last part of the path, decoded if that is text; empty = there is none. */
    public static String fileName(URI url) {
        String decoded = last(url.getPath());
        return decoded.indexOf('\ufffd') < 0 ? decoded : last(url.getRawPath());
    }

    private static String last(String path) {
        return path.replaceFirst("/+$", "").replaceFirst(".*/", "");
    }
}
