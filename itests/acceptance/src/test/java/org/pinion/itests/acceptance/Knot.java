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
package org.pinion.itests.acceptance;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.TestPeer;

/** Knot DNS on loopback, as the primary server of {@code pinion.test}. It accepts dynamic updates with {@link #KEY}. */
final class Knot implements AutoCloseable {
    private static final String SECRET =
            Base64.getEncoder().encodeToString("k".repeat(32).getBytes(StandardCharsets.US_ASCII));
    static final String KEY = "hmac-sha256:acme:" + SECRET;

    private final int port = TestPeer.freePort();
    private final Path zone;
    private final ForeignProcess server;

    /** Skips the test unless knotd is on the PATH. {@code records} are further lines of the zone file. */
    Knot(Path folder, String... records) throws IOException {
        Optional<Path> program = ForeignProcess.find("KNOT_BIN", "knotd");
        Assumptions.assumeTrue(program.isPresent(), "no knotd; install Debian's package knot or set KNOT_BIN");
        zone = Files.writeString(
                Files.createDirectories(folder).resolve("pinion.test.zone"), """
                $TTL 60
                @ SOA ns operator 1 60 60 600 1
                @ NS ns
                ns A 127.0.0.1
                """ + String.join("\n", records) + "\n");
        Path config = Files.writeString(folder.resolve("knot.conf"), """
                server:
                    listen: 127.0.0.1@%1$d
                    rundir: %2$s
                log:
                  - target: stderr
                    any: info
                database:
                    storage: %2$s
                key:
                  - id: acme
                    algorithm: hmac-sha256
                    secret: %3$s
                acl:
                  - id: updates
                    key: acme
                    action: update
                zone:
                  - domain: pinion.test
                    storage: %2$s
                    acl: updates
                """.formatted(port, folder, SECRET));
        server = ForeignProcess.start(folder, Map.of(), List.of(program.get().toString(), "-c", config.toString()));
        server.awaitLine("loaded, serial", Duration.ofSeconds(60));
    }

    int port() {
        return port;
    }

    /** The zone file, which the server rewrites after each update. */
    String zone() throws IOException {
        return Files.readString(zone);
    }

    @Override
    public void close() {
        server.close();
    }
}
