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
import static org.pinion.itests.acceptance.Places.DEPLOY;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;

/**
 * The files for Kubernetes and Docker, as their own tools read them: entry point, variables, names and folders of each
 * container, in namespaces. Needs root, and neither a cluster nor a container runtime.
 */
@LongTest
class NamespacesTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    @BeforeEach
    void namespacesAreAllowed() {
        Places.assume(folder, "ip link add places type bridge");
    }

    private Program.Result run(String script) {
        return Program.script(Duration.ofMinutes(4), Map.of(), folder, script);
    }

    private String places(String script) throws IOException {
        return Places.run(folder, script);
    }

    private void start(String place, Map<String, String> variables, String command) throws IOException {
        StringBuilder script = new StringBuilder();
        variables.forEach((name, value) ->
                script.append("export ").append(name).append("='").append(value).append("'\n"));
        Files.writeString(folder.resolve(place + ".run"), script + "exec " + command + "\n");
    }

    /** Writes what three pods run, from the page's commands and a kustomization; returns the lines that give them their places. */
    private String pods(String kustomization) throws IOException {
        assumeTrue(run("command -v kubectl").exitCode() == 0, "needs kubectl");
        String secret = ManualSection.of("deploy/containers.md", "Three peers on Kubernetes")
                .block(0)
                .replace("kubectl apply -k etc/deploy/kubernetes/base", "")
                .replace("etc/deploy/kubernetes", "kubernetes");
        run("PATH='" + Program.distribution().resolve("bin") + "':$PATH\ncp -r '" + DEPLOY.resolve("kubernetes")
                        + "' .\n" + secret)
                .expectSuccess();
        Files.writeString(
                Files.createDirectory(folder.resolve("kubernetes/own")).resolve("kustomization.yaml"), kustomization);
        String objects = run("kubectl kustomize kubernetes/own >objects.yaml"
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
            startPod("ipfs-cluster-" + i, pod);
        }
        return """
                for i in 0 1 2; do place ipfs-cluster-$i ipfs-cluster-$i.ipfs-cluster-peers ipfs-cluster-peers; done
                eval "$(grep ' CLUSTER_TOKEN=' ipfs-cluster-0.run)"
                ready() { for i; do until_true inside ipfs-cluster-$i entrypoint.sh ready; done; }
                """;
    }

    private void startPod(String name, JsonNode pod) throws IOException {
        Map<String, String> variables = new TreeMap<>();
        for (String line : Files.readAllLines(folder.resolve("kubernetes/base/secret.env"))) {
            variables.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
        for (JsonNode one : pod.get("env")) {
            String referenced =
                    variables.getOrDefault(one.at("/valueFrom/secretKeyRef/key").asText(), name);
            variables.put(
                    one.get("name").asText(),
                    one.path("value").asText(referenced).replace("/etc/ipfs-cluster-tls", folder.toString()));
        }
        variables.put("HOSTNAME", name);
        variables.put("CLUSTER_MDNSINTERVAL", "0"); // pods on several machines do not hear each other's multicast
        StringBuilder command = new StringBuilder();
        for (JsonNode word : pod.get("command")) {
            command.append('\'').append(word.asText().replace("'", "'\\''")).append("' ");
        }
        start(name, variables, command.toString());
    }

    @Test
    void podsWithTlsStartClosedOutliveTheFirstVolumeAndScaleDownAndUp() throws IOException {
        places(pods("{resources: [../large], components: [../tls, ../metrics]}") + """
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=cluster.example.org -keyout tls.key -out tls.crt 2>/dev/null
                chmod a+r tls.key
                ctl_options='--https --no-check-certificate'
                trap 'tail -n 20 ./*.log >&2' ERR
                for i in 0 1 2; do start ipfs-cluster-$i; done
                ready 0 1 2
                inside ipfs-cluster-1 entrypoint.sh health
                inside ipfs-cluster-1 entrypoint.sh peers ipfs-cluster-peers | grep '/p2p/.*,.*,.*/p2p/'
                get() { inside ipfs-cluster-1 curl --silent --insecure --noproxy '*' --output /dev/null --write-out '%{http_code}' "$1"; }
                test "$(get https://ipfs-cluster-2:9094/pins)" = 401
                test "$(get http://ipfs-cluster-2:8888/metrics)" = 200
                ctl ipfs-cluster-1 config get cluster.replication_factor_max | grep '3 .*service.json'
                until_true sees ipfs-cluster-1 2
                cid=$(echo hello | ctl ipfs-cluster-1 add -Q --wait -)

                stop ipfs-cluster-0
                find ipfs-cluster-0 -mindepth 1 -delete
                start ipfs-cluster-0
                ready 0
                until_true ctl ipfs-cluster-0 pin ls "$cid"

                kubectl() {
                    case $1 in
                        get) echo 3 ;;
                        exec) inside "$2" env --unset=CLUSTER_TOKEN "${@:4}" ;;
                        scale) kill "$(<ipfs-cluster-2.pid)" || true ;;
                        wait) tail --pid "$(<ipfs-cluster-2.pid)" --follow /dev/null ;;
                        delete) find "${3#data-}" -mindepth 1 -delete ;;
                    esac
                }
                export -f kubectl inside
                run= kubernetes/scale-down.sh 2 --delete-volumes
                start ipfs-cluster-2
                ready 2
                until_true sees ipfs-cluster-2 2
                cid=$(echo again | ctl ipfs-cluster-2 add -Q -)
                until_true ctl ipfs-cluster-0 pin ls "$cid"
                copies_later ipfs-cluster-2 ipfs-cluster-0
                """);
    }

    @Test
    void thePodsOfACollaborativeClusterFollowTheFirst() throws IOException {
        places(pods("resources: [../collaborative]") + """
                # As for a follower outside, to which the entrance opens only the cluster's port.
                for i in 0 1; do ip -n ipfs-cluster-$i rule add dport 4001 blackhole; done
                start ipfs-cluster-0
                ready 0
                cid=$(echo hello | ctl ipfs-cluster-0 add -Q -)
                start ipfs-cluster-1
                pinned() { inside ipfs-cluster-1 ipfs-cluster-service shell cluster:status --local "$cid" | grep -w PINNED; }
                until_true pinned
                stop ipfs-cluster-0
                test "$(inside ipfs-cluster-1 curl --silent --noproxy '*' "127.0.0.1:8080/ipfs/$cid")" = hello
                """);
    }

    /** The first peer is offline when the third starts. */
    @Test
    void aPodJoinsThroughAnyPeer() throws IOException {
        String status = places(pods("resources: [../base]") + """
                start ipfs-cluster-0
                start ipfs-cluster-1
                ready 0 1
                ctl ipfs-cluster-1 config get cluster.private | grep true >&2
                until_true sees ipfs-cluster-1 1
                stop ipfs-cluster-0
                start ipfs-cluster-2
                ready 2
                until_true sees ipfs-cluster-2 1
                cid=$(echo hello | inside ipfs-cluster-2 ipfs-cluster-ctl add -Q --wait -)
                start ipfs-cluster-0
                until_true sees ipfs-cluster-0 2
                inside ipfs-cluster-0 entrypoint.sh health
                pinned() { [ "$(inside ipfs-cluster-1 ipfs-cluster-ctl status "$cid" | grep -c PINNED)" = 3 ]; }
                until_true pinned
                inside ipfs-cluster-1 ipfs-cluster-ctl status "$cid"
                copies_later ipfs-cluster-2 ipfs-cluster-0
                """);
        assertThat(status).containsSubsequence(": PINNED", ": PINNED", ": PINNED");
    }

    /** Writes what the peers of compose.yaml run, with the page's variables and further options of Compose. */
    private JsonNode composePeers(String options) throws IOException {
        assumeTrue(run("command -v docker-compose").exitCode() == 0, "needs docker-compose, which reads the files");
        String secrets = ManualSection.of("deploy/containers.md", "Several containers")
                .block(0)
                .lines()
                .findFirst()
                .orElseThrow();
        JsonNode services = JSON.readTree(run(secrets + "\ncd '" + DEPLOY.resolve("docker")
                                + "'\ndocker-compose -f compose.yaml " + options + " config --format json")
                        .expectSuccess())
                .get("services");
        for (int i = 0; i < 3; i++) {
            Map<String, String> variables = JSON.convertValue(
                    services.get("cluster" + i).get("environment"),
                    JSON.getTypeFactory().constructMapType(Map.class, String.class, String.class));
            variables.values().removeIf(Objects::isNull);
            start("cluster" + i, variables, "entrypoint.sh daemon");
        }
        return services;
    }

    @Test
    void peersOfTheComposeFileTrustEachOtherAndRequireTheToken() throws IOException {
        composePeers("");
        places("""
                for i in 0 1 2; do place cluster$i; start cluster$i; done
                for i in 0 1 2; do until_true inside cluster$i entrypoint.sh ready; done
                ctl cluster0 --token '' pin ls 2>&1 | grep 401
                ctl cluster0 whoami | grep operator.token
                eval "$(grep ' CLUSTER_TOKEN=' cluster0.run)"
                ctl cluster0 config get cluster.private | grep true
                for i in 0 1 2; do
                    cid=$(echo $i | ctl cluster$i add -Q -)
                    until_true ctl cluster$(((i + 1) % 3)) pin ls "$cid"
                done
                copies_later cluster0 cluster1
                """);
    }

    /** Each peer of compose.yaml with the Kubo node that kubo.yaml puts beside it. */
    @Test
    void peersOfTheComposeFileUseKubo() throws Exception {
        Optional<Path> kubo = ForeignProcess.find("KUBO_BIN", "ipfs");
        assumeTrue(kubo.isPresent(), "needs Kubo: KUBO_BIN names it");
        JsonNode services = composePeers("-f kubo.yaml");
        assertThat(services.at("/ipfs0/image").asText())
                .endsWith(":v"
                        + run("'" + kubo.get() + "' version --number")
                                .expectSuccess()
                                .strip());
        Files.copy(kubo.get(), folder.resolve("ipfs"));
        for (int i = 0; i < 3; i++) {
            // what the image of Kubo does, without the public network
            start(
                    "ipfs" + i,
                    Map.of(
                            "IPFS_TELEMETRY",
                            "off",
                            "IPFS_PROFILE",
                            services.at("/ipfs" + i + "/environment/IPFS_PROFILE")
                                    .asText()),
                    """
                    bash -ec '
                    ipfs() { ../ipfs "$@"; }
                    ipfs init ${IPFS_PROFILE:+--profile=$IPFS_PROFILE}
                    ipfs config profile apply autoconf-off
                    ipfs config --json AutoTLS.Enabled false
                    ipfs config Routing.Type none
                    ipfs config Addresses.API /ip4/0.0.0.0/tcp/5001
                    exec ../ipfs daemon'""");
        }

        String status = places("""
                chmod 755 ipfs
                eval "$(grep ' CLUSTER_TOKEN=' cluster0.run)"
                for i in 0 1 2; do place cluster$i; place ipfs$i; start ipfs$i; done
                for i in 0 1 2; do until_true inside ipfs$i bash -c '</dev/tcp/127.0.0.1/5001'; start cluster$i; done
                until_true sees cluster1 2
                cid=$(echo hello | inside cluster0 ipfs-cluster-ctl add -Q --wait -)
                pinned() { [ "$(inside cluster2 ipfs-cluster-ctl status "$cid" | grep -c PINNED)" = 3 ]; }
                until_true pinned
                inside cluster2 ipfs-cluster-ctl status "$cid"
                inside ipfs2 ../ipfs pin ls --type recursive
                copies_later cluster0 cluster1
                """);
        assertThat(status).containsSubsequence(": PINNED", ": PINNED", ": PINNED", " recursive");
    }
}
