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
package org.pinion.itests.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import aQute.bnd.osgi.Builder;
import aQute.bnd.osgi.FileResource;
import aQute.bnd.osgi.Jar;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.pinion.itests.testkit.Program;

/**
 * The samples and the archetype's components of an earlier release, taken from the git history and compiled against that
 * release's contracts only. The archetype's components get the name {@code cores}.
 */
final class ReleasedBundles {
    private static final List<String> CONTRACTS = List.of(
            "bundles/spi/src/main/java", "bundles/ipld/multiformats/src/main/java", "bundles/ipld/dag/src/main/java");
    private static final String TEMPLATES = "archetype/src/main/resources/archetype-resources/src/main/java";
    private static final String SAMPLES = "itests/container/samples";

    /** The jars of the test's class path that the contracts need. None of today's Pinion is among them. */
    private static final String LIBRARIES = "(org\\.)?osgi\\..*|jspecify-.*|bcprov-.*|protobuf-java-.*";

    private final Path sources;
    private final Path classes;

    /** Builds the release's components below {@code folder}; skips the test if the clone lacks the commit. */
    ReleasedBundles(String commit, Path folder) throws IOException {
        sources = Files.createDirectories(folder.resolve(commit));
        classes = sources.resolve("classes");
        String paths = String.join(" ", String.join(" ", CONTRACTS), TEMPLATES, SAMPLES);
        Program.Result result = Program.script(
                Duration.ofMinutes(1),
                Map.of(),
                Path.of("../..").toAbsolutePath(),
                "set -o pipefail; git archive " + commit + " " + paths + " | tar -x -C '" + sources + "'");
        assumeTrue(result.exitCode() == 0, "this checkout has no commit " + commit + ": " + result.err());
        compile();
    }

    private void compile() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path template : filesBelow(sources.resolve(TEMPLATES))) {
            String name = template.getFileName().toString().replace("__className__", "Cores");
            String source = Files.readString(template)
                    .replace("${package}", "org.example.cores")
                    .replace("${className}", "Cores")
                    .replace("${name}", "cores");
            files.add(Files.writeString(sources.resolve(name), source));
        }
        filesBelow(sources.resolve(SAMPLES)).stream()
                .filter(file -> file.toString().contains("/src/main/java/"))
                .forEach(files::add);
        // They carry the versions from which bnd derives the import ranges. javac finds the other contracts itself.
        filesBelow(sources.resolve("bundles")).stream()
                .filter(file -> file.endsWith("package-info.java"))
                .forEach(files::add);
        String sourcePath = CONTRACTS.stream()
                .map(path -> sources.resolve(path).toString())
                .collect(Collectors.joining(File.pathSeparator));
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> new File(entry).getName().matches(LIBRARIES))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> arguments = new ArrayList<>(List.of("-nowarn", "-proc:none", "-encoding", "UTF-8"));
        arguments.addAll(List.of("--release", "17", "-d", classes.toString()));
        arguments.addAll(List.of("-sourcepath", sourcePath, "-cp", classPath));
        files.forEach(file -> arguments.add(file.toString()));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .as("the exit code of javac")
                .isZero();
    }

    /** Bundles the package {@code org.example.NAME} as the parent POM of third-party components does, and deploys it. */
    void deploy(String name, Path peerFolder) throws Exception {
        try (Builder builder = new Builder()) {
            Jar content = new Jar(name);
            for (Path file : filesBelow(classes.resolve("org/example/" + name))) {
                content.putResource(classes.relativize(file).toString(), new FileResource(file));
            }
            builder.setClasspath(new File[] {classes.toFile()});
            builder.setJar(content);
            builder.setProperty("Bundle-SymbolicName", name);
            builder.setProperty("Bundle-Version", "1.0.0");
            builder.setProperty("Import-Package", "!org.jspecify.annotations, *");
            builder.setProperty("-noimportjava", "true");
            content.setManifest(builder.calcManifest());
            assertThat(builder.getErrors()).isEmpty();
            builder.getImports().forEach((imported, attributes) -> {
                if (imported.getFQN().startsWith("org.pinion.")) {
                    assertThat(attributes.getVersion())
                            .as("range of %s", imported)
                            .startsWith("[");
                }
            });
            content.write(Files.createDirectories(peerFolder.resolve("deploy"))
                    .resolve(name + ".jar")
                    .toFile());
        }
    }

    private static List<Path> filesBelow(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
