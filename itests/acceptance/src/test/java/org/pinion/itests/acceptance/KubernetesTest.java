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

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** What etc/deploy/kubernetes has. */
@LongTest
class KubernetesTest {
    private static final Path FILES =
            Path.of("..", "..", "etc", "deploy", "kubernetes").toAbsolutePath().normalize();
    /** Takes pods for the peers of a test: their folders are beside it, with the ID of the process. */
    private static final String KUBECTL = """
            #!/bin/bash
            set -e
            cd "${0%/*}"
            case "$1 $2" in
            exec*)
                cd "$2"
                export IPFS_CLUSTER_PATH=$PWD
                program=$4
                shift 4
                exec 'PROGRAMS'/"$program" "$@"
                ;;
            "get statefulset") cat replicas ;;
            "patch statefulset")
                echo "${5##*:}" | tr -d ' }' >replicas
                kill "$(<"ipfs-cluster-$(<replicas)/process")"
                ;;
            wait*) ;;
            *) exit 1 ;;
            esac
            """;

    @TempDir
    private Path folder;

    private static Program.Result run(Map<String, String> environment, Path place, String... command) {
        return Program.run(environment, place, InputStream.nullInputStream(), List.of(command));
    }

    private void assumePrograms(String names) {
        assumeTrue(run(Map.of(), folder, "bash", "-c", "type " + names).exitCode() == 0, "needs " + names);
    }

    @ParameterizedTest
    @ValueSource(strings = {"base", "small", "large", "collaborative"})
    void everyKustomizationFitsTheSchemasOfKubernetes(String name) throws IOException {
        assumePrograms("kustomize kubernetes-validate");
        run(Map.of(), folder, "cp", "-r", FILES.toString(), "all").expectSuccess();
        Path all = folder.resolve("all");
        Files.writeString(all.resolve("base/secret.env"), "CLUSTER_SECRET=1\nBOOTSTRAP_PEER_ID=2\n");
        Path both = Files.createDirectory(all.resolve("both"));
        Files.writeString(
                both.resolve("kustomization.yaml"),
                "resources: [../%s]\ncomponents: [../metrics, ../kubo, ../tls]\n".formatted(name));
        for (Path built : List.of(all.resolve(name), both)) {
            String objects =
                    run(Map.of(), all, "kustomize", "build", built.toString()).expectSuccess();
            assertThat(objects).contains("kind: StatefulSet", "kind: PodDisruptionBudget", "kind: NetworkPolicy");
            Path file = Files.writeString(folder.resolve("objects.yaml"), objects);
            run(Map.of(), folder, "kubernetes-validate", "--strict", file.toString())
                    .expectSuccess();
        }
    }

    /** A real API server with its controllers; no machine runs the pods. */
    @Test
    void anApiServerMakesThePodsOfEveryKustomization() throws IOException {
        assumeTrue(run(Map.of(), folder, "unshare", "--net", "true").exitCode() == 0, "needs root");
        assumePrograms("etcd kube-apiserver kube-controller-manager kubectl");
        String pods = inKubernetes(folder, """
                control_plane
                kubectl apply --filename - <<END
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: servicemonitors.monitoring.coreos.com}
                spec:
                  group: monitoring.coreos.com
                  names: {kind: ServiceMonitor, plural: servicemonitors}
                  scope: Namespaced
                  versions:
                    - name: v1
                      served: true
                      storage: true
                      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                END
                cp -r "$FILES" all
                printf 'CLUSTER_SECRET=1\nBOOTSTRAP_PEER_ID=2\n' >all/base/secret.env
                mkdir all/more
                # Of an update the last pod is the first, and the next one waits until that one is ready.
                has_its_pods() {
                    expected=$(kubectl get statefulset ipfs-cluster --namespace="$1" --output=jsonpath='{.spec.replicas}')
                    [ "$(kubectl get pods --namespace="$1" --no-headers | wc -l)" = "$expected" ] &&
                        kubectl get pod "ipfs-cluster-$((expected - 1))" --namespace="$1" --output=json | grep "$2"
                }
                for name in base small large collaborative; do
                    kubectl create namespace $name
                    kubectl apply --namespace=$name --kustomize all/$name
                    until_true has_its_pods $name pinion
                    # what runs can be given more later
                    echo "{resources: [../$name], components: [../metrics, ../kubo]}" >all/more/kustomization.yaml
                    kubectl apply --namespace=$name --kustomize all/more
                    until_true has_its_pods $name kubo
                done
                kubectl get pods --all-namespaces --no-headers

                # Only the script takes some peers away, and a stop of all keeps every volume.
                exec >&2
                refused() { ! kubectl --namespace=large "$@" 2>refusal && grep scale-down.sh refusal; }
                until_true refused scale statefulset ipfs-cluster --replicas=4 --dry-run=server
                refused patch statefulset ipfs-cluster --patch='{"spec": {"replicas": 4}}' || exit
                kubectl() { [ "$2" = exec ] || command kubectl "$@"; }
                (export -f kubectl && "$FILES/scale-down.sh" 3 --namespace=large)
                refused scale statefulset ipfs-cluster --replicas=2 || exit
                refused patch statefulset ipfs-cluster --patch='{"spec": {"replicas": 2}}' || exit
                kubectl scale statefulset ipfs-cluster --namespace=large --replicas=4
                kubectl scale statefulset ipfs-cluster --namespace=large --replicas=0
                kubectl wait --namespace=large --for=delete pod/ipfs-cluster-0
                test "$(kubectl get persistentvolumeclaims --namespace=large --no-headers | grep -c data-ipfs-cluster)" = 5
                """).expectSuccess();
        Map<String, Long> made = pods.lines()
                .filter(line -> line.contains(" Pending "))
                .collect(Collectors.groupingBy(line -> line.split(" ")[0], Collectors.counting()));
        assertThat(made).isEqualTo(Map.of("base", 3L, "small", 1L, "large", 5L, "collaborative", 3L));
    }

