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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;

/** What etc/deploy sets is what a peer takes. */
class DeployTest {
    private static final Path FILES = Path.of("..", "..", "etc", "deploy");
    private static final Pattern SETTING =
            Pattern.compile("(?s)\\b(CLUSTER_[A-Z0-9_]+)(?:,\\s*|: |\\s+)(?:value: )?\"?([^\"\\s}]+)");
    /** Identities and secrets, which are not shown, and a value that depends on the variant. */
    private static final Set<String> OWN = Set.of(
            "CLUSTER_ID",
            "CLUSTER_PRIVATEKEY",
            "CLUSTER_SECRET",
            "CLUSTER_USERS_INITIALTOKEN",
            "CLUSTER_TOKEN",
            "CLUSTER_PRIVATE");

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
    @LongTest
    void ansibleFindsNothingWrongWithTheRole() {
        check("ansible-lint", "cd ansible && ansible-lint --offline --strict");
    }

    @Test
    void theComposeClusterIsPrivateUnlessItUsesKuboOrIsToldOtherwise() {
        check("docker-compose", """
                export CLUSTER_SECRET=1 CLUSTER_USERS_INITIALTOKEN=2
                peers() { docker-compose -f docker/compose.yaml "${@:2}" config | grep -c "CLUSTER_PRIVATE: \\"$1"; }
                test "$(peers true)" -ge 3
                test "$(CLUSTER_PRIVATE=false peers false)" -ge 3
                test "$(peers false -f docker/kubo.yaml)" -ge 3
                test "$(CLUSTER_PRIVATE=true peers true -f docker/kubo.yaml)" -ge 3
                """);
    }

    @Test
    void theImageCreatesNoPeerWithAnEmptySecret() {
        Program.Result result = script("""
                id() { echo 1000; }
                export -f id
                CLUSTER_SECRET= IPFS_CLUSTER_PATH='%s' bash docker/entrypoint.sh daemon
                """.formatted(folder));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("CLUSTER_SECRET is empty");
        assertThat(folder).isEmptyDirectory();
    }

    /** Runs the entry point on the test's folder, with a daemon that only says that it has started. */
    private Program.Result startContainer(String variables) {
        return script("""
                id() { echo 1000; }
                exec() { [ "$1" = ipfs-cluster-service ] || builtin exec "$@"; echo started; }
                export -f id exec
                PATH='%s/bin':$PATH IPFS_CLUSTER_PATH='%s' %s bash docker/entrypoint.sh daemon
                """.formatted(Program.distribution(), folder, variables));
    }

    @Test
    void theImageStartsAPeerThatHasNoSecretOnlyIfThatIsAskedForByName() {
        String open = "IPFS_CLUSTER_INIT_ENV='CLUSTER_PEERNAME=open CLUSTER_SECRET='";
        assertThat(startContainer(open).expectSuccess()).contains("started");

        for (String variables : List.of("CLUSTER_SECRET=", "")) {
            Program.Result refused = startContainer(variables);
            assertThat(refused.exitCode()).isEqualTo(1);
            assertThat(refused.err()).contains("has no secret", "openssl rand");
        }
        assertThat(startContainer("CLUSTER_SECRET=" + TestCluster.SECRET).expectSuccess())
                .contains("started");
    }

    @ParameterizedTest
    @CsvSource({"founder, generated, true", "invited, generated, false", "invited, edited, true"})
    void theFirstStartOfAnInvitedPeerDropsTheTokenOfThePackage(String peer, String token, boolean stays)
            throws IOException {
        String unit =
                Files.readString(FILES.resolve("systemd/ipfs-cluster.service")).replace("\\\n", "");
        String command =
                unit.replaceAll("(?s).*\nExecStartPre=-\\+([^\n]*).*", "$1").replace("$$", "$");
        Files.writeString(folder.resolve("admin.env"), token);
        Files.writeString(folder.resolve("admin.env.unused"), "generated");
        Files.createFile(folder.resolve("service.json"));
        Files.createFile(Files.createDirectory(folder.resolve("pinion")).resolve(peer));

        script("IPFS_CLUSTER_PATH='" + folder + "' " + command.replace("/etc/ipfs-cluster", folder.toString()))
                .expectSuccess();

        assertThat(Files.exists(folder.resolve("admin.env"))).isEqualTo(stays);
        assertThat(folder.resolve("admin.env.unused")).doesNotExist();
    }

