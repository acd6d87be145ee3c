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
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;

/** What etc/deploy sets is what a peer takes. */
class DeployTest {
    private static final Path FILES = Path.of("..", "..", "etc", "deploy");
    private static final Pattern SETTING =
            Pattern.compile("(?s)\\b(CLUSTER_[A-Z0-9_]+)(?:,\\s*|: |\\s+)(?:value: )?\"?([^\"\\s}]+)");
    /** Identities and secrets, which are not shown. */
    private static final Set<String> OWN =
            Set.of("CLUSTER_ID", "CLUSTER_PRIVATEKEY", "CLUSTER_SECRET", "CLUSTER_USERS_INITIALTOKEN", "CLUSTER_TOKEN");

    @TempDir
    private Path folder;

    private static Map<String, String> settings() throws IOException {
        Map<String, String> settings = new HashMap<>();
        List<Path> files;
        try (Stream<Path> all = Files.walk(FILES)) {
            // NamespacesTest runs the component tls, which needs a certificate.
            files = all.filter(file -> file.toString().endsWith(".yaml")
                            && !file.getParent().endsWith("tls"))
                    .toList();
        }
        for (Path file : files) {
            Matcher found = SETTING.matcher(Files.readString(file));
            while (found.find()) {
                if (!OWN.contains(found.group(1)) && !found.group(2).equals("valueFrom:")) {
                    settings.put(found.group(1), found.group(2));
                }
            }
        }
        return settings;
    }

    /** From 0 to 10, the smaller the better; a service without settings has 9.6. */
    @ParameterizedTest
    @CsvSource({"ipfs-cluster.service, 2.1", "ipfs-cluster-follow@.service, 1.9"})
    void systemdCallsTheUnitsSafe(String unit, String exposure) {
        Program.Result said =
                script("cd systemd && systemd-analyze security --no-pager --offline=true --threshold=21 " + unit);
        assumeTrue(
                !said.err().contains("command not found") && !said.err().contains("unrecognized option"),
                "needs systemd-analyze of systemd 250 or newer");
        assertThat(said.expectSuccess())
                .containsPattern("Overall exposure level for ipfs-cluster.*: " + exposure + " OK");
    }

    private static void check(String tool, String command) {
        assumeTrue(script("type " + tool).exitCode() == 0, "needs " + tool);
        script(command).expectSuccess();
    }

    private static Program.Result script(String script) {
        return Program.script(
                Duration.ofMinutes(2), Map.of(), FILES.toAbsolutePath().normalize(), script);
    }

    @Test
    void ansibleFindsNothingWrongWithTheRole() {
        check("ansible-lint", "cd ansible && ansible-lint --offline --strict");
    }

    @Test
    void dockerComposeReadsTheFiles() {
        check(
                "docker-compose",
                "CLUSTER_SECRET=1 CLUSTER_USERS_INITIALTOKEN=2 docker-compose"
                        + " -f docker/compose.yaml -f docker/kubo.yaml config --quiet");
    }

    @Test
    void noScriptHasACommonMistake() {
        check("shellcheck", """
                cd ../..
                shellcheck --severity=warning --external-sources pinion .ci/run .ci/*.sh etc/build/*.sh etc/deploy/*/*.sh karaf-assembly/packages/src/main/sh/* \
                    karaf-assembly/packages/src/main/deb/control/{pre,post}*
                """);
    }

    @Test
    void everyVariableCountsAndItsValueIsTaken() throws IOException {
        Map<String, String> settings = settings();
        assertThat(settings).containsKeys("CLUSTER_PEERNAME", "CLUSTER_RESTAPI_HTTPLISTENMULTIADDRESS");
        assertThat(settings).hasSizeGreaterThan(6);
        Map<String, String> environment = new HashMap<>(settings);
        environment.put("CLUSTER_SECRET", TestCluster.SECRET);
        StringBuilder all = new StringBuilder();
        for (String ipfs : List.of("embedded", "kubo")) {
            environment.put("IPFS_CLUSTER_PATH", folder.resolve(ipfs).toString());
            Program.ours(environment, folder, "ipfs-cluster-service", "init", "--ipfs", ipfs)
                    .expectSuccess();
            all.append(Program.ours(environment, folder, "ipfs-cluster-service", "config", "show", "--effective")
                    .expectSuccess());
        }
        String shown = all.toString();
        assertThat(settings)
                .allSatisfy((name, value) -> assertThat(shown.lines())
                        .as(name)
                        .anyMatch(line -> line.endsWith("\t" + name) && line.contains("\"" + value + "\"")
                                || line.endsWith("= " + value + "\t" + name)));
    }
}
