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
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The manual can be navigated and searched. */
class ManualTest {
    private static final int MAX_WORDS = 3000;

    static List<ManualPage> pages() throws IOException {
        return ManualPage.all();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyLinkLeadsToAFileAndAHeading(ManualPage page) {
        assertThat(page.links())
                .filteredOn(link -> !link.matches("[a-z]+:.*") && !resolves(page, link))
                .as("broken links in %s", page)
                .isEmpty();
    }

    private static boolean resolves(ManualPage page, String link) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page.path() : page.path().resolveSibling(parts[0]);
        return Files.exists(Bundles.ROOT.resolve(target))
                && (parts.length == 1 || ManualPage.read(target).anchors().contains(parts[1]));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void noPageIsTooLong(ManualPage page) {
        assertThat(page.words()).isLessThanOrEqualTo(MAX_WORDS);
    }

    @Test
    void theReadmeListsEveryPage() throws IOException {
        assertThat(ManualPage.read(Path.of("README.md")).links())
                .containsAll(pages().stream()
                        .map(ManualPage::toString)
                        .filter(path -> !path.equals("README.md"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "compaction, operate/disk-space",
        "quorum, concepts/consensus",
        "authentication, deploy/security",
        "NAT traversal, deploy/networking",
        "group commit, concepts/consensus",
        "fsync, concepts/consensus",
        "latency, reference/benchmarks",
        "throughput, reference/benchmarks",
        "backoff, use/pinning",
        "troubleshooting, operate/troubleshooting",
        "TLS, deploy/security",
        "backup, operate/backup",
        "upgrade, operate/upgrades",
        "firewall, deploy/networking",
        "replication factor, concepts/overview",
        "garbage collection, operate/disk-space",
        "snapshot, concepts/consensus",
        "leader election, concepts/consensus",
        "rate limit, deploy/reverse-proxy",
        "reverse proxy, deploy/reverse-proxy"
    })
    void aUsualSearchTermIsInTheHeadingOfItsAnswer(String term, String page) {
        assertThat(ManualPage.read(Path.of("docs", page + ".md")).headings())
                .anySatisfy(heading -> assertThat(heading).containsIgnoringCase(term));
    }

    @Test
    void everyPageThatTheSourcesNameExists() throws IOException {
        Pattern named = Pattern.compile("(?<![\\w./-])docs/[a-z/-]+\\.md");
        for (Bundles.Row bundle : Bundles.rows()) {
            if (!Files.isDirectory(bundle.sources())) {
                continue;
            }
            try (Stream<Path> files = Files.walk(bundle.sources())) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertThat(named.matcher(Files.readString(file)).results())
                            .as("pages named in %s", file)
                            .allSatisfy(page -> assertThat(Bundles.ROOT.resolve(page.group()))
                                    .exists());
                }
            }
        }
    }

    @Test
    void thePictureOfTheArchitectureHasEveryBundle() {
        String page = ManualPage.read(Path.of("docs/develop/architecture.md")).text();
        int start = page.indexOf("```");
        String picture = page.substring(start, page.indexOf("```", start + 3));
        assertThat(picture.split("[^a-z0-9/-]+", -1)).containsAll(Bundles.folders());
    }
}
