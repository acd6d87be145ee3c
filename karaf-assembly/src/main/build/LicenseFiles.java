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

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Copies the licence and notice files of every jar in a distribution to its folder {@code licenses/NAME-OF-THE-JAR}.
 *
 * <p>Run by the layout of the distribution, straight from this file. Argument: the distribution's folder.
 */
final class LicenseFiles {
    private static final Pattern LEGAL = Pattern.compile("(?i).*(licen[cs]e|notice).*(?<!\\.class|\\.xml|/)");
    /** In Pinion's own jars these are copies of the files at the top of the distribution. */
    private static final List<String> OURS = List.of("META-INF/LICENSE", "META-INF/NOTICE");

    private LicenseFiles() {}

    public static void main(String[] arguments) throws IOException {
        Path distribution = Path.of(arguments[0]);
        List<Path> jars;
        try (Stream<Path> files = Files.walk(distribution)) {
            jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
        for (Path jar : jars) {
            String name = jar.getFileName().toString().replaceFirst("\\.jar$", "");
            copy(jar, distribution.resolve("licenses").resolve(name), name.startsWith("org.pinion."));
        }
    }

    private static void copy(Path jar, Path folder, boolean isOurs) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (!LEGAL.matcher(entry.getName()).matches() || (isOurs && OURS.contains(entry.getName()))) {
                    continue;
                }
                Path file = folder.resolve(entry.getName().replaceFirst("^META-INF/(licenses/)?", ""))
                        .normalize();
                if (!file.startsWith(folder)) {
                    throw new IOException(jar + " has an entry outside of itself: " + entry.getName());
                }
                Files.createDirectories(file.getParent());
                try (InputStream content = zip.getInputStream(entry)) {
                    Files.copy(content, file, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }
}
