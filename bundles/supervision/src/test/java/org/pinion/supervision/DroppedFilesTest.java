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
package org.pinion.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DroppedFilesTest {

    @TempDir
    Path dir;

    private final FakeFramework framework = new FakeFramework();
    private Path deploy;

    @BeforeEach
    void makeFolder() throws IOException {
        deploy = Files.createDirectory(dir.resolve("deploy"));
        framework.property("pinion.dir", dir.toString());
    }

    private static byte[] jar(Path file) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        new JarOutputStream(Files.newOutputStream(file), manifest).close();
        return Files.readAllBytes(file);
    }

    private String reason(String name) {
        return assertThatThrownBy(() -> DroppedFiles.check(deploy.resolve(name)))
                .actual()
                .getMessage();
    }

    @Test
    void whatIsNoBundleIsNamedWithItsReason() throws IOException {
        byte[] plain = jar(deploy.resolve("plain.jar"));
        Files.write(deploy.resolve("half.jar"), Arrays.copyOf(plain, plain.length / 2));
        Files.writeString(deploy.resolve("page.jar"), "<html>404 Not Found</html>");
        Files.writeString(deploy.resolve("notes.txt"), "mine");
        Files.createDirectory(deploy.resolve("target"));

        assertThat(reason("plain.jar")).contains("no Bundle-SymbolicName");
        assertThat(reason("half.jar")).contains("is incomplete");
        assertThat(reason("page.jar")).contains("not a jar");
        assertThat(reason("notes.txt")).contains("end in .jar");
        assertThat(reason("target")).contains("folder");
    }

    @Test
    void whatIsStillCopiedAndWhatOthersReadIsLeftAlone() throws IOException {
        Files.writeString(deploy.resolve(".weather.jar"), "half");
        Files.writeString(deploy.resolve("org.example.cfg"), "a=b");
        Files.writeString(deploy.resolve("new.jar"), "half");

        assertThat(DroppedFiles.names(deploy)).containsExactly("new.jar");
    }

    @Test
    void aCopyThatFailsChangesNothing() throws IOException {
        DroppedFiles files = new DroppedFiles(framework.context());
        files.put("a.kar", Files.writeString(dir.resolve("source"), "first"));

        assertThatThrownBy(() -> files.put("a.kar", dir.resolve("missing"))).hasMessageContaining("cannot copy");
        assertThatThrownBy(() -> files.put("../a.kar", dir.resolve("source"))).hasMessageContaining("plain name");
        assertThat(deploy.toFile().list()).containsExactly("a.kar");
        assertThat(deploy.resolve("a.kar")).hasContent("first");
    }
}
