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

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.osgi.FileResource;
import aQute.bnd.osgi.Jar;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Manifest;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The comparison by which {@link LastReleaseTest} checks the contracts notices each kind of change. */
class ContractsTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            interface Api {}                       | interface Api { void run(); }           | 2.0.0
            class Api { public void run() {} }     | class Api {}                            | 2.0.0
            class Api { public void run(int a) {} }| class Api { public void run(long a) {} }| 2.0.0
            class Api {}                           | final class Api {}                      | 2.0.0
            record Api(int a) {}                   | record Api(int a, int b) {}             | 2.0.0
            class Api {}                           | class Api { public void run() {} }      | 1.1.0
            class Api {}                           | class Api { public interface More {} }  | 1.1.0
            interface Api { int LIMIT = 1; }       | interface Api { int LIMIT = 2; }        | 1.0.1
            """)
    void aChangeNeedsItsVersion(String before, String after, String needed) throws Exception {
        List<Path> older = List.of(bundle("api", "1.0.0", before));

        assertThat(ContractBaseline.violations(older, List.of(bundle("api", "1.0.0", after))))
                .singleElement()
                .asString()
                .contains("package api changed", "from 1.0.0 to " + needed);
        assertThat(ContractBaseline.violations(older, List.of(bundle("api", needed, after))))
                .isEmpty();
    }

    @Test
    void aPackageThatIsNoLongerExportedIsABreak() throws Exception {
        Path kept = bundle("api", "1.0.0", "class Api {}");
        Path gone = bundle("gone", "1.0.0", "class Api {}");

        assertThat(ContractBaseline.violations(List.of(kept, gone), List.of(kept)))
                .containsExactly("package gone is no longer exported, which breaks its users");
    }

    @Test
    void aMethodThatIsInheritedFromAnotherBundleCounts() throws Exception {
        Path base = bundle("base", "1.0.0", "class Api { public void run() {} }");
        Path older = bundle("api", "1.0.0", "class Api extends base.Api {}", base);
        Path newerBase = bundle("base", "2.0.0", "class Api {}");

        assertThat(ContractBaseline.violations(List.of(base, older), List.of(newerBase, older)))
                .singleElement()
                .asString()
                .contains("package api changed (MAJOR)", "run()");
    }

    /** A bundle that exports one package with the public type {@code Api}. */
    private Path bundle(String name, String version, String type, Path... classPath) throws Exception {
        Path own = Files.createTempDirectory(folder, name);
        Path source = Files.writeString(own.resolve("Api.java"), "package " + name + "; public " + type);
        String libraries = classPath.length == 0 ? own.toString() : classPath[0].toString();
        String[] arguments = {"--release", "17", "-proc:none", "-cp", libraries, "-d", own.toString(), source.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
        try (Jar jar = new Jar(name)) {
            for (File file : own.resolve(name).toFile().listFiles()) {
                jar.putResource(name + "/" + file.getName(), new FileResource(file));
            }
            Manifest manifest = new Manifest();
            manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
            manifest.getMainAttributes().putValue("Export-Package", name + ";version=" + version);
            jar.setManifest(manifest);
            Path file = own.resolve("bundle.jar");
            jar.write(file.toFile());
            return file;
        }
    }
}