    /** Runs the role's tasks that choose the secret for two hosts, of which the first may have a peer. */
    private Program.Result chooseSecrets(@Nullable String existing) throws IOException {
        if (existing != null) {
            Files.writeString(
                    Files.createDirectories(folder.resolve("a/.ipfs-cluster")).resolve("service.json"),
                    "{\"cluster\": {\"secret\": \"" + existing + "\"}}");
        }
        return play("""
                - hosts: ipfs_cluster
                  gather_facts: false
                  vars: {ansible_python_interpreter: "{{ ansible_playbook_python }}"}
                  tasks:
                    - set_fact: {ipfs_home: "{{ playbook_dir }}/{{ inventory_hostname }}"}
                    - stat: {path: "{{ ipfs_home }}/.ipfs-cluster/service.json"}
                      register: __ipfs_cluster_file
                    - import_role: {name: ipfs_cluster, tasks_from: secret}
                    - debug: {msg: "secret={{ __ipfs_cluster_secret }}"}
                """);
    }

    private Program.Result play(String playbook) throws IOException {
        Files.writeString(folder.resolve("hosts"), "[ipfs_cluster]\na\nb\n");
        Files.writeString(folder.resolve("play.yml"), playbook);
        return script(
                "ANSIBLE_ROLES_PATH=$PWD/ansible/roles PYTHONDONTWRITEBYTECODE=1 ansible-playbook -c local -i '%s/hosts' '%<s/play.yml' </dev/null 2>&1 | cat; exit $PIPESTATUS"
                        .formatted(folder));
    }

    @Test
    @LongTest
    void theRoleGivesAllHostsOneSecretAndRefusesAnEmptyOne() throws IOException {
        assumeTrue(script("type ansible-playbook").exitCode() == 0, "needs ansible-playbook");

        assertThat(chooseSecrets(null).expectSuccess()).containsPattern("(?s)secret=([0-9a-f]{64})\".*secret=\\1\"");
        assertThat(chooseSecrets(TestCluster.SECRET).expectSuccess())
                .containsSubsequence("secret=" + TestCluster.SECRET, "secret=" + TestCluster.SECRET);
        assertThat(chooseSecrets("").out())
                .contains("This peer has no secret", "no common secret")
                .doesNotContain("secret=");
    }

    /** Runs the role's tasks that stop old peers, and returns their output. A shell stands for each peer, and a script for systemctl. */
    private String upgrade(String runningOnA, String runningOnB, boolean failsOnB) throws IOException {
        Path systemctl = Files.writeString(folder.resolve("systemctl"), """
                #!/bin/sh
                case $1 in
                    show) printf 'LoadState=loaded\\nActiveState=active\\n' ;;
                    stop) echo stopped >>"${0%/*}/log" ;;
                esac
                """);
        assertThat(systemctl.toFile().setExecutable(true)).isTrue();
        Path log = Files.writeString(folder.resolve("log"), "");
        Process a = peerOf(runningOnA);
        Process b = peerOf(runningOnB);
        try {
            return play("""
                    - hosts: ipfs_cluster
                      gather_facts: false
                      vars: {ansible_python_interpreter: "{{ ansible_playbook_python }}"}
                      environment: {PATH: "{{ playbook_dir }}:/usr/bin:/bin"}
                      tasks:
                        - set_fact: {__ipfs_cluster_state: {status: {MainPID: "{{ %d if inventory_hostname == 'a' else %d }}"}}}
                        - {fail: {}, when: "inventory_hostname == 'b' and %s"}
                        - import_role: {name: ipfs_cluster, tasks_from: stop_old}
                    """.formatted(a.pid(), b.pid(), failsOnB)).out() + Files.readString(log);
        } finally {
            a.destroy();
            b.destroy();
        }
    }

    private static Process peerOf(String version) throws IOException {
        return new ProcessBuilder("sh", "-c", "read line", "-Dpinion.home=/opt/ipfs-cluster/pinion-" + version).start();
    }

    @Test
    @LongTest
    void theRoleStopsAllPeersOfAReleaseBeforeTheSafeDefaultsOrNone() throws IOException {
        assumeTrue(script("type ansible-playbook").exitCode() == 0, "needs ansible-playbook");

        assertThat(upgrade("0.4.0", "0.3.0", false))
                .endsWith("\nstopped\nstopped\n")
                .doesNotContain("failed=1");
        assertThat(upgrade("0.5.0", "0.10.0", false)).doesNotContain("\nstopped", "failed=1");
        assertThat(upgrade("0.4.0", "0.4.0", true)).contains("--limit").doesNotContain("\nstopped");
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
