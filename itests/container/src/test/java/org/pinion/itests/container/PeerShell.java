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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import org.pinion.cli.launcher.ShellClient;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** Does what {@code ipfs-cluster-service shell -c} does, with the same client but without a JVM for each line. */
final class PeerShell {
    private PeerShell() {}

    static Program.Result run(TestPeer peer, String line) {
        return assertTimeoutPreemptively(Duration.ofMinutes(2), () -> send(peer, line), () -> line + "\n" + peer.log());
    }

    private static Program.Result send(TestPeer peer, String line) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (ShellClient shell = ShellClient.connect(peer.folder())) {
            int status = shell.run(line, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
            return new Program.Result(status, out.toString(UTF_8), err.toString(UTF_8));
        }
    }
}
