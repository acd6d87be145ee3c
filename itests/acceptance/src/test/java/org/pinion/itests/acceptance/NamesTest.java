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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** Names beside the other owners of pins, on real peers. {@link JoiningTest} has a name on an invited peer. */
@UsesSharedCluster(SharedClusters.Kind.WITH_USERS)
class NamesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String OPERATOR = "--basic-auth=admin:secret";

    @TempDir
    static Path folder;

    private static TestPeer other;
    private static TestPeer publisher;

    @BeforeAll
    static void configure(SharedClusters shared) {
        ContentCluster cluster = ContentCluster.of(shared.withUsers(), folder);
        other = cluster.peer(0);
        publisher = cluster.peer(1);
        // The administrator's token would act as a user, not as the operator.
        cluster.reconfigure(json -> json.withObject("/api/restapi")
                .putObject("basic_auth_credentials")
                .put("admin", "secret"));
        cluster.peers().forEach(peer -> awaitNames(peer.with("CLUSTER_TOKEN", "")));
    }

    @AfterAll
    static void restoreTheToken() {
        Stream.of(other, publisher)
                .filter(Objects::nonNull)
                .forEach(peer -> peer.with("CLUSTER_TOKEN", SharedClusters.ADMIN_TOKEN));
    }

    private static Program.Result run(TestPeer peer, String credential, String... words) {
        return peer.ctl(Stream.concat(Stream.of("--force-http", credential), Stream.of(words))
                .toArray(String[]::new));
    }

    private static String ctl(TestPeer peer, String... words) {
        return run(peer, OPERATOR, words).expectSuccess().strip();
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, LIMIT, () -> condition.getAsBoolean() ? "" : "not yet", other::log);
    }

    private static void awaitNames(TestPeer peer) {
        await("names are served", () -> run(peer, OPERATOR, "names", "ls").exitCode() == 0);
    }

    private static String publish(String credential, String name, String content) throws IOException {
        Path site = Files.createDirectories(folder.resolve(name));
        Files.writeString(site.resolve("index.html"), content);
        String output = run(publisher, credential, "publish", site.toString(), "--name", name, "--keep", "1")
                .expectSuccess();
        return output.replaceAll("(?s).*/ipfs/(\\w+).*", "$1");
    }

    private static void awaitUnpinned(String cid) {
        await(cid + " is released", () -> !ctl(publisher, "pin", "ls").contains(cid));
    }

    private static String token(String user, String... options) {
        ctl(publisher, "users", "add", user);
        return "--token="
                + ctl(
                        publisher,
                        Stream.concat(
                                        Stream.of("tokens", "create", "--user", user, "--name", "test"),
                                        Stream.of(options))
                                .toArray(String[]::new));
    }

    @Test
    void aTokensOldVersionsGoUnlessAUserOrAnOperatorWantsThem() throws Exception {
        String ci = token("ci", "--role", "add", "--publish", "journal");
        String ada = token("ada", "--role", "own");
        String requested = publish(ci, "journal", "requested");
        assertThat(run(publisher, OPERATOR, "pin", "rm", "--no-status", requested)
                        .out())
                .contains("a kept version of the name journal");
        run(publisher, ada, "pin", "add", "--no-status", requested).expectSuccess();
        String adopted = publish(ci, "journal", "adopted");
        ctl(publisher, "pin", "add", "--no-status", adopted);
        String plain = publish(ci, "journal", "plain");
        publish(ci, "journal", "live");

        awaitUnpinned(plain);
        assertThat(ctl(publisher, "pin", "ls")).contains(requested, adopted);
        assertThat(run(publisher, ada, "cat", requested + "/index.html").expectSuccess())
                .isEqualTo("requested");
        assertThat(run(publisher, ci, "publish", folder.resolve("journal").toString(), "--name", "docs")
                        .out())
                .contains("no access to the name");
        run(publisher, ada, "pin", "rm", "--no-status", requested).expectSuccess();
        awaitUnpinned(requested);
    }

    @Test
    void versionsAndRequestsShareTheQuotaOfTheirUser() throws Exception {
        String bot = token("bot", "--role", "own", "--publish", "news");
        ctl(publisher, "quotas", "set", "--bytes", "10kB", "bot");
        publish(bot, "news", "a".repeat(6000));
        String live = publish(bot, "news", "b".repeat(6000));
        assertThat(ctl(publisher, "quotas", "show", "bot")).contains("size 6.1 kB of 10.0 kB");

        String file =
                Files.writeString(folder.resolve("large"), "c".repeat(6000)).toString();
        assertThat(run(publisher, bot, "add", file).out()).contains("of 10000 allowed bytes are used");
        assertThat(run(publisher, bot, "publish", file, "--name", "news", "--keep", "2")
                        .out())
                .contains("of 10000 allowed bytes are used", "--keep");
        String foreign = ctl(other, "add", "-Q", "--no-pin", file);
        assertThat(run(publisher, bot, "publish", foreign, "--name", "news", "--keep", "2")
                        .out())
                .contains("news was not changed", "of 10000 allowed bytes are used");
        awaitUnpinned(foreign);
        assertThat(ctl(publisher, "names", "show", "news")).contains(live);

        run(publisher, bot, "names", "rm", "news").expectSuccess();
        run(publisher, bot, "add", file).expectSuccess();
    }

    @Test
    void theOtherPeerGetsTheKeyAndContentThatNeverArrivesChangesNothing() throws Exception {
        String live = publish(OPERATOR, "docs", "docs");
        Program.Result failed =
                run(other, OPERATOR, "publish", RunningNode.NOBODY_HAS, "--name", "docs", "--wait-timeout", "1s");
        assertThat(failed.exitCode()).isNotZero();
        assertThat(failed.out()).contains("docs was not changed");
        awaitUnpinned(RunningNode.NOBODY_HAS);
        assertThat(ctl(other, "names", "show", "docs")).contains(live);
        assertThat(ctl(
                        other,
                        "names",
                        "export-key",
                        "docs",
                        folder.resolve("docs.key").toString()))
                .contains("--sequence");
    }
}
