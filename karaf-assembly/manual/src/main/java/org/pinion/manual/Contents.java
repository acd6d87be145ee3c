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
import java.util.ArrayList;
import java.util.List;
import org.commonmark.ext.gfm.tables.TableRow;
import org.commonmark.node.Heading;
import org.commonmark.node.Link;
import org.commonmark.node.Node;

/** The pages of the manual in the order of its index, where each part is a heading and a table whose first column links to pages. */
public record Contents(List<Entry> entries) {
    /** The first page of the manual. */
    public static final Path INDEX = Path.of("docs", "README.md");

    /** A page, with the titles that the index gives to it and to its part. */
    public record Entry(String part, String title, Path path) {}

    /** Copies the list. */
    public Contents {
        entries = List.copyOf(entries);
    }

    /** Reads the index of the project in a folder. */
    public static Contents read(Path root) {
        List<Entry> entries = new ArrayList<>();
        String part = "";
        for (Node node :
                Markdown.find(Page.read(root, INDEX).parse(), Node.class).toList()) {
            if (node instanceof Heading) {
                part = Markdown.text(node);
            } else if (node instanceof TableRow) {
                entries.addAll(entriesOf(part, node.getFirstChild()));
            }
        }
        return new Contents(entries);
    }

    private static List<Entry> entriesOf(String part, Node cell) {
        return Markdown.find(cell, Link.class)
                .flatMap(link -> LinkTarget.of(INDEX, link.getDestination()).stream()
                        .map(target -> new Entry(part, Markdown.text(link), target.path())))
                .toList();
    }

    /** The files of all pages. */
    public List<Path> paths() {
        return entries.stream().map(Entry::path).toList();
    }
}
