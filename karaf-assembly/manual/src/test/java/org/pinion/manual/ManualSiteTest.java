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
package org.pinion.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A manual of two pages becomes a site. */
class ManualSiteTest {
    @TempDir
    Path folder;

    @BeforeEach
    void writeTheIndex() throws IOException {
        write("docs/README.md", """
                # Manual
                ## First
                | page | situations |
                |---|---|
                | [One](first/one.md) | [elsewhere](second/two.md) |
                ## Second
                | page | situations |
                |---|---|
                | [Two & more](second/two.md) | |
                """);
        write("docs/second/two.md", "# Two\n## Why");
    }

    @Test
    void theNavigationHasTheFirstColumnOfTheIndexAndTheSectionsOfThePage() throws IOException {
        assertThat(render("# One\n## Run `peers rm <peer>`\n## Again\n## Again"))
                .contains("<details open><summary>First", "<details><summary>Second", "rel=\"next\">Two &amp; more")
                .contains("id=\"run-peers-rm-peer\"", "href=\"#run-peers-rm-peer\">Run peers rm &lt;peer&gt;")
                .contains("id=\"again-1\"", "href=\"#again-1\"")
                .doesNotContain("elsewhere", "rel=\"prev\"");
    }

    @Test
    void linksAreRelativeAndKeepTheirAnchors() throws IOException {
        write("docs/first/picture.svg", "<svg/>");

        assertThat(render(
                        "[a](../second/two.md#why) [b](../README.md) [c](https://example.org/a.md) ![d](picture.svg)"))
                .contains("\"../second/two.html#why\">a", "\"../index.html\">b", "\"https://example.org/a.md\">c")
                .contains("src=\"../first/picture.svg\"");
        assertThat(folder.resolve("site/first/picture.svg")).hasContent("<svg/>");
    }

    @Test
    void theReadmeOfAModuleIsIncludedWithTheFilesThatItLinksTo() throws IOException {
        write("module/README.md", "[options](.options) [back](../docs/first/one.md)");
        write("module/.options", "<none>");

        assertThat(render("[module](../../module)")).contains("\"../source/module/index.html\"");
        assertThat(folder.resolve("site/source/module/index.html")).content().contains("\"../../first/one.html\">back");
        assertThat(folder.resolve("site/source/module/_options.html")).content().contains("&lt;none&gt;");
    }

    @Test
    void neitherAWholeFolderNorAFileOutsideOfTheProjectIsIncluded() throws IOException {
        write("deploy/secret.env", "secret");
        write("../outside.txt", "secret");

        assertThat(render("[samples](../../deploy) [outside](../../../outside.txt)"))
                .contains("<p>samples (<code>deploy</code> in the sources)");
        assertThat(folder.resolve("site").toFile().list())
                .containsOnly("index.html", "search.html", "manual.css", "search.js", "fuse.min.js", "first", "second");
    }

    @Test
    void theSearchHasEachSectionWithItsTablesAndCodeAsText() throws IOException {
        String page = render("""
                # One
                See [that](../second/two.md), *first*
                of all.
                ## Run `rm <peer>`
                | a | b |
                |---|---|
                | c | d |

                    echo '</template>'
                """);

        assertThat(page).contains("action=\"../search.html\"");
        assertThat(folder.resolve("site/search.html"))
                .content(UTF_8)
                .contains("\"first/one.html#one\">One</a> <small>First › One</small><p>See that, first of all.</p>")
                .contains("#run-rm-peer\">Run rm &lt;peer&gt;</a>", "<p>a b c d echo '&lt;/template&gt;'</p>")
                .contains("\"second/two.html#why\">Why</a> <small>Second › Two &amp; more</small>");
    }

    private String render(String firstPage) throws IOException {
        write("docs/first/one.md", firstPage);
        ManualSite.render(folder.resolve("project"), folder.resolve("site"));
        return Files.readString(folder.resolve("site/first/one.html"));
    }

    private void write(String path, String text) throws IOException {
        Path file = folder.resolve("project").resolve(path).normalize();
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
