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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Uploads and empty arguments lose nothing. */
interface UploadRecipes extends OnTutorialCluster {
    private static String added(TestPeer peer, Path file, String... options) {
        List<String> line = new ArrayList<>(List.of("add", "-Q", file.toString()));
        line.addAll(List.of(options));
        return peer.ctl(line.toArray(String[]::new)).expectSuccess().strip();
    }

    @Test
    default void anEmptyArgumentErasesReleasesAndOpensNothing(@TempDir Path folder) throws IOException {
        TestPeer peer = cluster().a();
        String unpinned =
                added(peer, Files.writeString(folder.resolve("a"), "in the trash"), "--name=unset-trash", "--wait");
        peer.ctl("pin", "rm", unpinned).expectSuccess();
        added(peer, Files.writeString(folder.resolve("b"), "a version"), "--name=unset-dump", "--replace");

        for (Program.Result refused : List.of(
                peer.ctl("trash", "empty", ""),
                peer.ctl("versions", "rm", "unset-dump", ""),
                peer.ctl("access-keys", "create", "--bucket", "b", "--prefix", ""),
                peer.service("shell", "-c", "cluster:trash-empty ''"))) {
            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.out() + refused.err()).contains("is empty");
        }

        assertThat(peer.ctl("trash", "ls").expectSuccess()).contains("unset-trash");
        assertThat(peer.ctl("cat", "unset-dump").expectSuccess()).isEqualTo("a version");
    }

    @Test
    default void everyRouteThatPinionAddsRefusesEmptyParameters() throws Exception {
        TestPeer peer = cluster().a();
        Set<String> harmless = Set.of("after", "after-value", "user-allocations", "clear", "charset");
        List<String> accepted = new ArrayList<>();
        int refused = 0;
        for (Map.Entry<String, JsonNode> path : new ObjectMapper()
                .readTree(peer.get("/openapi.json").body())
                .path("paths")
                .properties()) {
            String target = path.getKey().replace("{peer}", peer.id()).replaceAll("[{][^}]*}", "bafkqaaa");
            for (Map.Entry<String, JsonNode> route : path.getValue().properties()) {
                for (JsonNode parameter : route.getValue().path("parameters")) {
                    String name = parameter.path("name").asText();
                    if (route.getValue().path("tags").toString().contains("ipfs-cluster")
                            || !parameter.path("in").asText().equals("query")
                            || harmless.contains(name)) {
                        continue;
                    }
                    Rest.Answer answer = Rest.send(
                            route.getKey().toUpperCase(Locale.ROOT),
                            peer.apiPort(),
                            target + "?" + name + "=",
                            peer.token());
                    if (answer.status() == 400 && answer.body().contains("parameter " + name + " is empty")) {
                        refused++;
                    } else {
                        accepted.add(path.getKey() + "?" + name);
                    }
                }
            }
        }
        assertThat(refused).isGreaterThan(100);
        // These are the names of pins, which a pin may lack.
        assertThat(accepted)
                .containsExactlyInAnyOrder("/bulk/pin?name", "/bulk/export?name", "/health/under-replicated?name");
    }
}
