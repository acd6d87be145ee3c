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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;

/**
 * The files for Kubernetes and Docker, as their own tools read them: entry point, variables, names and folders of each
 * container, in namespaces. Needs root, and neither a cluster nor a container runtime.
 */
@EnabledIfSystemProperty(
        named = "pinion.long",
        matches = "true",
        disabledReason = "takes two minutes; ./pinion test --long has it")
class NamespacesTest {
    private static final Path DEPLOY =
            Path.of("..", "..", "etc", "deploy").toAbsolutePath().normalize();
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    @BeforeEach
    void namespacesAreAllowed() {
        Program.Result tried = run("unshare --net --mount ip link add places type bridge");
        assumeTrue(tried.exitCode() == 0, "network namespaces are not allowed here: " + tried.err());
    }

    private Program.Result run(String script) {
        return Program.script(Duration.ofMinutes(4), Map.of(), folder, script);
    }

    /** Runs a script with the functions of places.sh. */
    private String places(String script) throws IOException {
        try (InputStream functions = getClass().getResourceAsStream("/namespaces/places.sh")) {
            Files.write(folder.resolve("places.sh"), functions.readAllBytes());
        }
        Files.writeString(folder.resolve("script.sh"), ". \"$WORK/places.sh\"\n" + script);
        Map<String, String> environment = Map.of(
                "WORK", folder.toString(),
                "FILES", DEPLOY.resolve("docker").toString(),
                "PROGRAMS", Program.distribution().resolve("bin").toString());
        return Program.script(
                        Duration.ofMinutes(4),
                        environment,
                        folder,
                        "exec unshare --net --mount --pid --fork --kill-child --mount-proc bash \"$WORK/script.sh\"")
                .expectSuccess();
    }

    private void start(String place, Map<String, String> variables, String command) throws IOException {
        StringBuilder script = new StringBuilder();
        variables.forEach((name, value) ->
                script.append("export ").append(name).append("='").append(value).append("'\n"));
        Files.writeString(folder.resolve(place + ".run"), script + "exec " + command + "\n");
    }

    /** The page's commands make the identity; then the first peer is away when the third comes. */
    @Test
    void aPodJoinsThroughAnyPeer() throws Exception {
        assumeTrue(run("command -v kubectl").exitCode() == 0, "needs kubectl");
        String secret = ManualSection.of("deploy/kubernetes.md", "Deploy three peers")
                .block(0)
                .replace("kubectl apply -k etc/deploy/kubernetes/base", "")
                .replace("etc/deploy/kubernetes", "kubernetes");
        run("PATH='" + Program.distribution().resolve("bin") + "':$PATH\ncp -r '" + DEPLOY.resolve("kubernetes")
                        + "' .\n" + secret)
                .expectSuccess();
        String objects = run("kubectl kustomize kubernetes/base >objects.yaml"
                        + " && kubectl patch --local --type=merge --patch '{}' --filename objects.yaml --output json")
                .expectSuccess();
        JsonNode pod = null;
        try (MappingIterator<JsonNode> all = JSON.readerFor(JsonNode.class).readValues(objects)) {
            while (all.hasNext()) {
                JsonNode one = all.next();
                pod = one.path("kind").asText().equals("StatefulSet")
                        ? one.at("/spec/template/spec/containers/0")
                        : pod;
            }
        }
        assertThat(pod).isNotNull();
        for (int i = 0; i < 3; i++) {
            String name = "ipfs-cluster-" + i;
            Map<String, String> variables = new java.util.TreeMap<>();
            for (String line : Files.readAllLines(folder.resolve("kubernetes/base/secret.env"))) {
                variables.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
            }
            for (JsonNode one : pod.get("env")) {
                variables.put(one.get("name").asText(), one.path("value").asText(name));
            }
            variables.put("HOSTNAME", name);
            variables.put("CLUSTER_MDNSINTERVAL", "0"); // pods on several machines do not hear each other's multicast
            StringBuilder command = new StringBuilder();
            for (JsonNode word : pod.get("command")) {
                command.append('\'').append(word.asText().replace("'", "'\\''")).append("' ");
            }
            start(name, variables, command.toString());
        }

        String status = places("""
                for i in 0 1 2; do place ipfs-cluster-$i ipfs-cluster-$i.ipfs-cluster-peers ipfs-cluster-peers; done
                start ipfs-cluster-0
                start ipfs-cluster-1
                until_true sees ipfs-cluster-1 1
                stop ipfs-cluster-0
                start ipfs-cluster-2
                until_true sees ipfs-cluster-2 1
                cid=$(echo hello | inside ipfs-cluster-2 ipfs-cluster-ctl add -Q --wait -)
                start ipfs-cluster-0
                until_true sees ipfs-cluster-0 2
                inside ipfs-cluster-0 entrypoint.sh health
                pinned() { [ "$(inside ipfs-cluster-1 ipfs-cluster-ctl status "$cid" | grep -c PINNED)" = 3 ]; }
                until_true pinned
                inside ipfs-cluster-1 ipfs-cluster-ctl status "$cid"
                """);
        assertThat(status).containsSubsequence(": PINNED", ": PINNED", ": PINNED");
    }

