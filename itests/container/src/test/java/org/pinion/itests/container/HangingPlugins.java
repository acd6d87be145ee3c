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
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.pinion.itests.testkit.ComponentBundle;
import org.pinion.itests.testkit.TestPeer;

/**
 * Gives a peer plugins that never return and ignore interrupts, in every place where it calls them, and then stops it.
 *
 * @param folder the home of the peer's user
 */
record HangingPlugins(PluginHost host, Path folder) {
    /** The JVM options that the peer needs. */
    static String javaOptions(Path folder) {
        return "-Dpinion.hang.timeout=3 -Duser.home=" + folder;
    }

    void areNamedAndHoldUpNeitherOtherDeploymentsNorTheStop() throws IOException {
        TestPeer peer = host.peer();
        hangInACallAndADeactivation();
        hangInAnActivator();
        hangInARequest();
        hangInAFeatureFromTheShell();
        aKarWhoseConstructorHangsIsReplaced();
        hangInAChangeOfSettings();

        host.awaitProblem("bundle parker does not return from its start");
        host.awaitProblem("bundle caller has not completed a measurement");
        host.awaitProblem("bundle clinger does not return from its stop");
        host.awaitProblem("bundle tuner does not return from a change of its settings");
        assertThat(new SwapPeer(peer, folder).component("informer", "tuner").toString())
                .contains("failed");
        assertThat(host.deployments())
                .contains("tuner.jar, state=FAILED", "clinger.kar, state=FAILED", "sleeper.kar, state=ACTIVE");

        assertThat(peer.stop()).isZero();
        assertThat(peer.log()).containsPattern("stopped without waiting for .*clinger");
        for (String name :
                List.of("parker.jar", "staller.jar", "caller.jar", "tuner.jar", "org.pinion.informer.tuner.cfg")) {
            Files.delete(peer.folder().resolve("deploy").resolve(name));
        }
    }

    private Path bundle(String name, String members, String contract) throws IOException {
        String source = "package %s; public final class Plugin implements %s { %s }".formatted(name, contract, members);
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="%1$s">
                  <implementation class="%1$s.Plugin"/>
                  <service><provide interface="%2$s"/></service>
                </scr:component>
                """.formatted(name, contract);
        Path jar = folder.resolve(name + ".jar");
        String imports = "org.osgi.framework,org.pinion.spi.endpoint,org.pinion.spi.http";
        new ComponentBundle(name, "Plugin", source, imports, component).write(folder.resolve(name), jar);
        return jar;
    }

    private void hangInAnActivator() throws IOException {
        Path jar = bundle("parker", """
                public void start(org.osgi.framework.BundleContext context) { %s }
                public void stop(org.osgi.framework.BundleContext context) {}
                """.formatted(TestPlugin.HANG), "org.osgi.framework.BundleActivator");
        assertThat(host.deploy(TestPlugin.withHeader(jar, "Bundle-Activator", "parker.Plugin")))
                .contains("FAILED", "parker does not return from its start");
    }

    private void hangInARequest() throws IOException {
        Path jar = bundle(
                "staller",
                """
                public java.util.List<org.pinion.spi.endpoint.Endpoint> endpoints() {
                    return java.util.List.of(org.pinion.spi.endpoint.Endpoint.get("Stall", "/stall", "Never responds")
                            .json(this::respond));
                }
                private String respond(org.pinion.spi.endpoint.EndpointCall call) { new java.io.File("%s").mkdir(); %s return ""; }
                """.formatted(folder.resolve("stalled"), TestPlugin.HANG),
                "org.pinion.spi.endpoint.EndpointProvider");
        assertThat(host.deploy(jar)).contains("ACTIVE");
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), host.peer().apiPort())) {
            socket.getOutputStream()
                    .write("GET /stall HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            host.await(() -> String.valueOf(Files.exists(folder.resolve("stalled"))), "true");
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
                .contains("FAILED", "the activation of org.pinion.informer.sleeper");
        assertThat(host.deploy(kar("sleeper", plugin -> plugin))).contains("ACTIVE");
        new SwapPeer(host.peer(), folder).awaitState("informer", "sleeper", "active");
    }

    /** Last, because it keeps Config Admin's only thread. */
    private void hangInAChangeOfSettings() throws IOException {
        assertThat(host.deploy(new TestPlugin(folder, "tuner")
                        .modifying(TestPlugin.HANG)
                        .jar()))
                .contains("ACTIVE");
        Files.writeString(host.peer().folder().resolve("deploy/org.pinion.informer.tuner.cfg"), "volume = 11");
    }
}
