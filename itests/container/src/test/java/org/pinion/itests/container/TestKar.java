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

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.pinion.itests.testkit.ComponentBundle;
import org.pinion.spi.datastore.internal.DurableFiles;

/** Builds a KAR with one feature, laid out as Karaf's Maven plugin does. Its artifacts are in the group {@code org.example}. */
final class TestKar {
    private final String name;
    private final String version;
    private final Map<String, byte[]> repository = new LinkedHashMap<>();
    private final Map<String, byte[]> resources = new LinkedHashMap<>();
    private final StringBuilder content = new StringBuilder();

    /** The name is that of the feature, and the version that of the feature and of every artifact. */
    TestKar(String name, String version) {
        this.name = name;
        this.version = version;
    }

    /** Adds a bundle, whose file name becomes its artifact's. */
    TestKar bundle(Path jar) throws IOException {
        return element("<bundle>" + add(jar.getFileName().toString().replace(".jar", ""), jar) + "</bundle>");
    }

    /** Adds a plain jar by {@code wrap:}. Its one class {@code PACKAGE.Library} has a static method {@code text()}. */
    TestKar library(Path folder, String packageName, String text) throws IOException {
        Path classes = Files.createTempDirectory(folder, packageName);
        String source = "package %s; public class Library { public static String text() { return \"%s\"; } }";
        Path jar = classes.resolve("plain.jar");
        new ComponentBundle(packageName, "Library", source.formatted(packageName, text), "", "").write(classes, jar);
        String type = packageName + "/Library.class";
        zip(jar, Map.of(type, Files.readAllBytes(classes.resolve(type))));
        return element("<feature prerequisite=\"true\">wrap</feature>")
                .element("<bundle>wrap:" + add(packageName, jar) + "$Bundle-SymbolicName=" + packageName + "</bundle>");
    }

    /** A Java expression for the text of a {@link #library}, in a bundle that imports its package. */
    static String libraryText(String packageName) {
        return "Class.forName(\"" + packageName + ".Library\").getMethod(\"text\").invoke(null).toString()";
    }

    /** Adds a file that is to be copied into Karaf's folder. */
    TestKar resource(String path, String text) {
        resources.put("resources/" + path, text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    /** Adds any XML to the feature. */
    TestKar element(String xml) {
        content.append(xml);
        return this;
    }

    private String add(String artifact, Path jar) throws IOException {
        repository.put(path(artifact, ".jar"), Files.readAllBytes(jar));
        return "mvn:org.example/" + artifact + "/" + version;
    }

    private String path(String artifact, String suffix) {
        return "org/example/%1$s/%2$s/%1$s-%2$s%3$s".formatted(artifact, version, suffix);
    }

    String featuresXml() {
        return """
                <features xmlns="http://karaf.apache.org/xmlns/features/v1.6.0" name="%1$s">
                  <feature name="%1$s" version="%2$s">%3$s</feature>
                </features>
                """.formatted(name, version, content);
    }

    /** The files of the Maven repository inside the archive, by path. */
    Map<String, byte[]> files() {
        Map<String, byte[]> files = new LinkedHashMap<>(repository);
        files.put(path(name, "-features.xml"), featuresXml().getBytes(StandardCharsets.UTF_8));
        return files;
    }

    /** Writes the archive, and returns its path. */
    Path write(Path kar) throws IOException {
        Map<String, byte[]> entries = new LinkedHashMap<>(resources);
        files().forEach((path, bytes) -> entries.put("repository/" + path, bytes));
        zip(kar, entries);
        return kar;
    }

    /** Does what {@code mvn install} does, and returns the URL of the features XML. */
    String installInto(Path mavenRepository) throws IOException {
        for (Map.Entry<String, byte[]> file : files().entrySet()) {
            Path target = mavenRepository.resolve(file.getKey());
            DurableFiles.createDirectories(target.getParent());
            DurableFiles.replace(target, out -> out.write(file.getValue()));
        }
        return "mvn:org.example/" + name + "/" + version + "/xml/features";
    }

    private static void zip(Path file, Map<String, byte[]> entries) throws IOException {
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file))) {
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                out.putNextEntry(new JarEntry(entry.getKey()));
                out.write(entry.getValue());
            }
        }
    }
}
