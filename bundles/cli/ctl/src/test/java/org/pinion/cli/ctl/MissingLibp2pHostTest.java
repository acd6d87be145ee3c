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
package org.pinion.cli.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** ctl on a class path without a libp2p host, whatever the class path of this test has. */
class MissingLibp2pHostTest {
    private static final String ADDRESS =
            "/ip4/127.0.0.1/tcp/1/p2p/12D3KooWDpJ7As7BWAwRMfu1VU2WCqNjvq387JEYKDBj4kx6nXTN";

    @Test
    void anAddressOfLibp2pIsRefusedWithTheNameOfTheMissingJar() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (URLClassLoader loader = withoutHostFactory()) {
            Class<?> type = loader.loadClass(Ctl.class.getName());
            Object ctl = type.getConstructor(PrintStream.class, PrintStream.class, Map.class, Clock.class)
                    .newInstance(
                            new PrintStream(out, true, UTF_8),
                            new PrintStream(err, true, UTF_8),
                            Map.of(),
                            Clock.systemUTC());
            Object words = new String[] {"--host", ADDRESS, "id"};

            assertThat(type.getMethod("run", String[].class).invoke(ctl, words)).isEqualTo(1);
        }
        assertThat(err.toString(UTF_8))
                .startsWith("error ")
                .contains("org.pinion.libp2p.host")
                .hasLineCount(1);
        assertThat(out.toString(UTF_8)).isEmpty();
    }

    private static URLClassLoader withoutHostFactory() throws IOException {
        List<URL> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(entries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            public Enumeration<URL> findResources(String name) throws IOException {
                return name.endsWith(".HostFactory") ? Collections.emptyEnumeration() : super.findResources(name);
            }
        };
    }
}
