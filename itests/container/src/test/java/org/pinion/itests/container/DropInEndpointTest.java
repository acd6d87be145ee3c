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

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.client.DocumentCalls;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.json.document.Document;
import org.pinion.json.model.jobs.JobListing;
import org.pinion.json.model.jobs.JobState;

/** The samples {@code greeter} and {@code notices} join and leave a running peer, and are used by HTTP, ctl and the shell. */
@UsesSharedPeers
class DropInEndpointTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    @Test
    void itsEndpointCommandSettingAndEventWork(SharedPeers peers) throws Exception {
        TestPeer peer = peers.bundleHost();
        assertThat(peer.post("/greetings/Ada").status()).isEqualTo(404);

        Path dropped = SampleBundle.GREETER.deploy(peer, folder);
        awaitGreeting(peer, "{\"text\":\"Hello, Ada\"}");
        assertThat(peer.get("/openapi.json").body()).contains("/greetings/{name}");
        assertThat(firstEvent(peer)).contains("\"message\":\"Hello, Ada\"");

        assertThat(peer.ctl("greet", "--times", "2", "Ada").expectSuccess()).isEqualTo("Hello, Hello, Ada\n");
        Program.Result refused = peer.ctl("greet", "nobody");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.out() + refused.err()).contains("nobody is not here");

        assertThat(shell(peer, "cluster:config-set api.greeter.salutation Hi; cluster:greet Ada"))
                .contains("Hi, Ada");
        assertThat(eventInTheShell(peer)).contains("greeter.greeted", "Hi, Ada");

        Files.delete(dropped);
        awaitGreeting(peer, "not found");
        assertThat(peer.get("/commands").body()).doesNotContain("/greetings");
        assertThat(peer.ctl("greet", "Ada").exitCode()).isEqualTo(3);
        Program.Result gone = PeerShell.run(peer, "cluster:greet Ada");
        assertThat(gone.exitCode()).isEqualTo(2);
    }

    @Test
    void itsJobTableAndViewWorkAndTheJavaClientReadsItsDocuments(SharedPeers peers) throws Exception {
        record Notice(String text) implements Document {}
        TestPeer peer = peers.bundleHost();
        Path jar = SampleBundle.NOTICES.deploy(peer, folder);
        Await.until(
                "the sample's command and job are there",
                LIMIT,
                () -> peer.ctl("notices", "ls").exitCode() == 0
                                && peer.get("/jobs").body().contains("notices.expiry")
                        ? ""
                        : "not yet",
                peer::log);
        try (ClusterClient client =
                new ClusterClient(ClientSettings.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/" + peer.apiPort())))) {
            DocumentCalls calls = client.documents();
            peer.ctl("jobs", "pause", "notices.expiry").expectSuccess();
            peer.ctl("notices", "post", "--seconds", "0", "old").expectSuccess();
            assertThat(calls.call("POST", "/notices/new", Notice.class).text()).isEqualTo("new");
            assertThat(peer.ctl("jobs").expectSuccess()).containsPattern("notices.expiry +" + peer.name() + " +paused");
            assertThat(calls.stream("GET", "/notices", Notice.class).take(9)).hasSize(2);

            peer.ctl("jobs", "resume", "notices.expiry").expectSuccess();
            awaitProgress(peer, calls, List.of("1 posted"));
            assertThat(peer.ctl("notices", "ls").expectSuccess()).isEqualTo("new\n");
            assertThat(peer.get("/ui/api/views").body()).contains("notices.js");
            assertThat(peer.get("/ui/notices/notices.js").body()).contains("Nothing is posted");

            Files.delete(jar);
            awaitProgress(peer, calls, List.of());
            assertThat(peer.get("/ui/api/views").body()).doesNotContain("notices.js");
            assertThat(peer.get("/ui/notices/notices.js").status()).isEqualTo(404);
        }
    }

    private static void awaitProgress(TestPeer peer, DocumentCalls calls, List<String> expected) {
        Await.until(
                "the progress of the sample's job is " + expected,
                LIMIT,
                () -> {
                    List<String> progress = calls.call("GET", "/jobs", JobListing.class).peers().stream()
                            .flatMap(member -> member.jobs().stream())
                            .filter(job -> job.name().equals("notices.expiry"))
                            .map(JobState::progress)
                            .toList();
                    return progress.equals(expected) ? "" : "it is " + progress;
                },
                peer::log);
    }

    @Test
    void theManualShowsTheSample() throws IOException {
        String source = Files.readString(SampleBundle.GREETER.source());
        String view = Files.readString(Path.of("samples/notices/src/main/resources/OSGI-INF/console/notices.js"));

        assertThat(Files.readString(Path.of("../../docs/extend/bundles.md")))
                .contains(source.substring(source.indexOf("@Component")), view.substring(view.indexOf("import ")));
    }

    private static String shell(TestPeer peer, String line) {
        return PeerShell.run(peer, line).expectSuccess();
    }

    /** The shell shows only new events, so greetings are sent until it has seen one. */
    private static String eventInTheShell(TestPeer peer) {
        CompletableFuture<String> shown =
                CompletableFuture.supplyAsync(() -> shell(peer, "cluster:events --types greeter.greeted --count 1"));
        Await.until(
                "the shell shows an event",
                LIMIT,
                () -> shown.isDone() ? "" : "not after " + peer.post("/greetings/Ada"),
                peer::log);
        return shown.join();
    }

    private static String firstEvent(TestPeer peer) throws IOException {
        URLConnection events = URI.create(
                        "http://127.0.0.1:" + peer.apiPort() + "/events?types=greeter.greeted&after=0-0")
                .toURL()
                .openConnection();
        events.setReadTimeout((int) LIMIT.toMillis());
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(events.getInputStream(), StandardCharsets.UTF_8))) {
            return in.lines()
                    .limit(12)
                    .filter(line -> line.startsWith("data: {\"at\""))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void awaitGreeting(TestPeer peer, String expected) {
        Await.until(
                "the response contains " + expected,
                LIMIT,
                () -> {
                    String body = peer.post("/greetings/Ada").body();
                    return body.contains(expected) ? "" : "it is: " + body;
                },
                peer::log);
    }
}
