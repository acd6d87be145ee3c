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
import static org.pinion.itests.architecture.Bundles.ROOT;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.manual.Contents;
import org.pinion.manual.Page;

/** The manual describes the present, and can be navigated and searched. */
class ManualTest {

    /** Hexadecimal words that are called a commit or have the usual lengths of one, except numbers, days and shortened IDs. */
    private static final Pattern COMMIT = Pattern.compile("(?i:commit|release)s? `?[0-9a-f]{7,40}\\b"
            + "|(?<!…)\\b(?!\\d+d?\\b|[a-f]+\\b|ed25519)(?:[0-9a-f]{7}|[0-9a-f]{40})\\b(?!…)");

    private static final List<String> SEARCH_TERMS = List.of(
            "authentication",
            "backoff",
            "backup",
            "compaction",
            "firewall",
            "fsync",
            "garbage collection",
            "group commit",
            "latency",
            "leader election",
            "NAT traversal",
            "quorum",
            "rate limit",
            "replication factor",
            "reverse proxy",
            "snapshot",
            "throughput",
            "TLS",
            "troubleshoot",
            "upgrade");

    private static Stream<Page> pages() {
        return ProjectFiles.PAGES.stream()
                .filter(page -> page.path().startsWith("docs") && !page.path().equals(Contents.INDEX));
    }

    @Test
    void theIndexHasOneRowForEveryPage() {
        assertThat(Contents.read(ROOT).paths())
                .filteredOn(path -> path.startsWith("docs"))
                .containsExactlyInAnyOrderElementsOf(pages().map(Page::path).toList());
    }

    @Test
    void onlyTheChangelogAndTheStorageFormatsNameCommits() {
        // Test data says which release wrote it.
        assertThat(ProjectFiles.PAGES.stream()
                        .filter(page -> !page.path().toString().contains("/src/test/"))
                        .flatMap(page ->
                                COMMIT.matcher(page.text()).results().map(commit -> page + ": " + commit.group())))
                .isNotEmpty()
                .filteredOn(found -> !found.startsWith("CHANGELOG.md"))
                .filteredOn(found -> !found.startsWith("bundles/datastore/README.md"))
                .isEmpty();
    }

    @Test
    void noPlaceholderInAngleBracketsDisappearsAsAnHtmlTag() {
        assertThat(ProjectFiles.PAGES.stream()
                        .flatMap(page -> page.rawHtml().stream()
                                .filter(html -> !html.startsWith("<!--") && !html.equals("<br>"))
                                .map(html -> page + ": " + html)))
                .isEmpty();
    }

    @Test
    void theUsualSearchTermsAreInTheIndexOrInAHeading() {
        String text = Page.read(ROOT, Contents.INDEX).text()
                + pages().flatMap(page -> page.sections().stream())
                        .map(Page.Section::title)
                        .toList();

        assertThat(SEARCH_TERMS)
                .filteredOn(
                        term -> !Pattern.compile("(?i)\\b" + term).matcher(text).find())
                .isEmpty();
    }

    @Test
    void thePictureOfTheArchitectureNamesOnlyBundlesThatExist() {
        String page = Page.read(ROOT, Path.of("docs/extend/architecture.md")).text();
        int start = page.indexOf("```");
        String picture = page.substring(start, page.indexOf("```", start + 3));
        assertThat(picture.split("[^a-z0-9/-]+", -1))
                .filteredOn(word -> word.contains("/"))
                .isNotEmpty()
                .isSubsetOf(Bundles.folders());
    }
}
