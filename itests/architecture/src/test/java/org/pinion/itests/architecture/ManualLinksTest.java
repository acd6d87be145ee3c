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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.architecture.Bundles.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.manual.LinkTarget;
import org.pinion.manual.ManualSite;
import org.pinion.manual.Page;

/** Whatever points to a page or a heading finds it. */
class ManualLinksTest {
    private static final Pattern LOCAL_URL = Pattern.compile(" (?:href|src)=\"(?![a-z]+:)([^\"#]*)#?([^\"]*)\"");

    @Test
    void everyLinkInMarkdownLeadsToAFileAndAHeading() {
        assertThat(ProjectFiles.PAGES.stream()
                        .flatMap(page -> page.links().stream()
                                .filter(link -> !resolves(link))
                                .map(link -> page + ": " + link)))
                .isEmpty();
    }

    private static boolean resolves(LinkTarget link) {
        return link.anchor().isEmpty()
                ? link.existsIn(ROOT)
                : link.fileIn(ROOT).stream()
                        .flatMap(file -> Page.read(ROOT, file).sections().stream())
                        .anyMatch(section -> section.anchor().equals(link.anchor()));
    }

    @Test
    void everyPageAndHeadingThatCommentsMessagesTheConsoleAndTestsNameExists() throws IOException {
        List<PageMention> mentions = new ArrayList<>();
        for (Path file : ProjectFiles.ALL) {
            // These two invent pages.
            if (!file.endsWith("ManualLinksTest.java") && !file.endsWith("ManualSiteTest.java")) {
                mentions.addAll(PageMention.in(file, new String(Files.readAllBytes(ROOT.resolve(file)), UTF_8)));
            }
        }
        assertThat(mentions)
                .isNotEmpty()
                .filteredOn(mention -> !mention.resolves())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "see docs/use/missing.md.",
                "@spec docs/README.md \"Missing\"",
                "{@code bundles/missing/README.md}",
                "{href: 'manual/index.html#missing'}",
                "runbook.run(\"operate/backup.md\",\n \"Missing\")"
            })
    void aStaleMentionIsNoticed(String text) {
        assertThat(PageMention.in(Path.of("example"), text)).hasSize(1).noneMatch(PageMention::resolves);
    }

    @Test
    void everyLinkOfTheRenderedManualLeadsToAFileAndAnAnchorInIt(@TempDir Path site) throws IOException {
        ManualSite.render(ROOT, site);

        List<String> broken = new ArrayList<>();
        try (Stream<Path> files = Files.walk(site)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".html")).toList()) {
                for (MatchResult url :
                        LOCAL_URL.matcher(Files.readString(page)).results().toList()) {
                    Path target = url.group(1).isEmpty()
                            ? page
                            : page.resolveSibling(url.group(1)).normalize();
                    if (!target.startsWith(site) || !hasAnchor(target, url.group(2))) {
                        broken.add(site.relativize(page) + ":" + url.group());
                    }
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    private static boolean hasAnchor(Path file, String anchor) throws IOException {
        return Files.isRegularFile(file)
                && (anchor.isEmpty() || Files.readString(file).contains(" id=\"" + anchor + "\""));
    }
}
