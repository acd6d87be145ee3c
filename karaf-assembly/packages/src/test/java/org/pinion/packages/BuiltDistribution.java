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
package org.pinion.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The distribution that karaf-assembly built. */
final class BuiltDistribution {
    static final Path TARGET = Path.of(System.getProperty("pinion.root"), "karaf-assembly", "target");
    static final Path FOLDER = TARGET.resolve("pinion");
    static final Path SYSTEM = FOLDER.resolve("system");

    private BuiltDistribution() {}

    static List<Path> ownJars() throws IOException {
        return jarsIn(SYSTEM.resolve("org/pinion"));
    }

    static List<Path> thirdPartyJars() throws IOException {
        return jarsIn(FOLDER).stream()
                .filter(jar -> !jar.startsWith(SYSTEM.resolve("org/pinion")))
                .filter(jar -> !jar.startsWith(FOLDER.resolve("lib/programs")))
                .filter(jar -> !jar.startsWith(FOLDER.resolve("samples")))
                .toList();
    }

    private static List<Path> jarsIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
    }
}
