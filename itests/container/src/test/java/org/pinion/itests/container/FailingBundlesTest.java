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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ComponentBundle;

/** Bundles that fail, dropped into a peer that is ready: it goes on, and says in one line what is wrong. */
@UsesSharedPeers
class FailingBundlesTest {
    private static final String CID = "bafkqaaa";

    @TempDir
    static Path folder;

    private static SwapPeer peer;

    @BeforeAll
    static void start(SharedPeers peers) {
        peer = new SwapPeer(peers.bundleHost(), folder);
    }

    @Test
    void anAllocatorThatThrowsIsListedAndTheOldOneStays() throws Exception {
        Path jar = new BadBundle(folder, "thrower")
                .ranking(100)
                .activating("if (true) throw new IllegalStateException(\"the moon is full\");")
                .dropInto(peer.peer().folder());
        peer.pin(CID);
        JsonNode row = peer.awaitState("allocator", "thrower", "failed");
        assertThat(row.path("reason").asText()).isEqualTo("activation failed: the moon is full");
        assertThat(row.path("bundle").asText()).isEqualTo("thrower 1.0.0");
        assertThat(peer.component("allocator", "balanced").path("state").asText())
                .isEqualTo("active");
        assertThat(peer.shell("cluster:components")).contains("thrower", "the moon is full");
        assertStillWorks();
        takeAway(jar, "thrower");
    }

    @Test
    void aBundleWithoutAPackageThatItNeedsIsListed() throws Exception {
        Path jar = new BadBundle(folder, "hermit")
                .importing("org.nowhere")
                .dropInto(peer.peer().folder());
        JsonNode row = peer.awaitState("allocator", "hermit", "failed");
        assertThat(row.path("reason").asText())
                .isEqualTo("its bundle does not resolve: it needs package org.nowhere, which no bundle exports");
        assertThat(peer.shell("cluster:components")).contains("hermit", "org.nowhere");
        assertStillWorks();
        takeAway(jar, "hermit");
    }

    @Test
    void ofTwoAllocatorsTheHigherRankingWinsUntilItGoes() throws Exception {
        Path jar =
                new BadBundle(folder, "boss").ranking(100).dropInto(peer.peer().folder());
        JsonNode shadowed = peer.awaitState("allocator", "balanced", "shadowed");
        JsonNode boss = peer.awaitState("allocator", "boss", "active");
        assertThat(shadowed.path("reason").asText())
                .startsWith("boss of bundle " + boss.path("bundle_id").asText() + " is preferred");
        assertThat(peer.shell("cluster:components")).contains("boss of bundle");
        takeAway(jar, "boss");
        assertStillWorks();
    }

    /** Java source that blocks until the file is deleted. */
    private static String waitWhileItExists(Path file) {
        return "while (new java.io.File(\"" + file + "\").exists()) {"
                + " java.util.concurrent.locks.LockSupport.parkNanos(100_000_000); }";
    }

    @Test
    void anAllocatorThatBlocksIsListedAndTheOldOneStays() throws Exception {
        Path hold = Files.createFile(folder.resolve("hold-sleeper"));
        Path jar = new BadBundle(folder, "sleeper")
                .ranking(100)
                .activating(waitWhileItExists(hold))
                .dropInto(peer.peer().folder());
        JsonNode row = peer.awaitState("allocator", "sleeper", "failed");
        assertThat(row.path("reason").asText()).startsWith("its activation has not returned for ");
        assertThat(peer.shell("cluster:components")).containsPattern("sleeper.*its activation has not returned");
        assertStillWorks();
        new Swapping(peer, "pintracker", "stateless", "PinTracker is not available").stopAndStart();
        assertStillWorks();

        Files.delete(hold);
        peer.awaitState("allocator", "sleeper", "active");
        takeAway(jar, "sleeper");
    }

