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
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Plugins that never return and ignore interrupts. Their threads stay until the peer ends, so it cannot be a shared one. */
class HangingPluginsTest {
    @TempDir
    Path folder;

    private PluginHost host;

    @Test
    void aHangIsNamedAndHoldsUpNeitherOtherDeploymentsNorTheStopNorTheNextStart() throws Exception {
        try (TestPeer peer = new TestPeer("hanging", folder.resolve("peer"))
                .with("CLUSTER_PROFILE", "minimal")
                .init(TestCluster.SECRET, json -> {})
                .with("PINION_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Dpinion.hang.timeout=3 -Duser.home=" + folder)) {
            host = new PluginHost(peer.start());
            hangInACallAndADeactivation();
            hangInAFeatureFromTheShell();
            aKarWhoseConstructorHangsIsReplaced();
            host.awaitProblem("bundle caller does not return from caller.Plugin.measure");
            host.awaitProblem("bundle clinger does not return from clinger.Plugin.deactivate");
            assertThat(new SwapPeer(peer, folder)
                            .component("informer", "caller")
                            .toString())
                    .contains("failed");
            assertThat(host.deployments()).contains("caller.jar, state=FAILED", "clinger.kar, state=FAILED");

            assertThat(peer.stop()).isZero();
            assertThat(peer.log()).containsPattern("stopped without waiting for .*clinger");
            Files.delete(peer.folder().resolve("deploy/caller.jar"));
            aHangOnTheStartLevelThreadIsLeftOutOfTheNextStart(peer);
        }
    }

    private Path kar(String name, UnaryOperator<TestPlugin> change) throws IOException {
        return new TestKar(name, "1.0.0")
                .bundle(change.apply(new TestPlugin(folder, name)).jar())
                .write(folder.resolve(name + ".kar"));
    }

    private void hangInACallAndADeactivation() throws IOException {
        host.deploy(new TestPlugin(folder, "caller").measuring(TestPlugin.HANG).jar());
        assertThat(host.deploy(kar("clinger", plugin -> plugin.deactivating(TestPlugin.HANG))))
                .contains("ACTIVE");
        Files.delete(host.peer().folder().resolve("deploy/clinger.kar"));
    }

    private void hangInAFeatureFromTheShell() throws IOException {
        String url = new TestKar("blocker", "1.0.0")
                .bundle(new TestPlugin(folder, "blocker")
                        .activating(TestPlugin.HANG)
                        .jar())
                .installInto(folder.resolve(".m2/repository"));
        host.shell("feature:repo-add -i " + url);
    }

    private void aKarWhoseConstructorHangsIsReplaced() throws IOException {
        assertThat(host.deploy(kar("sleeper", plugin -> plugin.activating(TestPlugin.HANG))))
                .contains("FAILED", "sleeper.Plugin.<init>");
        assertThat(host.deploy(kar("sleeper", plugin -> plugin))).contains("ACTIVE");
        new SwapPeer(host.peer(), folder).awaitState("informer", "sleeper", "active");
    }

    /** The framework itself starts the bundles of a feature that was installed in the shell. */
    private void aHangOnTheStartLevelThreadIsLeftOutOfTheNextStart(TestPeer peer) throws IOException {
        Files.delete(peer.folder().resolve("daemon.log"));
        peer.startWithoutWaiting();
        host.await(peer::log, "bundle blocker does not return");
        assertThat(peer.stop()).isZero();

        peer.start();
        host.awaitProblem("bundle blocker is left out");
        assertThat(host.deployments()).contains("sleeper.kar, state=ACTIVE").doesNotContain("clinger", "caller");
        assertThat(host.shell("bundle:list -s")).doesNotContain("clinger", "caller");
    }
}
