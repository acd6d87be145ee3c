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

import static org.pinion.manual.PageLayout.escape;

import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.commonmark.node.Code;
import org.commonmark.node.Emphasis;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.StrongEmphasis;
import org.commonmark.node.Text;
import org.pinion.manual.Contents.Entry;
import org.pinion.manual.Page.Section;

/**
 * The page that searches the manual in the browser. It contains the text of every section, because a page that is opened from a disk
 * cannot fetch an index.
 */
final class SearchPage {
    /** The source that the page would have, which gives its place in the site. */
    static final Path SOURCE = Path.of("docs", "search.md");

    private SearchPage() {}

    static String render(Path root, Contents contents) {
        StringBuilder sections = new StringBuilder();
        for (Entry entry : contents.entries()) {
            appendSections(sections, entry, Page.read(root, entry.path()));
        }
        String body = """
                <h1>Search</h1>
                <p id="status" role="status">The search needs JavaScript.</p>
                <ol id="results"></ol>
                <template id="sections">
                %s</template>
                <script src="%s"></script>
                <script src="%s"></script>
                """.formatted(sections, Assets.SEARCH_LIBRARY, Assets.SEARCH_SCRIPT);
        return new PageLayout(contents, SOURCE, List.of(new Section(1, "Search", ""))).around(body);
    }

    private static void appendSections(StringBuilder html, Entry entry, Page page) {
        Iterator<Section> sections = page.sections().iterator();
        for (Heading heading : Markdown.find(page.parse(), Heading.class).toList()) {
            Section section = sections.next();
            StringBuilder text = new StringBuilder();
            for (Node node = heading.getNext(); node != null && !(node instanceof Heading); node = node.getNext()) {
                appendText(text, node);
            }
            html.append("<li><a href=\"%s\">%s</a> <small>%s</small><p>%s</p></li>\n"
                    .formatted(
                            escape(SitePaths.url(SOURCE, entry.path()) + "#" + section.anchor()),
                            escape(section.title()),
                            escape(entry.part() + " › " + entry.title()),
                            escape(text.toString().replaceAll("\\s+", " ").strip())));
        }
    }

    private static void appendText(StringBuilder text, Node node) {
        if (node instanceof Text || node instanceof Code) {
            text.append(Markdown.text(node));
        } else if (node instanceof FencedCodeBlock code) {
            text.append(code.getLiteral());
        } else if (node instanceof IndentedCodeBlock code) {
            text.append(code.getLiteral());
        } else {
            Markdown.children(node).forEach(child -> appendText(text, child));
            boolean isInsideSentence =
                    node instanceof Link || node instanceof Emphasis || node instanceof StrongEmphasis;
            text.append(isInsideSentence ? "" : " ");
        }
    }
}
