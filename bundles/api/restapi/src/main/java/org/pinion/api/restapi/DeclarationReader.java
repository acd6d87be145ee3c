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
package org.pinion.api.restapi;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;

/** Reads the endpoints of a shipped bundle without a peer, for the build and for tests. */
public final class DeclarationReader {
    /**
     * How a class file spells a method without parameters that returns a list of declarations. Only such classes are loaded, because
     * reflection on the others would need every library of every bundle.
     */
    private static final String SIGNATURE =
            "()Ljava/util/List<L" + Declaration.class.getName().replace('.', '/') + "<";

    private DeclarationReader() {}

    /**
     * Calls the static method {@code declarations()} of each class that has one, in the order of their names.
     *
     * @param bundle a jar, or a folder of classes
     * @param loader finds the bundle's classes and those that they use
     * @return endpoints whose handlers fail
     */
    public static List<Endpoint> read(Path bundle, ClassLoader loader) throws IOException {
        if (Files.isDirectory(bundle)) {
            return readClasses(bundle, loader);
        }
        try (FileSystem jar = FileSystems.newFileSystem(bundle)) {
            return readClasses(jar.getPath("/"), loader);
        }
    }

    private static List<Endpoint> readClasses(Path root, ClassLoader loader) throws IOException {
        List<Endpoint> endpoints = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted().toList()) {
                String name = root.relativize(file)
                        .toString()
                        .replace(root.getFileSystem().getSeparator(), ".");
                if (name.startsWith("org.pinion.")
                        && name.endsWith(".class")
                        && Files.readString(file, StandardCharsets.ISO_8859_1).contains(SIGNATURE)) {
                    endpoints.addAll(declaredBy(name.substring(0, name.lastIndexOf('.')), loader));
                }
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
            throw new IllegalStateException("cannot call " + className + ".declarations(): " + e, e);
        }
    }
}
