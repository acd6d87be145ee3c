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

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.pinion.itests.testkit.Program;

/** Runs scripts with the functions of places.sh, in namespaces that end with them. */
final class Places {
    static final Path DEPLOY =
            Path.of("..", "..", "etc", "deploy").toAbsolutePath().normalize();
    private static final Duration LIMIT = Duration.ofMinutes(8);

    private Places() {}

    /** Skips the test unless a command succeeds in a new network namespace. */
    static void assume(Path folder, String command) {
        Program.Result tried = Program.script(LIMIT, Map.of(), folder, "unshare --net --mount " + command);
        assumeTrue(tried.exitCode() == 0, "network namespaces are not allowed here: " + tried.err());
    }

    static String run(Path folder, String script) throws IOException {
        try (InputStream functions = Places.class.getResourceAsStream("/namespaces/places.sh")) {
            Files.write(folder.resolve("places.sh"), functions.readAllBytes());
        }
        Files.writeString(folder.resolve("script.sh"), ". \"$WORK/places.sh\"\n" + script);
        Map<String, String> environment = Map.of(
                "WORK", folder.toString(),
                "FILES", DEPLOY.resolve("docker").toString(),
                "PROGRAMS", Program.distribution().resolve("bin").toString());
        return Program.script(
                        LIMIT,
                        environment,
                        folder,
                        "exec unshare --net --mount --pid --fork --kill-child --mount-proc bash \"$WORK/script.sh\"")
                .expectSuccess();
    }
}
