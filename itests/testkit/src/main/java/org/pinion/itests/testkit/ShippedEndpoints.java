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
package org.pinion.itests.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;

/**
 * Reads the endpoints of Pinion's bundles without a peer, by calling every static method {@code declarations()}. All bundles have
 * to be compiled. Their libraries, such as the OSGi API and SLF4J, come from the caller's class path.
 */
public final class ShippedEndpoints {
    private static final Pattern DECLARES = Pattern.compile("static List<Declaration<[\\w.]+>> declarations\\(\\)");

    private ShippedEndpoints() {}

    /** The endpoints of all features of the repository in the folder {@code root}. Their handlers fail. */
    public static List<Endpoint> all(Path root) {
        return byFeature(root).values().stream().flatMap(List::stream).toList();
    }

    /** As {@link #all}, by the name of the feature, such as {@code pinion-maintenance-trash}. The order is always the same. */
    public static Map<String, List<Endpoint>> byFeature(Path root) {
        Path parent = root.resolve("bundles");
        try {
            List<Path> bundles =
                    files(parent, 3, "pom.xml").stream().map(Path::getParent).toList();
            ClassLoader loader = loader(bundles);
            Map<String, List<Endpoint>> features = new TreeMap<>();
            for (Path bundle : bundles) {
                List<Endpoint> endpoints = read(bundle.resolve("src/main/java"), loader);
                if (!endpoints.isEmpty()) {
                    features.put("pinion-" + join(parent.relativize(bundle), "-"), endpoints);
                }
            }
            return features;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** It stays open, because the schemas of responses are derived on first use. Folders hold no file handles. */
    private static ClassLoader loader(List<Path> bundles) throws IOException {
        List<URL> folders = new ArrayList<>();
        for (Path bundle : bundles) {
            folders.add(bundle.resolve("target/classes").toUri().toURL());
        }
        return new URLClassLoader(folders.toArray(URL[]::new), ShippedEndpoints.class.getClassLoader());
    }

    /** Searches the sources, so that a bundle that is not compiled is an error and not an omission. */
    private static List<Endpoint> read(Path sources, ClassLoader loader) throws IOException {
        List<Endpoint> endpoints = new ArrayList<>();
        for (Path file : files(sources, Integer.MAX_VALUE, ".java")) {
            if (!file.endsWith("Declaration.java") && DECLARES.matcher(Files.readString(file)).find()) {
                endpoints.addAll(declaredBy(join(sources.relativize(file), ".").replaceFirst("\\.java$", ""), loader));
            }
        }
        return endpoints;
    }

    private static List<Endpoint> declaredBy(String className, ClassLoader loader) {
        try {
            Method method = loader.loadClass(className).getDeclaredMethod("declarations");
            method.setAccessible(true);
            List<?> declarations = (List<?>) method.invoke(null);
            return declarations.stream()
                    .map(declaration -> ((Declaration<?>) declaration).unbound())
                    .toList();
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new IllegalStateException(
                    "cannot read the declarations of " + className + "; run ./pinion build first", e);
        }
    }

    private static List<Path> files(Path folder, int depth, String suffix) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(folder, depth)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    private static String join(Path path, String separator) {
        return path.toString().replace(path.getFileSystem().getSeparator(), separator);
    }
}
