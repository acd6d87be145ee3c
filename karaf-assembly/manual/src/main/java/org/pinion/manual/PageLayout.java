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

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.manual.Contents.Entry;
import org.pinion.manual.Page.Section;

/** The HTML around the text of one page: its head and the navigation, which needs no script. */
record PageLayout(Contents contents, Path source, List<Section> sections) {
    String around(String body) {
        String title = sections.isEmpty() ? source.toString() : sections.get(0).title();
        return """
                <!DOCTYPE html>
                <html lang="en">
                <head>
                <meta charset="utf-8">
                <meta name="viewport" content="width=device-width, initial-scale=1">
                <title>%s · Pinion</title>
                <link rel="icon" href="data:,">
                <link rel="stylesheet" href="%s">
                </head>
                <body>
                <header>%s
                <form role="search" action="%s"><input type="search" name="q" placeholder="Search" aria-label="Search the manual"></form>
                <a class="menu" href="#site.contents">Contents</a></header>
                <main>
                %s<footer>%s%s</footer>
                </main>
                <nav id="site.contents" aria-label="Contents">
                %s</nav>
                </body>
                </html>
                """.formatted(
                        escape(title),
                        SitePaths.top(source) + Assets.STYLESHEET,
                        link(Contents.INDEX, "Pinion manual", ""),
                        SitePaths.url(source, SearchPage.SOURCE),
                        body,
                        neighbour(-1, "prev"),
                        neighbour(1, "next"),
                        parts());
    }

    private String neighbour(int offset, String relation) {
        int position = contents.paths().indexOf(source);
        if (position < 0
                || position + offset < 0
                || position + offset >= contents.entries().size()) {
            return "";
        }
        Entry entry = contents.entries().get(position + offset);
        return link(entry.path(), entry.title(), " rel=\"" + relation + "\"");
    }

    private String parts() {
        return contents.entries().stream()
                .map(Entry::part)
                .distinct()
                .map(this::part)
                .collect(Collectors.joining());
    }

    private String part(String title) {
        List<Entry> entries = contents.entries().stream()
                .filter(entry -> entry.part().equals(title))
                .toList();
        boolean isOpen = entries.stream().map(Entry::path).anyMatch(source::equals);
        return "<details%s><summary>%s</summary>%s</details>\n"
                .formatted(
                        isOpen ? " open" : "",
                        escape(title),
                        list(entries.stream().map(this::item).toList()));
    }

    private String item(Entry entry) {
        if (!entry.path().equals(source)) {
            return link(entry.path(), entry.title(), "");
        }
        List<String> headings = sections.stream()
                .filter(section -> section.level() == 2)
                .map(section -> "<a href=\"#%s\">%s</a>".formatted(section.anchor(), escape(section.title())))
                .toList();
        return link(source, entry.title(), " aria-current=\"page\"") + list(headings);
    }

    private static String list(List<String> items) {
        return items.isEmpty() ? "" : "<ul><li>" + String.join("</li>\n<li>", items) + "</li></ul>";
    }

    private String link(Path target, String text, String attributes) {
        return "<a href=\"%s\"%s>%s</a>".formatted(escape(SitePaths.url(source, target)), attributes, escape(text));
    }

    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
