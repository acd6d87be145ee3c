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

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.pinion.manual.Page;

/** The files of the project, relative to its root, without those of builds, Git and editors. */
final class ProjectFiles {
    static final List<Path> ALL = below(Path.of("")).toList();
    static final List<Page> PAGES = ALL.stream()
            .filter(file -> file.toString().endsWith(".md"))
            .map(file -> Page.read(Bundles.ROOT, file))
            .toList();

    private ProjectFiles() {}

    private static Stream<Path> below(Path path) {
        File file = Bundles.ROOT.resolve(path).toFile();
        if (!file.isDirectory()) {
            return file.isFile() ? Stream.of(path) : Stream.empty();
        }
        return Stream.of(file.list())
                .filter(name -> !name.matches("target|node_modules|\\.(?!ci$).*"))
                .sorted()
                .flatMap(name -> below(path.resolve(name)));
    }
}
