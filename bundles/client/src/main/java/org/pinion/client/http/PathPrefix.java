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

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.pinion.ipld.multiformats.Multiaddr;

/** The path under which a reverse proxy serves the API, from the {@code /http-path} of an address. */
public final class PathPrefix {
    private PathPrefix() {}

    /** The prefix as it goes into a request line, such as {@code /my/cluster}; empty if the address has none. */
    public static String of(Multiaddr address) {
        String path = URLDecoder.decode(address.value("http-path").orElse(""), StandardCharsets.UTF_8);
        StringBuilder prefix = new StringBuilder();
        for (String segment : path.split("/", -1)) {
            if (!segment.isEmpty()) {
                prefix.append('/')
                        .append(URLEncoder.encode(segment, StandardCharsets.UTF_8)
                                .replace("+", "%20"));
            }
        }
        return prefix.toString();
    }

    /** Whether a request target stays below a prefix, however a server resolves its dot segments. */
    public static boolean contains(String prefix, String target) {
        String path = target.split("\\?", 2)[0] + "/";
        return prefix.isEmpty()
                || (path.startsWith(prefix + "/") && !path.matches("(?i).*(/|%2f)(\\.|%2e){2}(/|%2f|;).*"));
    }
}
