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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.commonmark.node.Code;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;

/**
 * Renders the index of the manual and every file of the project that links reach from there. A folder is never included as a whole,
 * because a working copy may have secrets beside its deployment files.
 */
public final class ManualSite {
    private final Path root;
    private final Contents contents;
    private final List<Path> sources = new ArrayList<>(List.of(Contents.INDEX));

    private ManualSite(Path root) {
        this.root = root;
        this.contents = Contents.read(root);
    }

    /** Takes the root of the project, an empty folder for the site, and a file for the list of sources that the build watches. */
    public static void main(String[] arguments) throws IOException {
        List<Path> sources = render(Path.of(arguments[0]), Path.of(arguments[1]));
        Files.write(Path.of(arguments[2]), sources.stream().map(Path::toString).toList());
    }

    /** Writes the site into a folder that is empty or missing, and returns its sources. */
    public static List<Path> render(Path root, Path folder) throws IOException {
        ManualSite site = new ManualSite(root);
        // Each page appends the files that it links to.
        for (int i = 0; i < site.sources.size(); i++) {
            site.write(site.sources.get(i), folder);
        }
        Files.writeString(folder.resolve(SitePaths.of(SearchPage.SOURCE)), SearchPage.render(root, site.contents));
        Assets.copyTo(folder);
        return List.copyOf(site.sources);
    }

    private void write(Path source, Path folder) throws IOException {
        Path file = folder.resolve(SitePaths.of(source));
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        if (SitePaths.isImage(source)) {
            Files.copy(root.resolve(source), file);
        } else {
            Page page = Page.read(root, source);
            Files.writeString(file, source.toString().endsWith(".md") ? formatted(page) : verbatim(page));
        }
    }

    private String verbatim(Page page) {
        String body = "<h1>%s</h1>\n<pre><code>%s</code></pre>\n"
                .formatted(PageLayout.escape(page.path().toString()), PageLayout.escape(page.text()));
        return new PageLayout(contents, page.path(), List.of()).around(body);
    }

    private String formatted(Page page) {
        Node tree = page.parse();
        for (Node node : Markdown.find(tree, Node.class).toList()) {
            if (node instanceof Link link) {
                relink(page, link, link.getDestination(), link::setDestination);
            } else if (node instanceof Image image) {
                relink(page, image, image.getDestination(), image::setDestination);
            }
        }
        return new PageLayout(contents, page.path(), page.sections()).around(Markdown.RENDERER.render(tree));
    }

    private void relink(Page page, Node link, String destination, Consumer<String> setDestination) {
        LinkTarget.of(page.path(), destination).ifPresent(target -> {
            Optional<Path> file = target.fileIn(root);
            if (file.isEmpty()) {
                replaceWithText(link, target.path().toString());
                return;
            }
            if (!sources.contains(file.get())) {
                sources.add(file.get());
            }
            setDestination.accept(SitePaths.url(page.path(), file.get()) + target.fragment());
        });
    }

    private static void replaceWithText(Node link, String path) {
        boolean namesPath = Markdown.text(link).contains(path);
        Markdown.children(link).toList().forEach(link::insertBefore);
        if (!namesPath) {
            List.of(new Text(" ("), new Code(path), new Text(" in the sources)"))
                    .forEach(link::insertBefore);
        }
        link.unlink();
    }
}
