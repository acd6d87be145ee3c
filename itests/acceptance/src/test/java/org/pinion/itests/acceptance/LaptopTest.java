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
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.FakeTime;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;

/** Runs the pages from nothing to a laptop's S3 clients and browser, on four machines, and replaces only their placeholders. */
@LongTest
class LaptopTest {
    private static final String CLUSTER = "start/three-machines.md";
    private static final String PAGE = "start/laptop.md";
    private static final String LAPTOP = "the laptop";
    private static final Pattern LINE = Pattern.compile("(.*?) +# on (.*)");
    private static final String CHROMIUM =
            "chromium --headless --no-sandbox --disable-gpu --disable-background-networking --virtual-time-budget=3000 --dump-dom ";

    private final Map<String, IsolatedMachine> machines = new HashMap<>();
    private final Map<String, String> placeholders = new HashMap<>();
    private int commands;
    private String token = "";
    private IsolatedMachine laptop;
    private Path fakeTime;

    @TempDir
    Path folder;

    @BeforeEach
    void threeMachinesAndALaptop() throws IOException {
        Program.Result probe = IsolatedMachine.probe(folder);
        assumeTrue(probe.exitCode() == 0, "network namespaces are not allowed here: " + probe.err());
        assumeTrue(System.getenv("S3_TOOLS") != null, "needs S3 clients: S3_TOOLS names their folder");
        fakeTime = FakeTime.library().orElseGet(() -> abort("needs libfaketime"));
        IsolatedMachine lan = IsolatedMachine.networkSwitch(folder.resolve("switch"));
        machines.put("switch", lan);
        for (String name : List.of("A", "B", "C", LAPTOP)) {
            machines.put(name, lan.plugIn(folder.resolve(name.replace("the ", "")), machines.size()));
        }
        laptop = machines.get(LAPTOP);
        assumeTrue(
                laptop.run("command -v chromium; command -v certutil").exitCode() == 0, "needs chromium and certutil");
        newTerminal();
        onLaptop(
                "mkdir -p Pictures/2026; echo beach >Pictures/beach.jpg; head -c 12M /dev/urandom >Pictures/2026/city.jpg");
    }

    @AfterEach
    void close() {
        machines.values().forEach(IsolatedMachine::close);
    }

    /** Nothing of the host's settings for certificates, proxies or AWS reaches the laptop. */
    private void newTerminal() throws IOException {
        Files.writeString(laptop.home().resolve(".exports"), """
                unset ${!AWS_@} ${!SSL_CERT_@} REQUESTS_CA_BUNDLE PINION_CONTEXTS XDG_CONFIG_HOME XDG_DATA_HOME
                unset https_proxy HTTPS_PROXY all_proxy ALL_PROXY
                export PATH=$S3_TOOLS:$PATH RESTIC_PASSWORD=secret AWS_EC2_METADATA_DISABLED=true
                """);
    }

    @Test
    void fourteenCommandsLeadFromNothingToASyncOverTls() throws Exception {
        followThePages();
    }

    @Test
    void theSameCommandsWorkUnderCrdt() throws Exception {
        placeholders.put("init --private", "init --private --consensus crdt");
        followThePages();
    }

    private void followThePages() throws IOException {
        formCluster();
        String opened = run(PAGE, "Open the cluster", 0);
        assertThat(opened).contains("https://10.99.0.2:9494", "https://10.99.0.3:9494");
        signIn(find("--fingerprint (\\w+)", opened), find("login .*'(.*)'", opened), find("Token: (\\S+)", opened));
        assertThat(run(PAGE, "Sync a folder", 0)).contains("s3://photos/beach.jpg", "s3://photos/2026/city.jpg");
        assertThat(commands).isEqualTo(14);

        assertThat(onLaptop("echo $AWS_ENDPOINT_URL")).isEqualTo("https://10.99.0.1:9498\n");
        onLaptop("aws --endpoint-url https://10.99.0.3:9498 s3 sync s3://photos copy; diff -r Pictures copy");
        assertThat(failure("env -u AWS_CA_BUNDLE aws s3 ls")).contains("CERTIFICATE_VERIFY_FAILED");
        assertThat(run(PAGE, "Sync a folder", 1)).containsPattern("snapshot \\w+ saved");
        assertThat(failure("env -u RESTIC_CACERT timeout 10 restic -r s3:$AWS_ENDPOINT_URL/other init"))
                .contains("unknown authority");
        newTerminal();
        assertThat(run(PAGE, "Sync a folder", 2)).contains("beach.jpg");
        browse();
        for (String name : List.of("A", "B", "C")) {
            assertThat(machines.get(name).log()).doesNotContain("\tERROR\t");
        }

        outliveTheCertificate();
        renumberAMember();
        reachAMemberThroughNat();
        removeTheMemberInUse();
        replaceTheAuthority();
        onLaptop("ipfs-cluster-ctl remote close");
        awaitFailure("remote access is closed");
    }

    private void formCluster() throws IOException {
        run(CLUSTER, "Start the first peer", 0);
        // The invitations start a moment after the peer is ready, sooner than a person can type.
        IsolatedMachine a = machines.get("A");
        a.run("until ipfs-cluster-ctl invitations ls; do sleep 0.2; done").expectSuccess();
        for (String name : List.of("B", "C")) {
            run(ManualSection.of(CLUSTER, "Invite the others").block(0).replace("the new peer", name));
        }
        a.run("until [ $(ipfs-cluster-ctl peers ls | grep -c 'Sees 2 other') = 3 ]; do sleep 0.5; done")
                .expectSuccess();
    }

