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
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.matcher.ElementMatchers;

/**
 * A Java agent that holds the constructors of some classes in a peer until the test lets them pass. A gate is a file that is named
 * after its class. It is empty until a constructor has reached it, and is opened by deleting it.
 */
public final class StartGates {
    private static final String PROPERTY = "pinion.test.gates";

    private final Path folder;

    /** Closes a gate for each of the classes. */
    StartGates(Path folder, List<String> classes) throws IOException {
        this.folder = Files.createDirectories(folder);
        for (String name : classes) {
            Files.createFile(folder.resolve(name));
        }
    }

    /** The options that load the agent into a JVM. */
    String javaOptions() throws IOException {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue("Premain-Class", StartGates.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Stream.of(StartGates.class, Advice.class)
                        .map(type -> type.getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toString())
                        .collect(Collectors.joining(" ")));
        Path jar = folder.resolveSibling("gates.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return "-javaagent:" + jar + " -D" + PROPERTY + "=" + folder;
    }

    List<String> closed() {
        return List.of(folder.toFile().list());
    }

    /** The closed gates at which a constructor waits. */
    List<String> reached() {
        return closed().stream()
                .filter(name -> folder.resolve(name).toFile().length() > 0)
                .toList();
    }

    void open(String name) throws IOException {
        Files.delete(folder.resolve(name));
    }

    public static void premain(String arguments, Instrumentation instrumentation) {
        List<String> gated =
                List.of(Path.of(System.getProperty(PROPERTY)).toFile().list());
        new AgentBuilder.Default()
                .disableClassFormatChanges()
                .ignore(type -> !gated.contains(type.getName()))
                .type(ElementMatchers.any())
                .transform((builder, type, loader, module, domain) ->
                        builder.visit(Advice.to(Gate.class).on(ElementMatchers.isConstructor())))
                .installOn(instrumentation);
    }

    /** Inlined into classes of bundles, which see only the JDK. */
    static final class Gate {
        @Advice.OnMethodEnter
        static void pass(@Advice.Origin("#t") String type) throws IOException, InterruptedException {
            Path gate = Path.of(System.getProperty(PROPERTY), type);
            if (Files.exists(gate)) {
                Files.writeString(gate, "reached");
            }
            while (Files.exists(gate)) {
                Thread.sleep(50);
            }
        }
    }
}
