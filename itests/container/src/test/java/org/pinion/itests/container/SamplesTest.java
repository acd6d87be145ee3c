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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Components as somebody else writes them: the samples, and what the archetype makes, built outside of this build with their
 * own poms, tests included, then dropped into a running peer whose service.json has sections for them.
 */
class SamplesTest {
    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final List<String> SAMPLES =
            List.of("load-informer", "rendezvous-allocator", "count-api", "file-api", "greeter", "notices");
    private static final String GENERATED = "cores-informer";
    /** Types of which one is in use. */
    private static final List<String> SINGLE =
            List.of("consensus", "datastore", "monitor", "pin_tracker", "ipfs_connector", "allocator");

    private static final String CONTENT = "bafkqaaa";

    @TempDir
    static Path folder;

    private static List<WriteYourOwnPage.Type> types;
    private static TestPeer peer;
    private static int countPort;
    private static int kuboPort;

    @BeforeAll
    static void buildAndStart() throws Exception {
        Path sources = Files.createDirectories(folder.resolve("sources"));
        copy(Path.of("samples").toAbsolutePath(), sources);
        generate(sources);
        Files.writeString(sources.resolve("pom.xml"), together());
        Maven.run(sources, "package");

        countPort = TestPeer.freePort();
        kuboPort = TestPeer.freePort();
        peer = new TestPeer("host", folder.resolve("peer")).init(TestCluster.SECRET, SamplesTest::sections);
        // Without an allocator no peer gets ready: this one has to be there at the start.
        drop("rendezvous-allocator", peer);
        peer.start();
    }

    /** One project of each type, as the page about it says; for the first its commands are run to the end. */
    private static void generate(Path sources) throws IOException {
        WriteYourOwnPage page = new WriteYourOwnPage();
        types = page.types();
        assertThat(types).hasSize(8);
        Maven.shell(sources, String.join("\n", page.commands("informer")));
        for (WriteYourOwnPage.Type type : types) {
            if (!type.type().equals("informer")) {
                Maven.shell(sources, page.commands(type.type()).get(0));
            }
            assertThat(sources.resolve(
                            "cores-" + type.type() + "/src/main/java/org/example/cores/" + type.className() + ".java"))
                    .exists();
        }
    }

