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
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A parallel build orders modules by their declared dependencies alone. */
class BuildOrderTest {
    @Test
    void theFeaturesDependOnEveryBundleThatTheyName() throws IOException {
        String features = Files.readString(Bundles.ROOT.resolve("features/src/main/feature/features.xml"));
        List<String> artifacts = Pattern.compile("mvn:org\\.pinion/(org\\.pinion\\.[^/]+)/")
                .matcher(features)
                .results()
                .map(match -> "<artifactId>" + match.group(1) + "</artifactId>")
                .toList();
        String pom = Files.readString(Bundles.ROOT.resolve("features/pom.xml"));

        assertThat(artifacts).isNotEmpty();
        assertThat(artifacts)
                .filteredOn(artifact -> !pom.contains(artifact))
                .as("dependencies that features/pom.xml lacks")
                .isEmpty();
    }
}
