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

/** Where sources go in the site: the content of {@code docs/} to its top, and all others below {@code source/}. */
final class SitePaths {
    private static final Path DOCS = Path.of("docs");

    private SitePaths() {}

    /** Whether a file is copied as it is. All others become pages. */
    static boolean isImage(Path source) {
        return source.toString().matches(".*\\.(png|svg|jpe?g|gif|webp)");
    }

    /** The path in the site. No name begins with a dot, because adding a folder to IPFS leaves such files out. */
    static Path of(Path source) {
        Path path =
                source.startsWith(DOCS) ? DOCS.relativize(source) : Path.of(("source/" + source).replace("/.", "/_"));
        if (isImage(source)) {
            return path;
        }
        return path.endsWith("README.md")
                ? path.resolveSibling("index.html")
                : Path.of(path.toString().replaceFirst("\\.md$", "") + ".html");
    }

    /** The relative URL of the site's top on the page of a source: empty, or with a final slash. */
    static String top(Path source) {
        return "../".repeat(of(source).getNameCount() - 1);
    }

    /** The URL of one source on the page of another. It is relative, so that it works on a disk and below any path of a gateway. */
    static String url(Path from, Path to) {
        return top(from) + of(to);
    }
}
