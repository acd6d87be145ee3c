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
package org.pinion.api.server.dispatch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.http.internal.HeaderValue.Percent;

/** Normalizes and parses the path and query of a request. */
public final class RequestTargets {
    private RequestTargets() {}

    /** Removes empty segments, {@code .} and {@code ..} from a path, and keeps a trailing slash. */
    public static String clean(String path) {
        boolean isClean = !path.contains("//") && !path.contains("/.") && path.startsWith("/");
        return isClean ? path : IpfsPath.normalize(path);
    }

    /** Decodes the query parameters in order. Malformed pairs are skipped, as in the reference. */
    public static Map<String, List<String>> query(@Nullable String raw) {
        if (raw == null || raw.isEmpty()) {
            return Map.of();
        }
        Map<String, List<String>> query = new LinkedHashMap<>();
        for (String pair : raw.split("&")) {
            if (pair.isEmpty() || pair.indexOf(';') >= 0) {
                continue;
            }
            int equals = pair.indexOf('=');
            String name = Percent.decode(equals < 0 ? pair : pair.substring(0, equals), true);
            String value = equals < 0 ? "" : Percent.decode(pair.substring(equals + 1), true);
            if (name != null && value != null) {
                query.computeIfAbsent(name, any -> new ArrayList<>(1)).add(value);
            }
        }
        return query;
    }
}
