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

import aQute.bnd.osgi.Builder;
import aQute.bnd.osgi.Jar;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import javax.tools.ToolProvider;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** A sample with one source file, which javac and bnd build in the test's process. */
record SampleBundle(String name, String packageName, String className) {
    static final SampleBundle GREETER = new SampleBundle("greeter", "greeter", "Greeter");
    static final SampleBundle NOTICES = new SampleBundle("notices", "notices", "Notices");
    static final SampleBundle FILE_API = new SampleBundle("file-api", "files", "FileApi");

    Path source() {
        return Path.of("samples", name, "src/main/java/org/example", packageName, className + ".java");
    }

    /** Builds the bundle below {@code work}, moves it into the peer's {@code deploy} folder, and returns its path there. */
    Path deploy(TestPeer peer, Path work) throws Exception {
        Path deploy = Files.createDirectories(peer.folder().resolve("deploy"));
        Path hidden = deploy.resolve("." + name + ".jar");
        build(Files.createDirectories(work.resolve(name)), hidden);
        return Files.move(hidden, deploy.resolve(name + ".jar"), StandardCopyOption.ATOMIC_MOVE);
    }

    void build(Path classes, Path jar) throws Exception {
        String classPath = System.getProperty("java.class.path");
        int code = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", classes.toString(), "-cp", classPath, source().toString());
        assertThat(code).isZero();
        try (Builder builder = new Builder()) {
            builder.setClasspath(new File[] {Program.bundle("org.pinion.spi").toFile()});
            Jar content = new Jar(classes.toFile());
            Jar resources =
                    new Jar(Path.of("samples", name, "src/main/resources").toFile());
            builder.addClose(resources);
            content.addAll(resources);
            builder.setJar(content);
            builder.setProperty("Bundle-SymbolicName", name);
            builder.setProperty("-noimportjava", "true");
            content.setManifest(builder.calcManifest());
            assertThat(builder.getErrors()).isEmpty();
            content.write(jar.toFile());
        }
    }
}
