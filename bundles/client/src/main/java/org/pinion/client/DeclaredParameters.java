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
package org.pinion.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Looks parameters up in the peer's OpenAPI document, because a peer ignores those that it does not know. Any thread. */
final class DeclaredParameters {
    private static final int NOT_IMPLEMENTED = 501;

    private final HttpTransport http;
    private final Map<String, List<String>> byOperation = new ConcurrentHashMap<>();

    DeclaredParameters(HttpTransport http) {
        this.http = http;
    }

    /** A parameter that is missing is looked up again each time, because the peer may have been upgraded. */
    boolean contains(String method, String route, String parameter) {
        String operation = method + " " + route;
        if (byOperation.getOrDefault(operation, List.of()).contains(parameter)) {
            return true;
        }
        List<String> declared = read(method, route);
        byOperation.put(operation, declared);
        return declared.contains(parameter);
    }

    void require(String method, String route, String parameter) {
        if (!contains(method, route, parameter)) {
            throw new ApiException(
                    NOT_IMPLEMENTED,
                    "this peer does not know the parameter " + parameter + " of " + method + " " + route
                            + ", so the request was not sent; use a peer with that feature and the current release of Pinion");
        }
    }

    private List<String> read(String method, String route) {
        List<String> keys = List.of("paths", route, method.toLowerCase(Locale.ROOT), "parameters");
        try {
            return http.one("GET", "/openapi.json", in -> namesAt(in, keys));
        } catch (ApiException e) {
            if (e.code() != 404) {
                throw e;
            }
            return List.of();
        }
    }

    private static List<String> namesAt(JsonIn in, List<String> keys) throws IOException {
        if (keys.isEmpty()) {
            return in.list(() -> ApiRecords.field(in, "name"));
        }
        List<String> names = new ArrayList<>();
        in.exactObject(key -> {
            if (key.equals(keys.get(0))) {
                names.addAll(namesAt(in, keys.subList(1, keys.size())));
            }
        });
        return names;
    }
}
