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
package org.pinion.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.packages.MavenRepository.Coordinates;

/** The distribution, from which every archive and package is made, has the licences and notices of all that it contains. */
class NoticesTest {
    private static final Path LICENSES = BuiltDistribution.FOLDER.resolve("licenses");
    private static final String VERSION = System.getProperty("pinion.version");

    @Test
    void aThirdPartyJarBringsItsLicenceOrIsNamedInTheNotice() throws IOException {
        List<String> named =
                notice().lines().filter(line -> line.matches("[a-z0-9.]+")).toList();

        assertThat(BuiltDistribution.thirdPartyJars())
                .filteredOn(jar -> !Files.isDirectory(licensesOf(jar)))
                .isNotEmpty()
                .allSatisfy(jar -> {
                    String group = Coordinates.of(BuiltDistribution.SYSTEM.relativize(jar))
                            .group();
                    assertThat(named)
                            .as("the Maven groups in NOTICE; add %s with its copyright and licence", group)
                            .anyMatch(line -> (group + ".").startsWith(line + "."));
                });
    }

    @Test
    void aBundleThatEmbedsALibraryCarriesTheNoticeAndIsNamedInIt() throws IOException {
        List<String> embedding = new ArrayList<>();
        for (Path jar : BuiltDistribution.ownJars()) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                List<String> entries = zip.stream().map(ZipEntry::getName).toList();
                if (entries.stream().anyMatch(name -> name.matches("(?!org/pinion/).*\\.(class|jar|so)"))) {
                    embedding.add(Coordinates.of(BuiltDistribution.SYSTEM.relativize(jar))
                            .artifact());
                    assertThat(entries.containsAll(List.of("META-INF/LICENSE", "META-INF/NOTICE")))
                            .as("%s has LICENSE and NOTICE", jar.getFileName())
                            .isTrue();
                }
            }
        }

        assertThat(embedding).contains("org.pinion.consensus.raft");
        assertThat(notice()).contains(embedding);
    }

    @Test
    void theLicencesOfEmbeddedLibrariesAreThoseThatTheyWerePublishedWith() {
        assertThat(embedded("consensus.raft", "ratis/NOTICE")).content(UTF_8).contains("Apache Ratis");
        assertThat(embedded("consensus.raft", "ratis-thirdparty/LICENSE"))
                .content(UTF_8)
                .contains("Protocol Buffers", "Redistribution");
        assertThat(embedded("libp2p.quic", "netty/LICENSE.quiche.txt"))
                .content(UTF_8)
                .contains("Cloudflare");
        assertThat(embedded("libp2p.boringssl", "license/LICENSE.boringssl.txt"))
                .isNotEmptyFile();
        assertThat(embedded("observations.metrics", "prometheus/NOTICE"))
                .content(UTF_8)
                .contains("Prometheus");
    }

    @Test
    void everyLicenceThatTheNoticeNamesHasItsText() throws IOException {
        List<String> names = Pattern.compile(": ([A-Za-z][\\w.-]*\\w)")
                .matcher(notice())
                .results()
                .map(match -> match.group(1))
                .filter(name -> !name.equals("Apache-2.0"))
                .toList();

        assertThat(names)
                .contains("BSD-3-Clause")
                .allSatisfy(name ->
                        assertThat(LICENSES.resolve("spdx/" + name + ".txt")).isNotEmptyFile());
    }

    @Test
    @Tag("slow")
    void theArchiveHasTheReadmeTheManualTheNoticeAndTheLicences() throws IOException, InterruptedException {
        String top = "pinion-" + VERSION;
        Process tar = new ProcessBuilder(
                        "tar",
                        "-tzf",
                        BuiltDistribution.TARGET.resolve(top + ".tar.gz").toString())
                .redirectErrorStream(true)
                .start();
        String listing = new String(tar.getInputStream().readAllBytes(), UTF_8);

        assertThat(tar.waitFor()).as(listing).isZero();
        assertThat(listing.lines())
                .contains(
                        top + "/README.md",
                        top + "/manual/index.html",
                        top + "/manual/manual.css",
                        top + "/manual/operate/recovery.html",
                        top + "/samples/greeter.jar",
                        top + "/LICENSE",
                        top + "/NOTICE",
                        top + "/licenses/spdx/BSD-3-Clause.txt");
    }

    private static String notice() throws IOException {
        return Files.readString(BuiltDistribution.FOLDER.resolve("NOTICE"));
    }

    private static Path licensesOf(Path jar) {
        return LICENSES.resolve(jar.getFileName().toString().replaceFirst("\\.jar$", ""));
    }

    private static Path embedded(String bundle, String file) {
        return LICENSES.resolve("org.pinion." + bundle + "-" + VERSION).resolve(file);
    }
}
