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
package org.pinion.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files, names and settings that administrators give to {@code plugins add}. */
class PluginInputTest {
    @ParameterizedTest
    @CsvSource({
        "greeter.jar,greeter",
        "Greeter-1.0-SNAPSHOT.JAR,greeter",
        "load-informer-2.kar,load-informer",
        "greeter (1).jar,greeter",
        "s3-api_1.2.0.jar,s3-api",
        "auth-2fa.jar,auth-2fa"
    })
    void theVersionsOfAFileHaveOneName(String file, String name) {
        assertThat(PluginFile.defaultName(file)).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "..", "../x", "a/b", ".upload", "a b"})
    void aNameCannotLeaveItsFolder(String name) {
        assertThatThrownBy(() -> PluginRevision.checkName(name)).hasMessageContaining("--name");
    }

    @Test
    void aFileThatIsNoPluginIsRefusedWithTheReason(@TempDir Path folder) throws IOException {
        Path page = Files.writeString(folder.resolve("page.jar"), "<html>");
        Path library = folder.resolve("library.jar");
        new JarOutputStream(Files.newOutputStream(library), new Manifest()).close();

        assertThatThrownBy(() -> PluginFile.inspect(page, "page.jar")).hasMessageStartingWith("page.jar is not a jar");
        assertThatThrownBy(() -> PluginFile.inspect(library, "library.jar")).hasMessageContaining("neither a bundle");
    }

    @Test
    void settingsAreMergedAndKeepTheirText() {
        PluginSettings first = PluginSettings.parse(List.of("api.a.pin=007", "api.a.count=3", "api.a.old=x"));
        PluginSettings both = first.with(PluginSettings.parse(List.of("api.a.old=null", "api.a.tls.key=a=\"b")));

        assertThat(both.asSection()).isEqualTo("{\"count\":3,\"pin\":\"007\",\"tls.key\":\"a=\\\"b\"}");
        assertThatThrownBy(() -> PluginSettings.parse(List.of("password=secret")))
                .hasMessageNotContaining("secret");
    }
}
