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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Links into the console, from its own scripts, from messages and from the manual, name views that a bundle declares. */
class ConsoleLinksTest {
    private static final Pattern LINK = Pattern.compile("(?:['`]|href=\"|/ui/?)#/([a-z][a-z/-]*)");

    @Test
    void everyLinkLeadsToADeclaredViewOrTab() throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<JsonNode> views = new ArrayList<>();
        List<String> links = new ArrayList<>();
        for (Path file : ProjectFiles.ALL) {
            if (file.toString().matches("bundles/.*/src/main/.*/views\\.json")) {
                json.readTree(Bundles.ROOT.resolve(file).toFile()).forEach(views::add);
            } else if (file.toString().matches("bundles/.*/src/main/.*\\.(java|js|html)|docs/(?!extend/).*\\.md")) {
                LINK.matcher(Files.readString(Bundles.ROOT.resolve(file)))
                        .results()
                        .forEach(link -> links.add(link.group(1)));
            }
        }
        assertThat(links)
                .isNotEmpty()
                .filteredOn(link -> views.stream().noneMatch(view -> opens(link, view)))
                .isEmpty();
    }

    /** A view with a module interprets the rest of the path itself. One without has only its declared tabs. */
    private static boolean opens(String link, JsonNode view) {
        String path = view.get("path").asText();
        return link.equals(path) || (view.has("module") && link.startsWith(path + "/"));
    }
}
