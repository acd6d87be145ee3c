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
package org.pinion.itests.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pinion.itests.testkit.ComponentBundle;

/** Reads what every API of a running peer declares about its routes, through a bundle in that peer. */
final class RouteDeclarations {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** An API whose one route, or whose fallback, serves Kubo's commands declares each of them by the request's path. OPTIONS is open to all, and CONNECT has no path. */
    private static final String SOURCE = """
            package probe;
            import java.util.*;
            import org.pinion.spi.endpoint.*;
            import org.pinion.spi.http.*;
            import org.pinion.spi.http.internal.*;
            public final class Probe implements EndpointProvider {
                private volatile List<HttpApi> apis;
                private volatile List<HttpListening> listening;
                public List<Endpoint> endpoints() {
                    return List.of(Endpoint.post("Probe", "/probe", "Lists routes").response(Payload.json(ApiSchema.OBJECT))
                            .json(call -> describe((List<?>) call.body().get("commands"))));
                }
                private List<Object> describe(List<?> commands) {
                    List<Object> all = new ArrayList<>();
                    for (HttpApi api : apis) {
                        for (Route route : api.routes()) {
                            if (route.path().equals("/{command...}") && route.method().equals("POST")) {
                                commands.forEach(name -> all.add(row(api, route, "POST", "/api/v0/" + name)));
                            } else if (!Set.of("OPTIONS", "CONNECT").contains(route.method())) {
                                all.add(row(api, route, route.method(), route.path()));
                            }
                        }
                        if (api.otherwise().isPresent()) {
                            commands.forEach(name -> all.add(row(api, null, "POST", "/api/v0/" + name)));
                            commands.forEach(name -> all.add(row(api, null, "GET", "/api/v0/" + name)));
                            all.add(row(api, null, "OPTIONS", "/debug/vars"));
                        }
                    }
                    return all;
                }
                private Object row(HttpApi api, Route route, String method, String path) {
                    var request = new Exchange.Request(method, path, Map.of(), Map.of(), Map.of(), path, "");
                    String port = listening.stream().filter(one -> one.api().equals(api.name()))
                            .flatMap(one -> one.addresses().stream()).flatMap(one -> one.value("tcp").stream())
                            .findFirst().orElseThrow();
                    return Map.of("api", api.name(), "port", port, "method", method, "path", path,
                            "role", api.requirement(route, request).leastRole().map(role -> role.text()).orElse("none"));
                }
            }
            """;

    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="probe" immediate="true">
              <implementation class="probe.Probe"/>
              <service><provide interface="org.pinion.spi.endpoint.EndpointProvider"/></service>
              <reference name="apis" field="apis" interface="org.pinion.spi.http.HttpApi" cardinality="0..n" policy="dynamic"/>
              <reference name="listening" field="listening" interface="org.pinion.spi.http.internal.HttpListening" cardinality="0..n"
                  policy="dynamic"/>
            </scr:component>
            """;

    private RouteDeclarations() {}

    /**
     * One route, or one command of Kubo's RPC API.
     *
     * @param role the least role, or {@code none} if it needs no credentials
     */
    record Declared(String api, int port, String method, String path, String role) {
        @Override
        public String toString() {
            return api + " " + method + " " + path;
        }
    }

    /** Writes the bundle, which then answers {@code POST /probe} with {@code {"commands": [...]}}. */
    static void deploy(Path work, Path jar) throws IOException {
        String imports =
                "org.pinion.spi.endpoint,org.pinion.spi.http,org.pinion.spi.http.internal,org.pinion.spi.access,org.pinion.ipld.multiformats";
        new ComponentBundle("probe", "Probe", SOURCE, imports, COMPONENT).write(work, jar);
    }

    /** The probe's request for the commands in a response of {@code /api/v0/commands}, and for one that does not exist. */
    static String request(String commandTree) throws IOException {
        List<String> names = new ArrayList<>(List.of("any/other"));
        JSON.readTree(commandTree).path("Subcommands").forEach(command -> collect("", command, names));
        return JSON.writeValueAsString(Map.of("commands", names));
    }

    private static void collect(String prefix, JsonNode command, List<String> names) {
        String name = prefix + command.path("Name").asText();
        names.add(name);
        command.path("Subcommands").forEach(below -> collect(name + "/", below, names));
    }

    /** Parses the probe's response. */
    static List<Declared> parse(String response) throws IOException {
        return Arrays.stream(JSON.readValue(response, Declared[].class))
                .filter(route -> !route.path.equals("/probe"))
                .sorted(Comparator.comparing(Declared::api)
                        .thenComparing(Declared::path)
                        .thenComparing(Declared::method))
                .toList();
    }
}