    private void signIn(String fingerprint, String url, String newToken) throws IOException {
        token = newToken;
        placeholders.put("FINGERPRINT URL", fingerprint + " " + url + " <<<" + token);
        String printed = run(PAGE, "Sign in", 0);
        assertThat(printed).contains("as ada with the role admin", "The console is at " + url + "/ui");
        placeholders.put("AUTHORITY_FILE", find("authority: (.*)", printed));
        placeholders.put("CONTEXT", find("context is (.*?),", printed));
    }

    private void browse() throws IOException {
        String console = CHROMIUM + "https://10.99.0.1:9494/ui 2>&1";
        assertThat(laptop.run(console).out()).contains("ERR_CERT_AUTHORITY_INVALID");
        run(PAGE, "Open the console", 0);
        assertThat(onLaptop(console)).contains("Sign in").doesNotContain("ERR_CERT");

        String link = find(
                "(https://\\S+)",
                onLaptop("ipfs-cluster-ctl share $(ipfs-cluster-ctl add -Q --wait Pictures/beach.jpg)"));
        assertThat(onLaptop("curl -fsSL --cacert " + placeholders.get("AUTHORITY_FILE") + " '" + link + "'"))
                .isEqualTo("beach\n");
    }

    private void outliveTheCertificate() {
        assertThat(
                        failure(
                                "LD_PRELOAD=" + fakeTime
                                        + " FAKETIME=+8d FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 ipfs-cluster-ctl whoami"))
                .contains("certificate expired at", "check the clocks", "remote status");
    }

    private void renumberAMember() {
        IsolatedMachine c = machines.get("C");
        c.run("ip address del 10.99.0.3/24 dev eth0; ip address add 10.99.0.13/24 dev eth0")
                .expectSuccess();
        Await.until(
                "C reports its new address",
                Duration.ofMinutes(3),
                () -> {
                    String status = laptop.run("ipfs-cluster-ctl remote status").out();
                    return status.contains("were given the address 10.99.0.3,") ? "" : status;
                },
                c::log);
        assertThat(onLaptop("ipfs-cluster-ctl remote open"))
                .contains("https://10.99.0.13:9494")
                .doesNotContain("Problem");
    }

    /** A cannot detect this address. */
    private void reachAMemberThroughNat() throws IOException {
        machines.get("A").run("ip route add local 10.99.0.11 dev lo").expectSuccess();
        String move = "ipfs-cluster-ctl login --context " + placeholders.get("CONTEXT") + " https://10.99.0.11:9494";
        assertThat(failure(move)).contains("not for 10.99.0.11", "remote address --peer NAME 10.99.0.11");

        onLaptop("ipfs-cluster-ctl remote address 10.99.0.11");
        awaitFailure("is for 10.99.0.11, not for 10.99.0.1;");
        moveTo("https://10.99.0.11:9494");
        assertThat(onLaptop(". ./s3.env; export ${!AWS_@}; aws --endpoint-url https://10.99.0.11:9498 s3 ls"))
                .contains("photos");
    }

    private void removeTheMemberInUse() throws IOException {
        String id = find("\"id\": \"(\\w+)\"", onLaptop("ipfs-cluster-ctl --enc json id"));
        onLaptop("ipfs-cluster-ctl --host https://10.99.0.11:9494 peers rm --force " + id);
        awaitFailure("was removed");
        moveTo("https://10.99.0.2:9494");
        assertThat(onLaptop("ipfs-cluster-ctl remote status"))
                .contains("former members", "remote open --new-authority");
    }

    private void replaceTheAuthority() throws IOException {
        String onB = "CLUSTER_TOKEN=" + token + " ipfs-cluster-ctl ";
        machines.get("B").run(onB + "remote open --new-authority").expectSuccess();
        awaitFailure("ask an administrator for a new invitation");

        Program.Result invited = machines.get("B").run(onB + "users invite ada --role admin");
        signIn(
                find("--fingerprint (\\w+)", invited.err()),
                find("login .*'(.*)'", invited.err()),
                invited.expectSuccess().strip());
    }

    private void moveTo(String url) throws IOException {
        placeholders.put("OTHER_URL", url);
        assertThat(run(PAGE, "When the connection fails", 0)).contains("Signed in to " + url + " as ada");
    }

    private void awaitFailure(String message) {
        Await.until(
                "a command on the laptop says: " + message,
                RaftPeers.LIMIT,
                () -> {
                    String printed = laptop.run("ipfs-cluster-ctl whoami").err();
                    return printed.contains(message) ? "" : "it printed: " + printed;
                },
                machines.get("A")::log);
    }

    private String onLaptop(String command) {
        return laptop.run(command).expectSuccess();
    }

    private String failure(String command) {
        Program.Result result = laptop.run(command);
        assertThat(result.exitCode()).as(command).isNotZero();
        return result.err();
    }

    private static String find(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as("%s in: %s", pattern, text).isTrue();
        return matcher.group(1);
    }

    private String run(String page, String heading, int block) throws IOException {
        return run(ManualSection.of(page, heading).block(block));
    }

    /** Runs each line where its comment says, and returns the standard output of all. */
    private String run(String block) throws IOException {
        StringBuilder outputs = new StringBuilder();
        for (String line : block.lines().toList()) {
            Matcher parts = LINE.matcher(line);
            assertThat(parts.matches()).as(line).isTrue();
            IsolatedMachine machine = machines.get(parts.group(2));
            String command = parts.group(1);
            for (Map.Entry<String, String> placeholder : placeholders.entrySet()) {
                command = command.replace(" " + placeholder.getKey(), " " + placeholder.getValue());
            }
            commands++;
            if (command.endsWith(" daemon")) {
                machine.start(command, "IPFS Cluster is READY");
                continue;
            }
            String output = machine.run(command).expectSuccess();
            outputs.append(output);
            if (command.endsWith("peers invite")) {
                placeholders.put("INVITATION", output.strip());
            }
        }
        return outputs.toString();
    }
}
