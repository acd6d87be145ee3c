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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Plugins that never return and ignore interrupts. Their threads stay until the peer ends, so it cannot be a shared one. */
@LongTest
class HangingPluginsTest {
    @TempDir
    Path folder;

    private PluginHost host;

    @Test
    void aHangIsNamedAndHoldsUpNeitherOtherDeploymentsNorTheStopNorTheNextStart() throws Exception {
        try (TestPeer peer = new TestPeer("hanging", folder.resolve("peer"))
                .with("CLUSTER_PROFILE", "minimal")
                .init(TestCluster.SECRET, json -> {})
                .with("PINION_JAVA_OPTS", HangingPlugins.javaOptions(folder))) {
            host = new PluginHost(peer.start());
            new HangingPlugins(host, folder).areNamedAndHoldUpNeitherOtherDeploymentsNorTheStop();
            aHangOnTheStartLevelThreadIsLeftOutOfTheNextStart(peer);
            aSignalEndsTheProcessAlthoughNoHangWasDetected(peer);
        }
    }

    /** The framework itself starts the bundles of a feature that was installed in the shell. */
    private void aHangOnTheStartLevelThreadIsLeftOutOfTheNextStart(TestPeer peer) throws IOException {
        Files.delete(peer.folder().resolve("daemon.log"));
        peer.startWithoutWaiting();
        host.await(peer::log, "bundle blocker does not return");
        assertThat(peer.stop()).isZero();

        // For the last step, this start detects nothing.
        peer.with("PINION_JAVA_OPTS", "-Dpinion.hang.timeout=3600 -Dpinion.stop.timeout=20 -Duser.home=" + folder)
                .start();
        host.awaitProblem("bundle blocker is left out");
        assertThat(host.deployments()).contains("sleeper.kar, state=ACTIVE").doesNotContain("clinger", "caller");
        assertThat(host.shell("bundle:list -s")).doesNotContain("clinger", "caller");
    }

    /** The plugin blocks first the framework's stop, and then the JVM's. */
    private void aSignalEndsTheProcessAlthoughNoHangWasDetected(TestPeer peer) throws IOException {
        assertThat(host.deploy(new TestPlugin(folder, "limpet")
                        .activating(
                                "Runtime.getRuntime().addShutdownHook(new Thread(() -> {" + TestPlugin.HANG + "}));")
                        .deactivating(TestPlugin.HANG)
                        .jar()))
                .contains("ACTIVE");

        assertThat(peer.stop()).isOne();

        assertThat(peer.log())
                .contains(
                        "these bundles, which did not stop in time: limpet\n", "the process has not ended within 20 s")
                .doesNotContain("bundle limpet does not return");
    }
}
