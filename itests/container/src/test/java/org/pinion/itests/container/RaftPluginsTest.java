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

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;

/** A private Raft cluster of a founder and an invited peer installs a plugin and swaps a component. */
@LongTest
class RaftPluginsTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir
    Path folder;

    @Test
    void bothMembersInstallAPluginAndSwapTheirTracker() throws Exception {
        Path jar = folder.resolve("greeter.jar");
        SampleBundle.GREETER.build(Files.createDirectories(folder.resolve("greeter")), jar);
        try (TestPeer founder = new TestPeer("founder", folder.resolve("founder"));
                TestPeer invited = new TestPeer("invited", folder.resolve("invited"))) {
            founder.service("init", "--private", "--plugins", "--consensus", "raft")
                    .expectSuccess();
            founder.configure(json -> {})
                    .with("CLUSTER_USERS_INITIALTOKEN", SharedClusters.ADMIN_TOKEN)
                    .with("CLUSTER_TOKEN", SharedClusters.ADMIN_TOKEN)
                    .start();
            String invitation = founder.ctl("peers", "invite").expectSuccess().strip();
            invited.service("init", "--plugins", "--join", invitation).expectSuccess();
            invited.configure(json -> {})
                    .with("CLUSTER_TOKEN", SharedClusters.ADMIN_TOKEN)
                    .start();

            founder.ctlWithin(LIMIT, "plugins", "add", jar.toString()).expectSuccess();

            for (TestPeer peer : List.of(founder, invited)) {
                Await.until(
                        peer.name() + " runs the plugin",
                        LIMIT,
                        () -> peer.ctl("greet", "Ada").out().contains("Ada") ? "" : "not yet",
                        peer::log);
            }
            assertThat(invited.ctlWithin(LIMIT, "peers", "swap", "pintracker", "map")
                            .expectSuccess())
                    .contains("2 of 2");
        }
    }
}
