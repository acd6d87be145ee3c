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
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.configureConsole;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.doNotModifyLogConfiguration;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.editConfigurationFilePut;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.features;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.karafDistributionConfiguration;
import static org.ops4j.pax.exam.karaf.options.KarafDistributionOption.keepRuntimeFolder;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.io.TempDir;
import org.ops4j.pax.exam.CoreOptions;
import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.TestAddress;
import org.ops4j.pax.exam.TestContainer;
import org.ops4j.pax.exam.TestProbeBuilder;
import org.ops4j.pax.exam.spi.PaxExamRuntime;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.PeerStarts;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Pinion as the author of a Karaf application tests it: Pax Exam boots its feature in a stock Karaf, and calls a probe bundle there. */
class PaxExamTest {
    private static final Duration LIMIT = Duration.ofSeconds(180);

    @TempDir
    Path folder;

    @Test
    @EnabledForJreRange(
            maxVersion = 23,
            disabledReason = "a stock Karaf needs a security manager, which Java 24 removed")
    void aProbeBundlePinsThroughTheExportedContractsAndUsesEachDeployer() throws Exception {
        TestPeer peer = new TestPeer("guest", folder.resolve("peer")).init(TestCluster.SECRET, json -> {});
        ExamSystem exam = PaxExamRuntime.createTestSystem(options(peer));
        TestProbeBuilder probe = exam.createProbe();
        TestAddress pin = probe.addTest(ContractProbe.class, "pin");
        List<TestAddress> deployers = Stream.of("jar", "karWithAWrappedLibrary", "featuresXml")
                .map(method -> probe.addTest(DeployerProbe.class, method))
                .toList();
        buildPlugins();
        TestContainer karaf = PaxExamRuntime.createContainer(exam);
        try {
            start(karaf);
            awaitResponse(peer, "/health/ready", "");
            assertThat(peer.get("/allocations/" + ContractProbe.CONTENT).status())
                    .isEqualTo(404);

            karaf.installProbe(probe.build().getStream());
            karaf.call(pin);

            awaitResponse(peer, "/pins/" + ContractProbe.CONTENT, "\"status\":\"pinned\"");
            deployers.forEach(karaf::call);
        } finally {
            karaf.stop();
            exam.clear();
        }
    }

    private void buildPlugins() throws IOException {
        Files.copy(new TestPlugin(folder, "plain").jar(), folder.resolve("plain.jar"));
        new TestKar("archived", "1.0.0")
                .library(folder, "library", "")
                .bundle(new TestPlugin(folder, "archived").importing("library").jar())
                .write(folder.resolve("archived.kar"));
        String bundle = "<bundle>" + new TestPlugin(folder, "listed").jar().toUri() + "</bundle>";
        Files.writeString(
                folder.resolve("listed.xml"),
                new TestKar("listed", "1.0.0").element(bundle).featuresXml());
    }

    /** Pax Exam copies standard input to Karaf, but in this JVM it carries Maven's commands. */
    private static void start(TestContainer karaf) {
        InputStream commands = System.in;
        System.setIn(InputStream.nullInputStream());
        try {
            PeerStarts.record();
            karaf.start();
        } finally {
            System.setIn(commands);
        }
    }

    private Option[] options(TestPeer peer) {
        String repositories = String.join(
                ", ",
                "${karaf.home.uri}${karaf.default.repository}@id=system.repository@snapshots",
                "${karaf.data.uri}kar@id=kar.repository@multi@snapshots",
                Program.distribution().resolve("system").toUri() + "@id=pinion@snapshots",
                Maven.repository().toUri() + "@id=local@snapshots");
        return new Option[] {
            karafDistributionConfiguration()
                    .frameworkUrl(Maven.karaf().toUri().toString())
                    .karafVersion(Maven.karafVersion())
                    .unpackDirectory(folder.resolve("karaf").toFile())
                    .useDeployFolder(false),
            keepRuntimeFolder(),
            doNotModifyLogConfiguration(),
            configureConsole().ignoreLocalConsole().ignoreRemoteShell(),
            CoreOptions.systemTimeout(LIMIT.toMillis()),
            CoreOptions.vmOptions("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
            freePort("etc/org.apache.karaf.management.cfg", "rmiRegistryPort"),
            freePort("etc/org.apache.karaf.management.cfg", "rmiServerPort"),
            editConfigurationFilePut(
                    "etc/org.ops4j.pax.url.mvn.cfg", "org.ops4j.pax.url.mvn.defaultRepositories", repositories),
            editConfigurationFilePut("etc/org.ops4j.pax.url.mvn.cfg", "org.ops4j.pax.url.mvn.repositories", ""),
            editConfigurationFilePut(
                    "etc/custom.system.properties", "pinion.dir", peer.folder().toString()),
            features("mvn:org.pinion/pinion-features/" + Maven.version() + "/xml/features", "pinion-minimal"),
        };
    }

    private static Option freePort(String file, String key) {
        return editConfigurationFilePut(file, key, Integer.toString(TestPeer.freePort()));
    }

    private void awaitResponse(TestPeer peer, String path, String text) {
        Await.until(
                "GET " + path,
                LIMIT,
                () -> {
                    Rest.Answer answer = peer.get(path);
                    return answer.status() == 200 && answer.body().contains(text) ? "" : answer.toString();
                },
                this::log);
    }

    private String log() {
        try (Stream<Path> files = Files.walk(folder.resolve("karaf"))) {
            return Files.readString(files.filter(file -> file.endsWith("data/log/karaf.log"))
                    .findFirst()
                    .orElseThrow());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
