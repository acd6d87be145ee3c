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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.pinion.itests.testkit.NodePackages;
import org.pinion.itests.testkit.Program;

/** The public compliance suite of the pinning service API, from npm. It removes all pins of its token. */
final class ComplianceSuite {
    private static final int CANNOT_BE_FETCHED = 69;

    /** The suite limits its own rate, and takes a minute and a half on an idle machine. */
    private static final Duration LIMIT = Duration.ofMinutes(6);

    private ComplianceSuite() {}

    /** Runs all checks against a port on loopback, or skips the test if the suite cannot be fetched. */
    static void assertPasses(Path folder, int port, String token) throws IOException {
        Path kubo = Binaries.kubo();
        Path work = Files.createDirectories(folder);
        Path script = work.resolve("pinning-compliance.sh");
        try (InputStream in = ComplianceSuite.class.getResourceAsStream("/node/pinning-compliance.sh")) {
            Files.write(script, in.readAllBytes());
        }

        Program.Result result = Program.script(
                LIMIT,
                Map.of("KUBO_BINARY", kubo.toString(), "IPFS_TELEMETRY", "off"),
                work,
                "bash '%s' '%s' http://127.0.0.1:%d '%s'".formatted(script, work, port, token));
        NodePackages.skipIf(
                "the pinning service's compliance suite",
                result.exitCode() == CANNOT_BE_FETCHED ? "npm cannot fetch it" : "");
        JsonNode report =
                Member.JSON.readTree(work.resolve("docs/127.0.0.1.json").toFile());
        assertThat(report.path("failed").asInt(-1))
                .as(result.out() + result.err() + reports(work))
                .isZero();
        assertThat(report.path("passed").asInt()).isPositive();
    }

    private static String reports(Path work) throws IOException {
        StringBuilder text = new StringBuilder();
        try (var files = Files.list(work.resolve("docs"))) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }
}
