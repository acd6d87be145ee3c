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
package org.pinion.common.features;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeatureEndpointsTest {
    private static final Path BUNDLES = Path.of(System.getProperty("pinion.root"), "bundles");
    private static final Set<String> CORE = Set.of("pinion-api-restapi", "pinion-cluster", "pinion-state");
    private static final Pattern DECLARATION =
            Pattern.compile("(?:Endpoint\\.\\w+\\(\\s*\"\\w+\",|EndpointCommand\\.of\\()\\s*\"([^\"]+)\"[,)]");

    @Test
    void everyDeclaredPathAndCommandLeadsToItsFeature() throws IOException {
        Set<String> seen = new TreeSet<>();
        Set<String> wrong = new TreeSet<>();
        for (String feature : FeatureCatalog.all()) {
            Optional<String> expected = Optional.of(feature).filter(name -> !CORE.contains(name));
            Path sources = BUNDLES.resolve(feature.replace("pinion-", "").replace('-', '/') + "/src/main/java");
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Matcher declaration = DECLARATION.matcher(Files.readString(file));
                    while (declaration.find()) {
                        String name = declaration.group(1);
                        seen.add(name);
                        if (!expected.equals(
                                name.startsWith("/")
                                        ? FeatureEndpoints.ofPath(name)
                                        : FeatureEndpoints.ofCommand(name))) {
                            wrong.add(feature + ": " + name);
                        }
                    }
                }
            }
        }

        assertThat(seen).contains("/trash", "trash ls", "/guards");
        assertThat(wrong).as("correct endpoints.properties").isEmpty();
    }

    @Test
    void onlyWholeWordsMatch() {
        assertThat(FeatureEndpoints.ofPath("/trashcan")).isEmpty();
        assertThat(FeatureEndpoints.ofCommand("trashcan")).isEmpty();
        assertThat(FeatureEndpoints.ofCommand("peers")).isEmpty();
    }
}
