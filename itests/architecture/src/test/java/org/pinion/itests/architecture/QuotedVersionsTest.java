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
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The manual, the samples and the Ansible role are used outside the build, so they quote the version of {@code .mvn/maven.config}.
 * {@code -Dpinion.pages.write=true} rewrites them.
 */
class QuotedVersionsTest {
    private static final Pattern QUOTATION = Pattern.compile("(pinion[-_.]|ipfs-cluster-service/v|archetypeVersion="
            + "|org\\.pinion\\.client:|pinion-features/|ipfs_cluster_version: "
            + "|pinion-component</artifactId>\\s{1,20}<version>)\\d+\\.\\d+\\.\\d+");

    /** This page speaks of earlier releases. */
    private static final Path UPGRADES = Path.of("docs/operate/upgrades.md");

    @Test
    void everyFileQuotesTheVersionOfTheBuild() throws IOException {
        String version = Files.readString(Bundles.ROOT.resolve(".mvn/maven.config"))
                .replaceFirst("(?s).*-Drevision=(\\S+).*", "$1");
        List<Path> quoting = new ArrayList<>();
        List<Path> outdated = new ArrayList<>();
        for (Path name : ProjectFiles.ALL) {
            if (name.toString().matches(".*(\\.md|\\.yml|pom\\.xml)") && !name.equals(UPGRADES)) {
                Path file = Bundles.ROOT.resolve(name);
                String text = Files.readString(file);
                String current = QUOTATION.matcher(text).replaceAll("$1" + version);
                if (QUOTATION.matcher(text).find()) {
                    quoting.add(name);
                }
                if (!current.equals(text) && Boolean.getBoolean("pinion.pages.write")) {
                    Files.writeString(file, current);
                } else if (!current.equals(text)) {
                    outdated.add(name);
                }
            }
        }

        assertThat(quoting)
                .contains(
                        Path.of("docs/start/install.md"),
                        Path.of("etc/deploy/ansible/roles/ipfs_cluster/defaults/main.yml"),
                        Path.of("itests/container/samples/greeter/pom.xml"));
        assertThat(outdated)
                .as("files that do not quote the version %s; ./pinion pages rewrites them", version)
                .isEmpty();
    }
}
