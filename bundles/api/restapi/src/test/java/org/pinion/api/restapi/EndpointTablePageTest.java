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

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.Endpoint;

/** The table of endpoints in the manual, which {@code ./pinion pages} writes from the declarations. */
class EndpointTablePageTest {
    private static final Path PAGE = Path.of("../../../docs/reference/rest-api.md");
    private static final String BEGIN = "<!-- generated: endpoints -->\n";
    private static final String END = "<!-- end: endpoints -->";

    @Test
    void theTableListsTheDeclaredEndpoints() throws IOException {
        String page = Files.readString(PAGE);
        String expected = page.substring(0, page.indexOf(BEGIN)) + BEGIN + table() + page.substring(page.indexOf(END));
        if (Boolean.getBoolean("pinion.pages.write")) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Files.readString(PAGE))
                .as("%s differs from the endpoints: run ./pinion pages and commit it", PAGE)
                .isEqualTo(expected);
    }

    private static String table() {
        try (PeerEndpoints peer = new PeerEndpoints(new TestServices().context(), new TestExecutors())) {
            return peer.endpoints().stream()
                    .sorted(Comparator.comparing(Endpoint::path).thenComparing(Endpoint::method))
                    .map(EndpointTablePageTest::row)
                    .collect(Collectors.joining("", "| endpoint | description | least role |\n|---|---|---|\n", ""));
        }
    }

    private static String row(Endpoint endpoint) {
        return "| `%s %s` | %s%s | %s |\n"
                .formatted(
                        endpoint.method(),
                        endpoint.path().replace("...}", "}"),
                        endpoint.summary(),
                        endpoint.tag().equals(Tags.PINION) ? " (Pinion)" : "",
                        endpoint.requirement().leastRole().map(Role::text).orElse("none"));
    }
}
