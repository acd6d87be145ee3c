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
package org.pinion.cli.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleWiring;

/** Fails when a JDK refuses the reflective access of {@link LoadedClasses}, which would only make every start slower. */
class LoadedClassesTest {
    @Test
    @Timeout(60)
    void loadedClassesAreLinkedAndOthersAreNotLoaded() throws Exception {
        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--add-opens=java.base/java.lang=ALL-UNNAMED", // as the start script does
                        "-Xlog:class+init=info",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Training.class.getName())
                .redirectErrorStream(true)
                .start();
        try {
            List<String> verified = new String(java.getInputStream().readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.contains("class verification for"))
                    .toList();

            assertThat(java.waitFor()).isZero();
            assertThat(verified)
                    .anyMatch(line -> line.contains(Loaded.class.getName()))
                    .noneMatch(line -> line.contains(NeverLoaded.class.getName()));
        } finally {
            java.destroyForcibly();
        }
    }

    static final class Loaded {}

    static final class NeverLoaded {}

    /** A training run with one bundle of two classes. Linking verifies a class, which the JVM logs. */
    static final class Training {
        private static final String OUTER = "org.pinion.cli.launcher.LoadedClassesTest$";

        public static void main(String[] arguments) throws ClassNotFoundException {
            ClassLoader loader = Training.class.getClassLoader();
            loader.loadClass(OUTER + "Loaded");
            String folder = OUTER.replace('.', '/');
            List<String> files = List.of(folder + "Loaded.class", folder + "NeverLoaded.class");
            BundleWiring wiring =
                    answering(BundleWiring.class, Map.of("getClassLoader", loader, "listResources", files));
            LoadedClasses.link(answering(Bundle.class, Map.of("adapt", wiring, "getBundleId", 1L)));
        }

        private static <T> T answering(Class<T> type, Map<String, Object> results) {
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (proxy, method, arguments) -> results.get(method.getName())));
        }

        private Training() {}
    }
}
