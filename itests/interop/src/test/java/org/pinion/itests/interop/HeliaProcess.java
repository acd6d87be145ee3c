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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.NodePackages;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** A Node process that runs one Helia node at a time. The commands are in {@code node/helia/helia.mjs}. */
final class HeliaProcess implements AutoCloseable {
    private final int port = TestPeer.freePort();
    private final Path packages;
    private final ForeignProcess process;

    /** Skips the test unless {@code HELIA_HOME} names a folder with the packages of {@code node/helia/package.json}. */
    HeliaProcess(Path folder) throws IOException {
        String home = System.getenv().getOrDefault("HELIA_HOME", "");
        NodePackages.skipIf("Helia against a running peer", home.isEmpty() ? "no Helia; set HELIA_HOME" : "");
        Path node = ForeignProcess.find("NODE_BIN", "node")
                .orElseThrow(() -> new AssertionError("Helia needs Node 22.19 or newer on the PATH or in NODE_BIN"));
        Files.createDirectories(folder);
        packages = Files.createSymbolicLink(
                folder.resolve("node_modules"), Path.of(home, "node_modules").toAbsolutePath());
        try (InputStream script = HeliaProcess.class.getResourceAsStream("/node/helia/helia.mjs")) {
            Files.copy(script, folder.resolve("helia.mjs"));
        }
        process = ForeignProcess.start(folder, Map.of(), List.of(node.toString(), "helia.mjs", String.valueOf(port)));
    }

    void awaitReady() {
        process.awaitLine("ready", Duration.ofSeconds(60));
    }

    /** Runs a command, which has to succeed, and returns its result. */
    JsonNode call(String command, Map<String, ?> arguments) throws IOException, InterruptedException {
        String query = arguments.entrySet().stream()
                .map(each ->
                        each.getKey() + "=" + URLEncoder.encode(each.getValue().toString(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        Rest.Answer answer = Rest.send("POST", port, "/" + command + "?" + query);
        assertThat(answer.status())
                .as(() -> command + ": " + answer.body() + "\n" + process.log())
                .isEqualTo(200);
        return Member.JSON.readTree(answer.body());
    }

    @Override
    public void close() throws IOException {
        process.close();
        Files.delete(packages);
    }
}
