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

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.commonmark.ext.heading.anchor.IdGenerator;
import org.commonmark.node.Heading;
import org.commonmark.node.HtmlBlock;
import org.commonmark.node.HtmlInline;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;

/** A Markdown file of the project. */
public record Page(Path path, String text) {
    /** A heading, from level 1 to 6, and the anchor by which links name it. */
    public record Section(int level, String title, String anchor) {}

    /** Reads a file as UTF-8, or throws {@link UncheckedIOException}. */
    public static Page read(Path root, Path path) {
        try {
            return new Page(path, Files.readString(root.resolve(path)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + path + " as text", e);
        }
    }

    /** A new syntax tree, which the caller may change. */
    Node parse() {
        return Markdown.PARSER.parse(text);
    }

    /** All headings, in reading order. */
    public List<Section> sections() {
        IdGenerator anchors = IdGenerator.builder().build();
        List<Section> sections = new ArrayList<>();
        for (Heading heading : Markdown.find(parse(), Heading.class).toList()) {
            String title = Markdown.text(heading);
            sections.add(new Section(heading.getLevel(), title, anchors.generateId(title)));
        }
        return sections;
    }

    /** The targets of links and images, except those on other sites. */
    public List<LinkTarget> links() {
        Node tree = parse();
        return Stream.concat(
                        Markdown.find(tree, Link.class).map(Link::getDestination),
                        Markdown.find(tree, Image.class).map(Image::getDestination))
                .flatMap(destination -> LinkTarget.of(path, destination).stream())
                .toList();
    }

    /** The tags and comments that reach the browser as they are written. */
    public List<String> rawHtml() {
        Node tree = parse();
        return Stream.concat(
                        Markdown.find(tree, HtmlBlock.class).map(HtmlBlock::getLiteral),
                        Markdown.find(tree, HtmlInline.class).map(HtmlInline::getLiteral))
                .toList();
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
