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
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.http.Route;

/** Matches requests to routes. Immutable. */
final class RouteTable {
    private final List<Entry> entries;
    private final Map<String, List<Entry>> byMethod;
    private final Predicate<Route> derivesHead;

    /** {@code derivesHead} tells whether a GET route also serves HEAD. */
    RouteTable(List<Route> routes, Predicate<Route> derivesHead) {
        this.derivesHead = derivesHead;
        List<Entry> all = new ArrayList<>();
        routes.forEach(route ->
                all.add(new Entry(route, segments(route.path()), route.path().contains("...}"))));
        this.entries = List.copyOf(all);
        this.byMethod = all.stream().collect(Collectors.groupingBy(entry -> entry.route.method()));
    }

    private static String[] segments(String path) {
        return (path.isEmpty() ? "" : path.substring(1)).split("/", -1);
    }

    /**
     * Finds the route of a request.
     *
     * @param path the decoded and normalized path
     */
    Match find(String method, String path) {
        String[] segments = segments(path);
        for (Entry entry : byMethod.getOrDefault(method, List.of())) {
            Map<String, String> variables = entry.match(segments);
            if (variables != null) {
                return new Match(entry.route, variables, false);
            }
        }
        if (method.equals("HEAD")) {
            Match get = find("GET", path);
            if (get.route() != null && derivesHead.test(get.route())) {
                return get;
            }
        }
        // The reference discards a method mismatch when a later route has that method on another path. That decides
        // between 404 and 405.
        boolean wrongMethod = false;
        for (Entry entry : entries) {
            wrongMethod = !entry.route.method().equals(method) && (wrongMethod || entry.match(segments) != null);
        }
        return new Match(null, Map.of(), wrongMethod);
    }

    /** The methods that have a route for a path, as the value of an {@code Allow} header. */
    String allowed(String path) {
        String[] segments = segments(path);
        Stream<String> declared =
                entries.stream().filter(entry -> entry.match(segments) != null).map(entry -> entry.route.method());
        return Stream.concat(declared, find("HEAD", path).route() == null ? Stream.empty() : Stream.of("HEAD"))
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /**
     * Returns the most leading path segments that any route shares. An unmatched request goes to the API with the most.
     */
    int nearness(String path) {
        String[] segments = segments(path);
        int nearest = 0;
        for (Entry entry : entries) {
            int same = 0;
            while (same < Math.min(segments.length, entry.pattern.length)
                    && !segments[same].isEmpty()
                    && segments[same].equals(entry.pattern[same])) {
                same++;
            }
            nearest = Math.max(nearest, same);
        }
        return nearest;
    }

    /**
     * Describes a route of this router and one of another that could match the same request; empty if there are none.
     */
    Optional<String> clash(RouteTable other) {
        for (Entry mine : entries) {
            for (Entry theirs : other.entries) {
                if (mine.route.method().equals(theirs.route.method()) && overlap(mine.pattern, theirs.pattern)) {
                    String method = mine.route.method() + " ";
                    String both =
                            mine.route.path().equals(theirs.route.path()) ? "" : " and " + method + theirs.route.path();
                    return Optional.of(method + mine.route.path() + both);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean overlap(String[] one, String[] other) {
        for (int i = 0; i < Math.min(one.length, other.length); i++) {
            if (one[i].endsWith("...}") || other[i].endsWith("...}")) {
                return true;
            }
            if (!one[i].equals(other[i]) && !one[i].startsWith("{") && !other[i].startsWith("{")) {
                return false;
            }
        }
        return one.length == other.length;
    }

    /**
     * The result of a lookup.
     *
     * @param route the matched route; null if there is none
     * @param variables the decoded path variables
     * @param wrongMethod whether the path matches only routes with other methods
     */
    record Match(@Nullable Route route, Map<String, String> variables, boolean wrongMethod) {}

    private record Entry(Route route, String[] pattern, boolean takesRest) {
        @Nullable
        Map<String, String> match(String[] segments) {
            if (segments.length < pattern.length || (!takesRest && segments.length > pattern.length)) {
                return null;
            }
            Map<String, String> variables = Map.of();
            for (int i = 0; i < pattern.length; i++) {
                String part = pattern[i];

                if (!part.startsWith("{")) {
                    if (!part.equals(segments[i])) {
                        return null;
                    }
                } else {
                    variables = variables.isEmpty() ? new LinkedHashMap<>() : variables;
                    if (part.endsWith("...}")) {
                        String rest = String.join("/", List.of(segments).subList(i, segments.length));
                        variables.put(part.substring(1, part.length() - 4), rest);
                        return rest.isEmpty() ? null : variables;
                    }
                    if (segments[i].isEmpty()) {
                        return null;
                    }
                    variables.put(part.substring(1, part.length() - 1), segments[i]);
                }
            }
            return variables;
        }
    }
}
