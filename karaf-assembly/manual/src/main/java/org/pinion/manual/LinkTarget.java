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

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A file or folder that a link names, and an anchor in it, which is empty for the whole. */
public record LinkTarget(Path path, String anchor) {
    /** Resolves a link of a page; empty for a URL with a scheme. */
    static Optional<LinkTarget> of(Path page, String destination) {
        if (destination.matches("[a-z]+:.*")) {
            return Optional.empty();
        }
        String[] parts = destination.split("#", 2);
        Path path = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        return Optional.of(new LinkTarget(path, parts.length == 1 ? "" : parts[1]));
    }

    /** Whether the project has the file or folder. */
    public boolean existsIn(Path root) {
        return !path.isAbsolute() && !path.startsWith("..") && Files.exists(root.resolve(path));
    }

    /** The file that a reader is shown, which for a folder is its README; empty if the project has none. */
    public Optional<Path> fileIn(Path root) {
        Path file = Files.isDirectory(root.resolve(path)) ? path.resolve("README.md") : path;
        return existsIn(root) && Files.isRegularFile(root.resolve(file)) ? Optional.of(file) : Optional.empty();
    }

    /** The anchor as the end of a URL. */
    String fragment() {
        return anchor.isEmpty() ? "" : "#" + anchor;
    }

    @Override
    public String toString() {
        return path + fragment();
    }
}
