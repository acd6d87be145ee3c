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
package org.pinion.api.server.exchange;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/**
 * Rewrites the head of a response that needed a credential, so that no shared cache stores it. Pure.
 *
 * @spec https://www.rfc-editor.org/rfc/rfc9111#section-3.5 and https://www.rfc-editor.org/rfc/rfc9213
 */
final class PrivateCaching {
    /** Proxies and CDNs obey these in place of {@code Cache-Control}, as they do the fields whose names end in it. */
    private static final Set<String> PROXY_FIELDS = Set.of("surrogate-control", "edge-control", "x-accel-expires");

    /** A {@code private} is replaced too, because with a list of fields it lets shared caches store the rest. */
    private static final Set<String> DROPPED_DIRECTIVES = Set.of("public", "private", "s-maxage", "proxy-revalidate");

    private PrivateCaching() {}

    /** Leaves what the fields allow the client's own cache as it is. */
    static void apply(String method, HttpFields.Mutable fields) {
        for (String name : List.copyOf(fields.getFieldNamesCollection())) {
            String lower = name.toLowerCase(Locale.ROOT);
            if (lower.endsWith("-cache-control") || PROXY_FIELDS.contains(lower)) {
                fields.remove(name);
            }
        }
        // Caches store the responses to other methods only if they are told to.
        if (!method.equals("GET") && !method.equals("HEAD") && !fields.contains(HttpHeader.CACHE_CONTROL)) {
            return;
        }
        Set<String> directives = new LinkedHashSet<>(List.of("private"));
        for (String directive : fields.getCSV(HttpHeader.CACHE_CONTROL, true)) {
            String lower = directive.toLowerCase(Locale.ROOT);
            if (!DROPPED_DIRECTIVES.contains(lower.split("=", 2)[0].strip())) {
                directives.add(lower);
            }
        }
        fields.put(
                HttpHeader.CACHE_CONTROL, directives.contains("no-store") ? "no-store" : String.join(", ", directives));
    }
}
