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

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.http.Route;

/** The path of a {@link Route}, split into segments. It matches as the HTTP server does. */
record PathPattern(List<String> segments) {
    private static final String REST = "...}";

    static PathPattern of(String path) {
        return new PathPattern(split(path));
    }

    private static List<String> split(String path) {
        return List.of((path.isEmpty() ? "" : path.substring(1)).split("/", -1));
    }

    /** The values of the variables; null if the decoded path does not match. */
    @Nullable
    Map<String, String> match(String path) {
        List<String> given = split(path);
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < Math.min(segments.size(), given.size()); i++) {
            String segment = segments.get(i);
            if (segment.endsWith(REST)) {
                String rest = String.join("/", given.subList(i, given.size()));
                variables.put(segment.substring(1, segment.length() - REST.length()), rest);
                return rest.isEmpty() ? null : variables;
            }
            if (segment.startsWith("{") && !given.get(i).isEmpty()) {
                variables.put(segment.substring(1, segment.length() - 1), given.get(i));
            } else if (!segment.equals(given.get(i))) {
                return null;
            }
        }
        return segments.size() == given.size() ? variables : null;
    }

    /** Whether some path matches both patterns. */
    boolean overlaps(PathPattern other) {
        for (int i = 0; i < Math.min(segments.size(), other.segments.size()); i++) {
            String mine = segments.get(i);
            String theirs = other.segments.get(i);
            if (mine.endsWith(REST) || theirs.endsWith(REST)) {
                return true;
            }
            if (!mine.equals(theirs) && !mine.startsWith("{") && !theirs.startsWith("{")) {
                return false;
            }
        }
        return segments.size() == other.segments.size();
    }
}
