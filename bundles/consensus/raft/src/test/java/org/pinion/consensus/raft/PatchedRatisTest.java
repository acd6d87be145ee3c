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
package org.pinion.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.URL;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fails when an upgrade of Ratis changes a class that this bundle replaces, extends or reaches into. */
class PatchedRatisTest {
    @ParameterizedTest
    @CsvSource({
        "util/AtomicFileOutputStream, c89e04d9d5e989e6",
        "server/impl/RaftServerImpl, 155c0da2d94ab5c4",
        "server/impl/LeaderStateImpl, 469c7b0751e4a3f2",
        "util/AwaitForSignal, e8d353dfb28dafd0",
        "server/leader/LogAppenderDefault, eaef6d9cfc2c28a4",
        "server/leader/LogAppenderBase, 07533bcbe5ba6d7c",
        "server/leader/LogAppender, 0f47ef0e677d0503"
    })
    void theClassIsTheOneThatThePatchWasWrittenFor(String name, String sha256Prefix) throws Exception {
        List<URL> published =
                Collections.list(getClass().getClassLoader().getResources("org/apache/ratis/" + name + ".class"))
                        .stream()
                        .filter(url -> url.getPath().matches(".*/ratis-[^/]*\\.jar!/.*"))
                        .toList();
        assertThat(published).as("%s in the jars of Ratis", name).hasSize(1);

        try (InputStream bytes = published.get(0).openStream()) {
            assertThat(HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes.readAllBytes())))
                    .as("Ratis has changed %s: review the patch as DEPENDENCIES.md says, then update the hash", name)
                    .startsWith(sha256Prefix);
        }
    }
}