    /** It knows the contract and nothing else; the built-in tracker goes on being asked. */
    @Test
    void aTrackerOfAStrangerGetsThePinsThatAreThereAndThoseThatCome() throws Exception {
        peer.pin(CID);
        String later = "bafkqablmmf2gk4q";
        Path heard = folder.resolve("heard.txt");
        String source = """
            package quiet;

            import java.nio.file.*;
            import java.util.concurrent.*;
            import org.pinion.ipld.multiformats.Cid;
            import org.pinion.spi.*;
            import org.pinion.spi.flow.Cursor;
            import org.pinion.spi.pintracker.PinTracker;

            public final class Quiet implements PinTracker {
                private static void note(String line) {
                    try {
                        Files.writeString(Path.of("%s"), line + "\\n",
                                StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                    } catch (java.io.IOException e) {
                        throw new java.io.UncheckedIOException(e);
                    }
                }

                public void track(Pin pin) { note("+" + pin.cid()); }
                public void untrack(Pin pin) { note("-" + pin.cid()); }
                public CompletionStage<PinInfo> status(Cid cid) { return new CompletableFuture<>(); }
                public Cursor<PinInfo> statusAll(StatusFilter filter) { return Cursor.empty(); }
                public CompletionStage<PinInfo> recover(Cid cid) { return new CompletableFuture<>(); }
                public Cursor<PinInfo> recoverAll() { return Cursor.empty(); }
                public long pinQueueSize() { return 0; }
            }
            """.formatted(heard);
        String component = """
            <?xml version="1.0" encoding="UTF-8"?>
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="org.pinion.pintracker.quiet">
              <property name="service.ranking" type="Integer" value="-1"/>
              <implementation class="quiet.Quiet"/>
              <service><provide interface="org.pinion.spi.pintracker.PinTracker"/></service>
            </scr:component>
            """;
        String imports = "org.pinion.spi,org.pinion.spi.flow,org.pinion.spi.pintracker,org.pinion.ipld.multiformats";
        Path deploy = peer.peer().folder().resolve("deploy");
        Path hidden = deploy.resolve(".quiet.jar");
        new ComponentBundle("quiet", "Quiet", source, imports, component).write(folder.resolve("quiet"), hidden);
        Path jar = Files.move(hidden, deploy.resolve("quiet.jar"));
        awaitHeard(heard, "+" + CID);
        assertThat(peer.peer().post("/pins/" + later).status()).isEqualTo(200);
        awaitHeard(heard, "+" + later);
        assertThat(peer.peer().delete("/pins/" + later).status()).isEqualTo(200);
        awaitHeard(heard, "-" + later);
        assertStillWorks();
        Files.delete(jar);
        peer.awaitGone("pintracker", "quiet");
    }

    @Test
    void aSavedErrorPageIsNamedAmongTheComponentsAndInTheLog() throws Exception {
        Path page = Files.writeString(peer.peer().folder().resolve("deploy/page.jar"), "<html>404 Not Found</html>");
        Await.until(
                "the log names it",
                Duration.ofSeconds(30),
                () -> peer.peer().log().contains(page + " is not started: it is not a jar") ? "" : "not yet",
                peer.peer()::log);
        assertThat(peer.shell("cluster:components")).containsPattern("page\\.jar +failed .*it is not a jar");
        Files.delete(page);
    }

    private static void awaitHeard(Path file, String line) {
        Await.until(
                "the tracker hears " + line,
                Duration.ofSeconds(30),
                () -> {
                    String heard = Files.exists(file) ? Files.readString(file) : "nothing";
                    return heard.contains(line) ? "" : heard;
                },
                peer.peer()::log);
    }

    private static void assertStillWorks() throws Exception {
        peer.awaitReady();
        assertThat(peer.peer()
                        .post("/pins/" + CID + "?replication-min=1&replication-max=1")
                        .status())
                .isEqualTo(200);
        assertThat(peer.peer().get("/pins/" + CID).status()).isEqualTo(200);
    }

    private static void takeAway(Path jar, String name) throws IOException {
        Files.delete(jar);
        peer.awaitGone("allocator", name);
        peer.awaitState("allocator", "balanced", "active");
    }
}
