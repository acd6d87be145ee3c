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

import aQute.bnd.osgi.Builder;
import aQute.bnd.osgi.Jar;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Builds each sample project into a bundle for the distribution. Their POMs stand outside the reactor, as a third party's do, and a
 * nested Maven would need the contracts installed and take several times as long.
 */
public final class SampleBundles {
    private SampleBundles() {}

    /** Takes the folder of the projects, an empty work folder, the output folder, and the class path to compile against. */
    public static void main(String[] arguments) throws Exception {
        Path output = Files.createDirectories(Path.of(arguments[2]));
        try (Stream<Path> folders = Files.list(Path.of(arguments[0]))) {
            for (Path project : folders.filter(one -> Files.exists(one.resolve("pom.xml"))).toList()) {
                String name = project.getFileName().toString();
                Path classes = Files.createDirectories(Path.of(arguments[1], name));
                compile(project, classes, arguments[3]);
                pack(project, classes, arguments[3], output.resolve(name + ".jar"));
            }
        }
    }

    private static void compile(Path project, Path classes, String classPath) throws Exception {
        List<String> words = new ArrayList<>(List.of("--release", "17", "-encoding", "UTF-8", "-g", "-proc:none"));
        words.addAll(List.of("-d", classes.toString(), "-cp", classPath));
        try (Stream<Path> files = Files.walk(project.resolve("src/main/java"))) {
            files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(words::add);
        }
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, words.toArray(String[]::new)) != 0) {
            throw new IllegalStateException(project + " does not compile");
        }
    }

    /** The instructions are those of archetype/parent/pom.xml. */
    private static void pack(Path project, Path classes, String classPath, Path jar) throws Exception {
        try (Builder builder = new Builder()) {
            builder.setClasspath(Stream.of(classPath.split(File.pathSeparator))
                    .filter(entry -> entry.endsWith(".jar"))
                    .map(File::new)
                    .toArray(File[]::new));
            Jar content = new Jar(classes.toFile());
            Path resources = project.resolve("src/main/resources");
            if (Files.isDirectory(resources)) {
                content.addAll(new Jar(resources.toFile()));
            }
            builder.setJar(content);
            builder.setProperty("Bundle-SymbolicName", project.getFileName().toString());
            builder.setProperty("Bundle-Version", "1.0.0");
            builder.setProperty("Bundle-License", "Apache-2.0");
            builder.setProperty("Import-Package", "!org.jspecify.annotations, *");
            builder.setProperty("-noimportjava", "true");
            builder.setProperty("-noextraheaders", "true");
            builder.setProperty("-reproducible", "true");
            Jar bundle = builder.build();
            if (!builder.isOk()) {
                throw new IllegalStateException(project + ": " + builder.getErrors());
            }
            bundle.write(jar.toFile());
        }
    }
}
