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

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Bounds what an empty peer with the embedded node costs in each profile. The peer is told that it has two cores, and the JDK's own
 * threads and classes do not count. The number of classes varies by about 50 with the periodic jobs that have run by then.
 * Before raising a bound, make the new code dormant.
 */
@EnabledOnOs(OS.LINUX)
class IdlePeerTest {
    /** Linux keeps the first 15 characters of a name. */
    private static final Pattern JVM_THREAD =
            Pattern.compile("VM |C[12] |Reference Hand|Finalizer|Signal Disp|Service Thread|Monitor Defl"
                    + "|Native Heap|Sweeper|Notification|Common-Cleaner|TrainingReplay|ForkJoinPool|CompletableFut");
    /** Karaf is left out too, because its classes depend on whether it has a cache of the bundles. */
    private static final Pattern COUNTED_CLASS = Pattern.compile(
            "(?m)^(?:org\\.pinion|io\\.netty|org\\.eclipse\\.jetty|org\\.apache\\.ratis|org\\.rocksdb)\\.\\S+");

    private static final Pattern UNUSED_CLASS = Pattern.compile(
            "org\\.pinion\\.(access|names|webhooks|denylist|invitations|observations|client"
                    + "|api\\.(acme|content|gateway|ipfsproxy|kuborpc|pinsvcapi)|maintenance\\.(failures|placement|rebalance|trash))\\.");
    private static final Pattern UNUSED_JOB = Pattern.compile(
            "(audit|denylist|invitations|keyring|kuborpc|names|quotas|rebalance|requests|trash|users|webhooks)\\.");

    /** Of some 7,000 classes; those whose format or place no archive takes. */
    private static final int MAX_FROM_JARS = 200;

    @TempDir
    Path folder;

    @BeforeAll
    static void awaitTheClassArchive(@TempDir Path directory) {
        Program.ours(Map.of("PINION_WAIT_FOR_ARCHIVE", "1"), directory, "ipfs-cluster-service", "--version")
                .expectSuccess();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "minimal, '', 35, 4215, 13",
        "follower, '', 35, 4160, 35",
        "classic, ipfsproxy pinsvcapi, 37, 4435, 50",
        "full, ipfsproxy pinsvcapi kuborpc gateway, 38, 5325, 550"
    })
    void anIdlePeerStaysWithinTheBoundsOfItsProfile(
            String profile, String apis, int maxThreads, int maxClasses, int maxOfUnusedFeatures) throws Exception {
        Path classLog = folder.resolve("classes.txt");
        try (TestPeer peer = new TestPeer(profile, folder.resolve("peer"))
                .with("CLUSTER_PROFILE", profile)
                .initUnhurried(TestCluster.SECRET, json -> listen(json, apis))
                .with(
                        "PINION_JAVA_OPTS",
                        "-XX:ActiveProcessorCount=2 -XX:TieredStopAtLevel=1 -Xlog:class+load:file=" + classLog
                                + ":none")) {
            peer.start();

            // A periodic job has a thread for a moment, so the bound is for the time between its steps.
            Await.until(
                    "at most " + maxThreads + " threads are left",
                    Duration.ofMinutes(2),
                    () -> {
                        List<String> threads = threads(peer);
                        return threads.size() <= maxThreads ? "" : threads.size() + ": " + threads;
                    },
                    peer::log);

            List<String> classes = COUNTED_CLASS
                    .matcher(Files.readString(classLog))
                    .results()
                    .map(found -> found.group())
                    .distinct()
                    .toList();
            assertThat(classes).contains("org.pinion.cluster.ClusterService");
            assertAtMost(maxClasses, "classes and lambdas", classes);
            assertAtMost(
                    maxOfUnusedFeatures,
                    "classes and lambdas of unused features",
                    classes.stream()
                            .filter(name -> UNUSED_CLASS.matcher(name).lookingAt())
                            .toList());

            int loadedUntilIdle = Files.readAllLines(classLog).size();
            Await.until(
                    "no unused feature has a timer",
                    Duration.ofSeconds(30),
                    () -> activeJobsOfUnusedFeatures(peer),
                    peer::log);

            if (profile.equals("full")) {
                int loadedUntilStop = Files.readAllLines(classLog).size();
                peer.stop();
                List<String> loaded = new ArrayList<>(Files.readAllLines(classLog));
                // The requests for the jobs are part of neither the start nor the stop.
                loaded.subList(loadedUntilIdle, loadedUntilStop).clear();
                assertFewClassesComeFromJars(loaded);
            }
        }
    }

    /** Starts are quick because classes come from the archive that the first use of the programs made. */
    private static void assertFewClassesComeFromJars(List<String> loaded) {
        assertThat(loaded).filteredOn(line -> line.startsWith("org.pinion.")).hasSizeGreaterThan(1000);
        assertThat(loaded)
                .filteredOn(line -> line.contains("source: jar:") || line.contains("source: file:"))
                // No archive takes picocli's classes, which are of Java 5.
                .filteredOn(line -> !line.contains("/info/picocli/"))
                .hasSizeLessThan(MAX_FROM_JARS);
        assertThat(loaded)
                .as("no signed jar is verified")
                .noneMatch(line -> line.startsWith("sun.security.pkcs.PKCS7 "));
    }

    private static void listen(ObjectNode json, String apis) {
        for (String api : apis.split(" ", -1)) {
            if (!api.isEmpty()) {
                String key = List.of("pinsvcapi", "gateway").contains(api)
                        ? "http_listen_multiaddress"
                        : "listen_multiaddress";
                json.withObject("/api/" + api).put(key, "/ip4/127.0.0.1/tcp/" + TestPeer.freePort());
            }
        }
        if (json.at("/api/ipfsproxy") instanceof ObjectNode proxy) {
            // The default address may belong to a node of this machine.
            proxy.put("node_multiaddress", "/ip4/127.0.0.1/tcp/" + TestPeer.freePort());
        }
    }

    private static List<String> threads(TestPeer peer) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> tasks = Files.newDirectoryStream(Path.of("/proc/" + peer.pid() + "/task"))) {
            for (Path task : tasks) {
                try {
                    names.add(Files.readString(task.resolve("comm")).strip());
                } catch (IOException e) {
                    names.add("(ending)");
                }
            }
        }
        return names.stream()
                .filter(name -> !JVM_THREAD.matcher(name).lookingAt())
                .sorted()
                .toList();
    }

    private static void assertAtMost(int bound, String what, List<String> classes) {
        Map<String, Long> byPackage = classes.stream()
                .collect(Collectors.groupingBy(
                        name -> name.substring(0, name.lastIndexOf('.')), TreeMap::new, Collectors.counting()));
        System.out.println(what + ": " + classes.size());
        assertThat(classes.size()).as("%s: %s", what, byPackage).isLessThanOrEqualTo(bound);
    }

    private static String activeJobsOfUnusedFeatures(TestPeer peer) throws IOException, InterruptedException {
        String body = peer.get("/jobs").body();
        JsonNode jobs = new ObjectMapper().readTree(body).at("/peers/0/jobs");
        List<String> active = new ArrayList<>();
        for (JsonNode job : jobs) {
            if (UNUSED_JOB.matcher(job.path("name").asText()).lookingAt()
                    && !job.path("state").asText().equals("idle")) {
                active.add(job.toString());
            }
        }
        return jobs.isEmpty() ? body : String.join("\n", active);
    }
}