    private static Program.Result inKubernetes(Path work, String script) throws IOException {
        Files.writeString(work.resolve("script.sh"), ". \"$WORK/kubernetes.sh\"\n" + script);
        copyFunctions(work);
        return Program.script(
                Duration.ofMinutes(5),
                Map.of("WORK", work.toString(), "FILES", FILES.toString()),
                work,
                "exec unshare --net --mount --pid --fork --kill-child --mount-proc bash \"$WORK/script.sh\"");
    }

    private static void copyFunctions(Path work) throws IOException {
        try (InputStream functions = KubernetesTest.class.getResourceAsStream("/namespaces/kubernetes.sh")) {
            Files.write(work.resolve("kubernetes.sh"), functions.readAllBytes());
        }
    }

    /** The page's commands, then fewer peers: on a machine of Kubernetes with containers of the image. */
    @Test
    @LongTest
    void podsBecomeAClusterAndTheLastOneGoesWithoutItsPins() throws IOException {
        assumePrograms("etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kubectl containerd coredns");
        Optional<Containers> containers = Containers.in(folder);
        assumeTrue(containers.isPresent(), "no containers here");
        copyFunctions(folder);
        String commands = ManualSection.of("deploy/containers.md", "Three peers on Kubernetes")
                .block(0)
                .replace("etc/deploy/kubernetes", "kubernetes");
        String said = containers.get().run("""
                . "$WORK/kubernetes.sh"
                cp -r "$ROOT/etc/deploy/kubernetes" .
                control_plane
                machine
                docker tag pinion docker.io/library/pinion:latest
                docker build --pull=never --tag pause --file - networks <<END
                FROM docker.io/library/debian:bookworm-slim
                CMD ["sleep", "infinity"]
                END
                image docker.io/library/pinion:latest localhost/pause:latest
                """ + commands + """
                ready() { [ "$(kubectl get statefulset ipfs-cluster --output=jsonpath='{.status.readyReplicas}')" = "$1" ]; }
                until_true ready 3
                peer() { number=$1; shift; kubectl exec "ipfs-cluster-$number" -- "$@"; }
                see_each_other() { [ "$(peer 1 ipfs-cluster-ctl peers ls | grep -c 'Sees 2 other peers')" = 3 ]; }
                until_true see_each_other
                last=$(peer 2 ipfs-cluster-ctl id | sed -n '1s/ .*//p')
                cid=$(peer 2 bash -c "echo hello | ipfs-cluster-ctl add -Q --local --wait --rmin 1 --rmax 1 --allocations $last -")
                listed() { peer 0 ipfs-cluster-ctl pin ls "$cid" | grep "$last" >&2; }
                until_true listed
                kubernetes/scale-down.sh 2 >&2
                until_true ready 2
                peer 0 ipfs-cluster-ctl pin ls "$cid" | grep --invert-match "$last" >&2
                peer 0 ipfs-cluster-ctl status "$cid"
                """).expectSuccess();
        assertThat(said).contains(": PINNED");
    }

    @Test
    @LongTest
    void aPeerGoesWhenOthersHaveItsPins() throws IOException {
        try (TestCluster cluster =
                TestCluster.of(3, folder, json -> ((ObjectNode) json.get("cluster")).put("disable_repinning", true))) {
            cluster.start();
            Path kubectl = Files.writeString(
                    folder.resolve("kubectl"), KUBECTL.replace("PROGRAMS", Program.distribution() + "/bin"));
            Files.setPosixFilePermissions(kubectl, PosixFilePermissions.fromString("rwx------"));
            Files.writeString(folder.resolve("replicas"), "3");
            for (int i = 0; i < 3; i++) {
                TestPeer peer = cluster.peer(i);
                Files.writeString(peer.folder().resolve("process"), Long.toString(peer.pid()));
                Files.createSymbolicLink(folder.resolve("ipfs-cluster-" + i), peer.folder());
            }
            Path file = Files.writeString(folder.resolve("file"), "on one peer only");
            String last = cluster.peer(2).id();
            String cid = cluster.peer(2)
                    .ctl(
                            "add",
                            "-Q",
                            "--local",
                            "--wait",
                            "--rmin",
                            "1",
                            "--rmax",
                            "1",
                            "--allocations",
                            last,
                            file.toString())
                    .expectSuccess()
                    .strip();
            assertThat(cluster.peer(0).ctl("pin", "ls", cid).expectSuccess()).contains(last);

            Map<String, String> path = Map.of("PATH", folder + ":" + System.getenv("PATH"));
            run(path, folder, FILES.resolve("scale-down.sh").toString(), "2").expectSuccess();

            assertThat(Files.readString(folder.resolve("replicas"))).isEqualTo("2\n");
            assertThat(cluster.peer(2).awaitEnd()).isZero();
            assertThat(cluster.peer(0).ctl("pin", "ls", cid).expectSuccess()).doesNotContain(last);
            cluster.awaitStatus(cluster.peer(0), cid, "pinned", 1);
        }
    }
}
