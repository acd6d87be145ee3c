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

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** The Kubernetes script {@code scale-down.sh} removes real peers, which a stand-in for kubectl presents as pods. */
@LongTest
class ScaleDownTest {
    private static final String KUBECTL = """
            kubectl() {
                local folders=(%s) pids=(%s)
                case $1 in
                    get) echo 4 ;;
                    exec) command "$4" --config "${folders[${2##*-}]}" "${@:5}" ;;
                    patch) kill "${pids[$(tr -dc 0-9 <<<"${5##*:}")]}" 2>/dev/null || true ;;
                    wait) while kill -0 "${pids[${3##*-}]}" 2>/dev/null; do sleep 0.2; done ;;
                esac
            }
            export -f kubectl
            """;

    @TempDir
    Path folder;

    @ParameterizedTest(name = "raft: {0}")
    @ValueSource(booleans = {false, true})
    void peersGoOnlyWhenOthersHaveTheirContent(boolean raft) throws Exception {
        try (ContentCluster cluster = new ContentCluster(
                        4, raft, folder, json -> json.withObject("/cluster").put("monitor_ping_interval", "3s"))
                .start()) {
            Random random = new Random(3);
            TestPeer first = cluster.peer(0);
            List<TestPeer> going = List.of(cluster.peer(2), cluster.peer(3));
            Content twice = cluster.add(first, random, 2_000_000, 2, going.get(0), going.get(1));
            Content once = cluster.add(first, random, 2_000_000, 1, going.get(1));
            cluster.awaitReplicated(twice);
            cluster.awaitReplicated(once);
            String script = KUBECTL.formatted(each(cluster, TestPeer::folder), each(cluster, TestPeer::pid))
                    + "bash '"
                    + Path.of("../../etc/deploy/kubernetes/scale-down.sh").toAbsolutePath() + "' 2";

            first.bash(script).expectSuccess();

            for (TestPeer peer : going) {
                peer.awaitEnd();
                cluster.discard(peer);
            }
            cluster.collectGarbage();
            assertThat(cluster.holders(twice)).as(cluster::logs).hasSize(2);
            assertThat(cluster.holders(once)).as(cluster::logs).isNotEmpty();
            cluster.await("the states of the removed peers have ended", () -> {
                Rest.Answer states = first.get("/repair/peers");
                return states.status() == 200 && !states.body().contains("draining") ? "" : states.body();
            });
            // This fails if it misses a member.
            first.ctl("scrub", "start").expectSuccess();
        }
    }

    private static String each(ContentCluster cluster, Function<TestPeer, Object> value) {
        return cluster.peers().stream().map(value).map(String::valueOf).collect(Collectors.joining(" "));
    }
}
