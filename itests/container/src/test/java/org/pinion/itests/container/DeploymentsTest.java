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
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** KAR files, features and Maven repositories on one peer, whose user has a home with a Maven repository and a settings.xml. */
class DeploymentsTest {
    @TempDir
    static Path folder;

    private static TestPeer peer;
    private static PluginHost host;

    @BeforeAll
    static void start() throws IOException {
        peer = new TestPeer("plugins", folder.resolve("peer"))
                .with("CLUSTER_PROFILE", "minimal")
                .init(TestCluster.SECRET, json -> {})
                .with("PINION_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Duser.home=" + folder);
        host = new PluginHost(peer.start());
        assertThat(host.shell("bundle:list -t 0 -s")).doesNotContain("karaf.kar", "url.wrap");
    }

    @AfterAll
    static void stop() {

        peer.close();
    }

    /** Every such KAR has the same versions. Its plugin writes the text of its library to the file {@code name}. */
    private static TestKar kar(String name, String text, UnaryOperator<TestPlugin> change) throws IOException {
        String library = name + "lib";
        TestPlugin plugin = new TestPlugin(folder, name)
                .importing(library)
                .writing(folder.resolve(name), TestKar.libraryText(library));
        return new TestKar(name, "1.0.0")
                .library(folder, library, text)
                .bundle(change.apply(plugin).jar());
    }

    private static String deployWeather(String text, UnaryOperator<TestPlugin> change) throws IOException {
        return host.deploy(kar("weather", text, change).write(folder.resolve("weather.kar")));
    }

    @Test
    void aKarIsUpdatedFailsGoesBackAndIsRemovedWithoutTouchingOtherBundles() throws Exception {
        host.shell("bundle:stop org.pinion.informer.tags");
        Object components = new SwapPeer(peer, folder).components();

        assertThat(deployWeather("sun", plugin -> plugin)).contains("ACTIVE");
        assertThat(folder.resolve("weather")).hasContent("sun");
        assertThat(host.shell("kar:list")).contains("weather");
        assertThat(deployWeather("rain", plugin -> plugin.activating("throw new Exception(\"flooded\");")))
                .contains("FAILED", "flooded");
        assertThat(folder.resolve("weather")).hasContent("rain");
        assertThat(deployWeather("fog", plugin -> plugin.importing("org.nowhere")))
                .contains("FAILED", "org.nowhere");
        host.awaitProblem("weather.kar is not active.*org.nowhere");
        assertThat(deployWeather("sun", plugin -> plugin)).contains("ACTIVE");
        assertThat(folder.resolve("weather")).hasContent("sun");
        host.undeploy("weather.kar");

        assertThat(host.deployments() + host.shell("bundle:list -s; kar:list; feature:repo-list"))
                .doesNotContain("weather");
        assertThat(new SwapPeer(peer, folder).components()).isEqualTo(components);
        host.shell("bundle:start org.pinion.informer.tags");
        new SwapPeer(peer, folder).awaitState("informer", "tags", "active");
    }

    @Test
    void aJarFailsAndGoesBack() throws Exception {
        Path good = new TestPlugin(folder, "single").jar();

        assertThat(host.deploy(good)).contains("ACTIVE");
        assertThat(host.deploy(new TestPlugin(folder, "single")
                        .importing("org.nowhere")
                        .jar()))
                .contains("FAILED", "org.nowhere");
        assertThat(host.deploy(good)).contains("ACTIVE");
        assertThat(host.deployments()).contains("single.jar, state=ACTIVE");
        host.undeploy("single.jar");

        assertThat(host.shell("bundle:list -s")).doesNotContain("single");
    }
}