    private static void sections(ObjectNode json) {
        ObjectNode informers = (ObjectNode) json.get("informer");
        informers.putObject("load").put("metric_ttl", "3s");
        informers.putObject("cores").put("metric_ttl", "3s");
        // One allocator is wanted: the file names theirs instead of ours.
        json.putObject("allocator").putObject("rendezvous").putArray("metrics").add("load");
        ((ObjectNode) json.get("api"))
                .putObject("count")
                .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + countPort);
        ((ObjectNode) json.get("api"))
                .putObject("kuborpc")
                .put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + kuboPort);
    }

    @AfterAll
    static void stop() {
        if (peer != null) {
            peer.close();
        }
    }

    @Test
    void aGeneratedProjectHasItsOwnNameAndLicenceAndBuildsAKar() throws IOException {
        String built = folder.resolve("sources/cores-informer/target/cores-informer-1.0.0")
                .toString();
        String inside = "repository/org/example/cores-informer/1.0.0/cores-informer-1.0.0";
        try (JarFile jar = new JarFile(built + ".jar");
                JarFile kar = new JarFile(built + ".kar")) {
            var headers = jar.getManifest().getMainAttributes();
            assertThat(headers.getValue("Bundle-Name")).isEqualTo(GENERATED);
            assertThat(headers.getValue("Bundle-License")).contains("MIT");
            assertThat(headers.values().toString()).doesNotContain("Pinion", "pinion.invalid", "Apache");
            assertThat(kar.stream().map(JarEntry::getName).filter(name -> !name.matches("META-INF/.*|.*/")))
                    .containsExactlyInAnyOrder(inside + ".jar", inside + "-features.xml");
        }
    }

    @Test
    void theDistributionHasEverySampleWithTheImportsAndComponentsThatItsPomGives() throws IOException {
        for (String sample : SAMPLES) {
            try (JarFile shipped = new JarFile(Program.distribution()
                            .resolve("samples/" + sample + ".jar")
                            .toFile());
                    JarFile built = new JarFile(folder.resolve("sources/%1$s/target/%1$s-1.0.0.jar".formatted(sample))
                            .toFile())) {
                for (String header :
                        List.of("Bundle-SymbolicName", "Bundle-Version", "Import-Package", "Service-Component")) {
                    assertThat(shipped.getManifest().getMainAttributes().getValue(header))
                            .isEqualTo(built.getManifest().getMainAttributes().getValue(header));
                }
            }
        }
    }

    /** One story: each step needs the one before. */
    @Test
    void componentsOfOthersRunInAPeerAsItsOwnDo() throws Exception {
        assertThat(rowOf("informer", "load").path("state").asText()).isEqualTo("waiting");

        drop("load-informer", peer);
        drop(GENERATED, peer);
        drop("count-api", peer);

        awaitMetric("load");
        awaitMetric("cores");
        awaitRow("informer", "load", "active");
        awaitRow("informer", "cores", "active");
        awaitRow("allocator", "rendezvous", "active");
        awaitRow("allocator", "balanced", "off");
        awaitRow("api", "count", "active");
        assertThat(peer.ctl("health", "metrics", "load").expectSuccess()).contains("load");

        awaitCount("0");
        peer.ctl("pin", "add", "--replication", "1", CONTENT).expectSuccess();
        awaitCount("1");
        assertThat(peer.ctlJson("pin", "ls", CONTENT).path("allocations").toString())
                .contains(peer.id());

        changesOfASectionAreTakenWhileItRuns();
        Program.Result refused = peer.service("shell", "-c", "cluster:config-set informer.cores.metric_ttl banana");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err() + refused.out()).contains("informer.cores.metric_ttl = banana: must be a duration");

        Files.delete(peer.folder().resolve("deploy/count-api.jar"));
        Await.until("the API is closed again", LIMIT, () -> answers() ? "it still answers" : "", peer::log);
        assertThat(peer.get("/id").status()).isEqualTo(200);
    }

    @Test
    void aPeerWhosePartsAllComeFromNewProjectsPins() throws Exception {
        try (TestPeer strange = new TestPeer("strange", folder.resolve("strange"))) {
            strange.init(TestCluster.SECRET, SamplesTest::sectionsOfThePage);
            for (WriteYourOwnPage.Type type : types) {
                drop("cores-" + type.type(), strange);
            }
            strange.start();
            for (WriteYourOwnPage.Type type : types) {
                awaitRow(strange, type.type(), "cores", "active");
            }

            assertThat(strange.post("/pins/" + CONTENT).status()).isEqualTo(200);
            Await.until(
                    "it is pinned",
                    LIMIT,
                    () -> {
                        String status = strange.get("/pins/" + CONTENT).body();
                        return status.contains("\"status\":\"pinned\"") ? "" : status;
                    },
                    strange::log);
        }
    }

    /** The sections as the page prints them, but for ports and for the metric: free space is asked of a node of ours. */
    private static void sectionsOfThePage(ObjectNode json) {
        for (WriteYourOwnPage.Type type : types) {
            type.section().properties().forEach(section -> {
                if (SINGLE.contains(section.getKey())) {
                    json.set(section.getKey(), section.getValue());
                } else {
                    json.withObject("/" + section.getKey()).setAll((ObjectNode) section.getValue());
                }
            });
        }
        ((ObjectNode) json.at("/informer")).remove("disk");
        ((ObjectNode) json.at("/allocator/cores")).put("metric", "cores");
        ((ObjectNode) json.at("/ipfs_connector/cores")).put("node", "http://127.0.0.1:" + kuboPort);
        ((ObjectNode) json.at("/api/cores"))
                .put("http_listen_multiaddress", "/ip4/127.0.0.1/tcp/" + TestPeer.freePort());
    }

    private void changesOfASectionAreTakenWhileItRuns() {
        peer.changeConfiguration(json -> ((ObjectNode) json.at("/informer/load")).put("metric_name", "busy"));
        Program.signal("USR1", peer.pid());
        awaitMetric("busy");
    }

    private static void awaitMetric(String name) {
        Await.until(
                "the peer's metric " + name,
                LIMIT,
                () -> {
                    String metrics = peer.get("/monitor/metrics/" + name).body();
                    return metrics.contains(peer.id()) ? "" : metrics;
                },
                peer::log);
    }

    private static void awaitCount(String count) {
        Await.until(
                "the API counts " + count,
                LIMIT,
                () -> {
                    Rest.Answer answer = Rest.send("GET", countPort, "/count");
                    return answer.body().equals(count + "\n") ? "" : answer.toString();
                },
                peer::log);
    }

    private static boolean answers() throws InterruptedException {
        try {
            return Rest.send("GET", countPort, "/count").status() > 0;
        } catch (IOException closed) {
            return false;
        }
    }

    private static void awaitRow(String type, String implementation, String state) {
        awaitRow(peer, type, implementation, state);
    }

    private static void awaitRow(TestPeer peer, String type, String implementation, String state) {
        Await.until(
                type + " " + implementation + " is " + state,
                LIMIT,
                () -> {
                    JsonNode row = ComponentRows.of(peer).row(type, implementation);
                    return row.path("state").asText().equals(state) ? "" : row.toString();
                },
                peer::log);
    }

    private static JsonNode rowOf(String type, String implementation) throws Exception {
        return ComponentRows.of(peer).row(type, implementation);
    }

    /** Under another name first, so that the peer never sees half a file. */
    private static void drop(String artifact, TestPeer peer) throws IOException {
        Path jar = folder.resolve("sources/" + artifact + "/target/" + artifact + "-1.0.0.jar");
        Path deploy = Files.createDirectories(peer.folder().resolve("deploy"));
        Path hidden = Files.copy(jar, deploy.resolve("." + artifact + ".jar"));
        Files.move(hidden, deploy.resolve(artifact + ".jar"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** One run of Maven for all of them. */
    private static String together() {
        List<String> modules = new ArrayList<>(SAMPLES);
        types.stream()
                .map(type -> "cores-" + type.type())
                .filter(name -> !name.equals(GENERATED))
                .forEach(modules::add);
        return """
                <project xmlns="http://maven.apache.org/POM/4.0.0">
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>org.example</groupId>
                  <artifactId>all</artifactId>
                  <version>1.0.0</version>
                  <packaging>pom</packaging>
                  <modules>%s</modules>
                </project>
                """.formatted(
                modules.stream().map(name -> "<module>" + name + "</module>").collect(Collectors.joining()));
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.walkFileTree(from, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path visited, BasicFileAttributes attributes) throws IOException {
                if (visited.endsWith("target")) {
                    return FileVisitResult.SKIP_SUBTREE;
                }
                Files.createDirectories(to.resolve(from.relativize(visited)));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                try {
                    Files.copy(file, to.resolve(from.relativize(file)));
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
