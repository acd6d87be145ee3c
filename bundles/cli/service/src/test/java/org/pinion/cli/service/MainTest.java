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
package org.pinion.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.cli.launcher.FolderLock;
import org.pinion.cli.launcher.Surroundings;
import org.pinion.spi.cluster.internal.Versions;

class MainTest {
    private static final String PEER = "12D3KooWEUTSEtySywdffvqTTPEVTcLC1q8F9emsZDaVT57wPepU";

    @TempDir
    Path dir;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> environment = new LinkedHashMap<>();
    private String input = "";

    private int run(String... arguments) {
        out.reset();
        err.reset();
        return Main.run(
                new Surroundings(
                        new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        environment),
                arguments);
    }

    private String peer() {
        return dir.resolve("peer").toString();
    }

    private String out() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    private String service() throws Exception {
        return Files.readString(dir.resolve("peer/service.json"));
    }

    @Test
    void completionKnowsCommandsAndOptionsAndTheTwoShells() {
        assertThat(run("completion", "bash")).isZero();
        assertThat(out()).contains("ipfs-cluster-service").contains("--custom-secret");
        assertThat(run("completion", "fish")).isEqualTo(1);
        assertThat(out()).contains("no completion for \"fish\": use bash or zsh");
    }

    @Test
    void withoutACommandHelpIsShownAndTheStatusIsOne() {
        assertThat(run("--config", peer())).isEqualTo(1);
        assertThat(out()).contains("NAME:\n   ipfs-cluster-service - ", "USAGE:\n", "COMMANDS:\n", "GLOBAL OPTIONS:\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "-h", "help", "h"})
    void helpEndsWithStatusZero(String word) {
        assertThat(run(word)).isZero();
        assertThat(out()).containsPattern("(?m)^DESCRIPTION:$");
    }

    @Test
    void theHelpHasOneNameForEachOptionAndRecommendsAPrivateCluster() {
        assertThat(run("help", "state", "import")).isZero();
        assertThat(out())
                .contains("--copies", "--min-copies", "--skip-invalid", "--force, -f")
                .doesNotContain("--replication", "--rmin", "--allocs", "--partial");
        assertThat(run("help")).isZero();
        assertThat(out()).contains("$ ipfs-cluster-service init --private\n");
    }

    @ParameterizedTest
    @CsvSource({"init, --randomports", "daemon, --bootstrap", "'state export', --output", "'config check', --help"})
    void everyCommandHasHelp(String words, String option) {
        String[] command = words.split(" ");
        String[] withHelp = java.util.Arrays.copyOf(command, command.length + 1);
        withHelp[command.length] = "--help";

        assertThat(run(withHelp)).isZero();
        String byFlag = out();
        assertThat(byFlag).contains("OPTIONS:\n").contains(option);
        assertThat(run(("help " + words).split(" "))).isZero();
        assertThat(out()).isEqualTo(byFlag);
    }

    @ParameterizedTest
    @ValueSource(strings = {"help nothing", "state nothing"})
    void helpOnNothingEndsWithThree(String words) {
        assertThat(run(words.split(" "))).isEqualTo(3);
        assertThat(err()).isEqualTo("No help topic for 'nothing'\n");
    }

    @Test
    void anUnknownCommandShowsHelpAndFails() {
        assertThat(run("dance")).isEqualTo(1);
        assertThat(out()).startsWith("NAME:");
    }

    @ParameterizedTest
    @CsvSource({
        "'--nope', 'Incorrect Usage. flag provided but not defined: -nope'",
        "'init --nope', 'Incorrect Usage: flag provided but not defined: -nope'",
        "'daemon -nope', 'Incorrect Usage: flag provided but not defined: -nope'",
        "'init --force=maybe', 'Incorrect Usage. invalid boolean value \"maybe\" for -force'",
        "'init --peers', 'Incorrect Usage: '"
    })
    void wrongFlagsShowUsageAndFail(String words, String message) {
        assertThat(run(words.split(" "))).isEqualTo(1);
        assertThat(out()).startsWith(message).contains("NAME:");
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void theVersionNeedsNoFolder() {
        assertThat(run("version")).isZero();
        assertThat(out()).isEqualTo(Versions.FULL + "\n");
        assertThat(run("--version")).isZero();
        assertThat(out()).isEqualTo("ipfs-cluster-service version " + Versions.FULL + "\n");
    }

    @Test
    void theVersionShowsTheCommitOnRequestOrSaysWhyItIsUnknown() throws IOException {
        System.setProperty("pinion.home", dir.toString());
        try {
            assertThat(run("version", "--commit")).isEqualTo(1);
            assertThat(err()).contains("lib/programs/commit does not exist");

            Files.writeString(
                    Files.createDirectories(dir.resolve("lib/programs")).resolve("commit"), "71acb04f\n");
            assertThat(run("version", "--commit")).isZero();
            assertThat(out()).isEqualTo(Versions.FULL + " 71acb04f\n");
        } finally {
            System.clearProperty("pinion.home");
        }
    }

    @Test
    void argumentsThatNobodyNeedsAreIgnored() {
        assertThat(run("version", "now")).isZero();
        assertThat(out()).isEqualTo(Versions.FULL + "\n");
    }

    @Test
    void initMakesTheFilesAndIdReadsThem() {
        assertThat(run("--config", peer(), "init")).isZero();
        assertThat(out()).isEmpty();
        assertThat(err())
                .startsWith("configuration written to " + peer() + "/service.json.\nnew identity written to " + peer()
                        + "/identity.json\nnew empty peerstore written to " + peer() + "/peerstore.\n")
                .endsWith("ipfs-cluster-service --config " + peer() + " daemon\n");
        assertThat(run("-c", peer(), "id")).isZero();
        assertThat(out()).matches("12D3KooW\\w{44}\n");
        assertThat(run("-c", peer(), "config", "check")).isZero();
        assertThat(out()).contains("can be used");
    }

    @Test
    void theFolderComesFromFlagThenEnvironmentThenHome() {
        environment.put("HOME", dir.resolve("home").toString());
        assertThat(run("init")).isZero();
        assertThat(dir.resolve("home/.ipfs-cluster/service.json")).exists();
        environment.put("IPFS_CLUSTER_PATH", dir.resolve("env").toString());
        assertThat(run("init")).isZero();
        assertThat(dir.resolve("env/service.json")).exists();
        assertThat(run("--config=" + dir.resolve("flag"), "init")).isZero();
        assertThat(dir.resolve("flag/service.json")).exists();
    }

    @Test
    void withoutAnyHomeTheFolderHasToBeNamed() {
        environment.remove("HOME");
        String home = System.getProperty("user.home");
        // what Java says of a user that the system does not know
        System.setProperty("user.home", "?");
        try {
            assertThat(run("init")).isEqualTo(1);
        } finally {
            System.setProperty("user.home", home);
        }
        assertThat(err()).contains("HOME is not set").contains("--config or IPFS_CLUSTER_PATH");
        assertThat(Path.of("?")).doesNotExist();
    }

    @Test
    void flagsAreTakenAsGoTakesThem() throws Exception {
        assertThat(run("-config", peer(), "init", "-consensus", "raft", "--force=false", "-randomports=true"))
                .isZero();
        assertThat(service()).contains("\"raft\"").doesNotContain("/tcp/9096\"");
        assertThat(run("-config=" + peer(), "init", "http://host/cfg.json", "-force"))
                .isZero();
        assertThat(service()).isEqualTo("{\n  \"source\": \"http://host/cfg.json\"\n}");
    }

    @ParameterizedTest
    @CsvSource({"y, true", "Y, true", "n, false", "'', false", "'a\nb\ny', true"})
    void overwritingIsAskedFor(String answer, boolean overwritten) throws Exception {
        run("-c", peer(), "init");
        String before = service();
        input = answer + "\n";

        assertThat(run("-c", peer(), "init")).isZero();
        assertThat(out()).startsWith("The configuration file will be overwritten. Continue? [y/n]: ");
        assertThat(service().equals(before)).isEqualTo(!overwritten);
    }

    @ParameterizedTest
    @CsvSource({"'a\nb\nc\ny\n', 3", "'what\n', 1", "'', 0"})
    void aQuestionThatNobodyAnswersIsAnErrorThatNamesTheFlag(String answers, int asked) throws Exception {
        run("-c", peer(), "init");
        String before = service();
        for (String command : List.of("init", "state import pins.jsonl", "state import", "state cleanup")) {
            input = answers;

            assertThat(run(("-c " + peer() + " " + command).split(" "))).isEqualTo(1);
            assertThat(out().split("Please press either 'y' or 'n'", -1)).hasSize(asked + 1);
            assertThat(err()).startsWith("error asking: nobody answered").contains("--force (-f)");
        }
        assertThat(service()).isEqualTo(before);
    }

    @Test
    void aSecretThatNobodyTypesMakesNoOpenNetwork() {
        assertThat(run("-c", peer(), "init", "-s")).isEqualTo(1);
        assertThat(err()).contains("CLUSTER_SECRET");
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void aSecretCanBeTyped() throws Exception {
        input = "AB".repeat(32) + "\n";
        assertThat(run("-c", peer(), "init", "-s")).isZero();
        assertThat(out()).isEqualTo("Enter cluster secret (32-byte hex string): ");
        assertThat(service()).contains("\"secret\": \"" + "ab".repeat(32) + "\"");
    }

    @Test
    void anEmptySecretIsAnOpenNetwork() throws Exception {
        environment.put("CLUSTER_SECRET", "ab".repeat(32));
        input = "\n";
        assertThat(run("-c", peer(), "init", "--custom-secret")).isZero();
        assertThat(service()).contains("\"secret\": \"\"");
        assertThat(err()).startsWith("Cluster secret is empty, cluster will start on unprotected network.\n");
    }

    @ParameterizedTest
    @CsvSource({
        "abcd, 'error parsing user-provided secret: input secret is 2 bytes, cluster secret should be 32'",
        "zz, 'error parsing user-provided secret: encoding/hex: invalid byte: U+007A ''z'''"
    })
    void aBadSecretIsRefused(String secret, String message) {
        input = secret + "\n";
        assertThat(run("-c", peer(), "init", "-s")).isEqualTo(1);
        assertThat(err()).isEqualTo(message + "\n");
        assertThat(dir).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "foo, 'error parsing peer multiaddress: foo: failed to parse multiaddr \"foo\": must begin with /'",
        "'/ip4/1.2.3.4/tcp/1/p2p/12D3KooWEUTSEtySywdffvqTTPEVTcLC1q8F9emsZDaVT57wPepU,', 'error parsing peer"
                + " multiaddress: : failed to parse multiaddr \"\": empty multiaddr'",
        "/ip4/1.2.3.4/tcp/1, 'error getting AddrInfos from peer multiaddresses: invalid p2p multiaddr'"
    })
    void badPeersAreRefused(String peers, String message) {
        assertThat(run("-c", peer(), "init", "--peers", peers)).isEqualTo(1);
        assertThat(err()).startsWith(message);
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void peersStandInThePeerstoreAsTheyWereGiven() {
        String one = "/ip4/1.2.3.4/tcp/9096/p2p/" + PEER;
        assertThat(run("-c", peer(), "init", "--peers", one + " , " + one.replace("1.2", "3.4")))
                .isZero();
        assertThat(dir.resolve("peer/peerstore")).content().contains(one + "\n");
    }

    @Test
    void daemonSaysHowToBegin() {
        assertThat(run("-c", peer(), "daemon")).isEqualTo(1);
        assertThat(err())
                .contains("\tINFO\tservice\tInitializing. For verbose output run with \"-l debug\". Please wait...\n")
                .contains("error loading configurations: open " + peer() + "/service.json: no such file or directory");
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void daemonRefusesWrongFilesWithEveryFaultAndFreesTheFolder() throws Exception {
        run("-c", peer(), "init");
        Files.writeString(
                dir.resolve("peer/service.json"),
                service().replace("\"3s\"", "\"0s\"").replace("\"high_water\": 400", "\"high_water\": -1"));
        Files.writeString(dir.resolve("peer/identity.json"), "{}");

        assertThat(run("-c", peer(), "-l", "error", "daemon")).isEqualTo(1);
        assertThat(err().lines()).hasSize(3).allMatch(line -> line.startsWith("error loading configurations: "));
        assertThat(dir.resolve("peer/cluster.lock")).doesNotExist();
    }

    @Test
    void daemonRefusesAPortThatIsTaken() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            environment.put("CLUSTER_RESTAPI_HTTPLISTENMULTIADDRESS", "/ip4/127.0.0.1/tcp/" + other.getLocalPort());
            run("-c", peer(), "init", "--randomports");

            assertThat(run("-c", peer(), "daemon")).isEqualTo(1);
            assertThat(err())
                    .contains("error creating REST API component: listen tcp4 127.0.0.1:" + other.getLocalPort()
                            + ": bind: address already in use");
        }
    }

    @Test
    void theCheckFindsWhatTheDaemonWouldRefuse() throws Exception {
        run("-c", peer(), "init", "--randomports");
        Files.writeString(
                dir.resolve("peer/service.json"),
                service()
                        .replaceAll(
                                "(\"http_listen_multiaddress\": )\"[^\"]+\"",
                                "$1\"/unix" + dir + "/" + "long".repeat(30) + "\""));

        assertThat(run("-c", peer(), "config", "check")).isEqualTo(1);
        assertThat(out())
                .contains("error: creating REST API component: listen /unix" + dir, "too long for a unix socket")
                .contains("already; change the address in section api.restapi");
        assertThat(run("-c", peer(), "daemon")).isEqualTo(1);
        assertThat(err()).contains("error creating REST API component: listen /unix");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void filesAreReadAsEditorsOnOtherSystemsSaveThem(String charset) throws Exception {
        run("-c", peer(), "init", "--randomports");
        run("-c", peer(), "id");
        String id = out();
        for (String name : List.of("service.json", "identity.json")) {
            Path file = dir.resolve("peer").resolve(name);
            String text = "\ufeff" + Files.readString(file).replace("\n", "\r\n") + "\r\n\r\n";
            Files.write(
                    file, text.getBytes(charset.equals("UTF-8") ? StandardCharsets.UTF_8 : StandardCharsets.UTF_16LE));
        }

        assertThat(run("-c", peer(), "id")).isZero();
        assertThat(out()).isEqualTo(id);
        assertThat(run("-c", peer(), "config", "check")).as(out()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "--bootstrap, 'error error parsing bootstrap multiaddress (foo): failed to parse multiaddr \"foo\": must begin"
                + " with /'",
        "-j, 'error error parsing bootstrap multiaddress (foo)'"
    })
    void daemonRefusesBadBootstrapAddressesBeforeAnythingElse(String flag, String message) {
        assertThat(run("-c", peer(), "daemon", flag, "foo")).isEqualTo(1);
        assertThat(err()).contains(message);
    }

    @Test
    void aLogLevelThatCannotBeReadIsRefused() {
        assertThat(run("-c", peer(), "-l", "a:b:c", "daemon")).isEqualTo(1);
        assertThat(err()).contains("error parsing --loglevel: \"a:b:c\"");
    }

    @Test
    void oldFlagsOfTheDaemonAreKnown() {
        run("-c", peer(), "init");
        assertThat(run(
                        "-c",
                        peer(),
                        "daemon",
                        "-u",
                        "--consensus",
                        "raft",
                        "--pintracker",
                        "stateless",
                        "-a",
                        "numpin"))
                .isEqualTo(1);
        assertThat(err()).contains("--alloc numpin: ").doesNotContain("--consensus");
    }

    @Test
    void stateWorksOnlyOnAFolderWithAConfiguration() {
        assertThat(run("state")).isZero();
        assertThat(run("-c", peer(), "state", "export")).isEqualTo(1);
        assertThat(err()).startsWith("error loading configurations: open " + peer() + "/service.json");
        input = "n\n";
        assertThat(run("-c", peer(), "state", "cleanup")).isZero();
        assertThat(out()).isEqualTo("The peer state will be removed.  Existing pins may be lost. Continue? [y/n]: ");
    }

    @Test
    void aFolderInUseIsRefused() {
        run("-c", peer(), "init");
        try (FolderLock lock = FolderLock.take(Path.of(peer()), "other")) {
            assertThat(lock).isNotNull();
            assertThat(run("-c", peer(), "init", "-f")).isEqualTo(1);
            assertThat(err()).contains("someone else has the lock");
            assertThat(run("-c", peer(), "daemon")).isEqualTo(1);
            assertThat(err()).contains("error obtaining execution lock: lock " + peer() + "/cluster.lock");
        }
    }
}
