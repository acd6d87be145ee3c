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
package org.pinion.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.GeneratedSection;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.Endpoint;

/** The table of REST routes in the manual, which {@code ./pinion pages} writes. {@code RoleMatrixTest} tries its roles on a peer. */
@Tag("slow")
class RoutesPageTest {
    private static final String NEEDS_THE_NAME = "manage; {declared} with access to the name";
    private static final String CHANGES_A_NAME = "manage; {declared} with a token for the name; own with self-service";

    /** The routes whose handlers refuse callers whom the declaration admits. Each text begins with the role that always suffices. */
    private static final Map<String, String> NARROWED = Map.ofEntries(
            Map.entry("POST /token", "password"),
            Map.entry("GET /names/{name}", NEEDS_THE_NAME),
            Map.entry("GET /names/{name}/versions", NEEDS_THE_NAME),
            Map.entry("DELETE /names/{name}", NEEDS_THE_NAME),
            Map.entry("POST /names/{name}/content", CHANGES_A_NAME),
            Map.entry("POST /names/{name}/rollback", CHANGES_A_NAME),
            Map.entry("POST /names/{name}/versions", CHANGES_A_NAME),
            Map.entry("POST /buckets/{name}", "{declared}; manage for the copies, and admin to allow public reading"),
            Map.entry("POST /tokens", "admin; {declared} with self-service"),
            Map.entry("POST /trash/restore", "manage; {declared} for own objects, or with self-service"),
            Map.entry("DELETE /trash", "admin; {declared} for the own trash of a user with a quota"));

    @Test
    void theTableHasEveryDeclaredEndpoint() throws IOException {
        List<Endpoint> endpoints = ShippedEndpoints.all().stream()
                .sorted(Comparator.comparing(Endpoint::path).thenComparing(Endpoint::method))
                .toList();
        assertThat(endpoints).extracting(RoutesPageTest::route).containsAll(NARROWED.keySet());
        new GeneratedSection("reference/rest-api.md", "routes")
                .table(
                        List.of("route", "least role", "description"),
                        endpoints.stream().map(RoutesPageTest::row).toList())
                .verify();
    }

    private static List<String> row(Endpoint endpoint) {
        String declared = endpoint.requirement().leastRole().map(Role::text).orElse("none");
        return List.of(
                "`" + route(endpoint) + "`",
                NARROWED.getOrDefault(route(endpoint), declared).replace("{declared}", declared),
                endpoint.summary()
                        + (endpoint.tag().equals("ipfs-cluster") ? " †" : "")
                        + endpoint.command()
                                .map(command -> " (`" + command.words() + "`)")
                                .orElse(""));
    }

    private static String route(Endpoint endpoint) {
        return endpoint.method() + " " + endpoint.path().replace("...}", "}");
    }
}
