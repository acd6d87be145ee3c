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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the Javadoc of Java 17 accepts and that of later releases refuses, which would fail {@code ./pinion build} there. */
class PublishedJavadocTest {
    @Test
    void everySpecTagHasATitle() throws IOException {
        List<String> tags = new ArrayList<>();
        for (String bundle : Bundles.folders()) {
            Path module = Bundles.ROOT.resolve("bundles").resolve(bundle);
            if (Files.readString(module.resolve("pom.xml")).contains("<pinion.javadoc.skip>false")) {
                tags.addAll(specTags(module.resolve("src/main/java")));
            }
        }

        assertThat(tags).isNotEmpty().allMatch(tag -> tag.matches(".*@spec \\S+ \\S.*"), "has a URL and a title");
    }

    private static List<String> specTags(Path sources) throws IOException {
        List<String> tags = new ArrayList<>();
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.readAllLines(file).stream()
                        .filter(line -> line.contains("@spec"))
                        .forEach(line -> tags.add(file.getFileName() + ": " + line.strip()));
            }
        }
        return tags;
    }
}