    /** Each peer of compose.yaml with the Kubo node that kubo.yaml puts beside it. */
    @Test
    void peersOfTheComposeFileUseKubo() throws Exception {
        Optional<Path> kubo = ForeignProcess.find("KUBO_BIN", "ipfs");
        assumeTrue(kubo.isPresent(), "needs Kubo: KUBO_BIN names it");
        assumeTrue(run("command -v docker-compose").exitCode() == 0, "needs docker-compose, which reads the files");
        JsonNode services = JSON.readTree(run("CLUSTER_SECRET=$(openssl rand -hex 32) docker-compose -f '"
                                + DEPLOY.resolve("docker/compose.yaml") + "' -f '"
                                + DEPLOY.resolve("docker/kubo.yaml") + "' config --format json")
                        .expectSuccess())
                .get("services");
        Files.copy(kubo.get(), folder.resolve("ipfs"));
        for (int i = 0; i < 3; i++) {
            Map<String, String> variables = JSON.convertValue(
                    services.get("cluster" + i).get("environment"),
                    JSON.getTypeFactory().constructMapType(Map.class, String.class, String.class));
            start("cluster" + i, variables, "entrypoint.sh daemon");
            // what the image of Kubo does, without the public network
            start("ipfs" + i, Map.of("IPFS_TELEMETRY", "off"), """
                    bash -ec '
                    ipfs() { ../ipfs "$@"; }
                    ipfs init --profile=test
                    ipfs bootstrap rm --all
                    ipfs config --json AutoConf.Enabled false
                    ipfs config --json AutoTLS.Enabled false
                    ipfs config Routing.Type none
                    ipfs config Addresses.API /ip4/0.0.0.0/tcp/5001
                    ipfs config --json Addresses.Swarm "[\\"/ip4/0.0.0.0/tcp/4001\\"]"
                    exec ../ipfs daemon'""");
        }

        String status = places("""
                chmod 755 ipfs
                for i in 0 1 2; do place cluster$i; place ipfs$i; start ipfs$i; done
                for i in 0 1 2; do until_true inside ipfs$i bash -c '</dev/tcp/127.0.0.1/5001'; start cluster$i; done
                until_true sees cluster1 2
                cid=$(echo hello | inside cluster0 ipfs-cluster-ctl add -Q --wait -)
                pinned() { [ "$(inside cluster2 ipfs-cluster-ctl status "$cid" | grep -c PINNED)" = 3 ]; }
                until_true pinned
                inside cluster2 ipfs-cluster-ctl status "$cid"
                inside ipfs2 ../ipfs pin ls --type recursive
                """);
        assertThat(status).containsSubsequence(": PINNED", ": PINNED", ": PINNED", " recursive");
    }
}
