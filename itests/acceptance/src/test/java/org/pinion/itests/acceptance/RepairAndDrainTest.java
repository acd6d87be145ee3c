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
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.TestPeer;

/** Real peers under CRDT drain one peer and replace another, through the commands that an operator uses. */
@Extended
class RepairAndDrainTest {
    @TempDir
    Path folder;

    @Test
    void aPeerIsDrainedAndResumedAndThenReplacesALostOne() throws Exception {
        try (ContentCluster cluster = new ContentCluster(3, false, folder, json -> {}).start()) {
            TestPeer first = cluster.peer(0);
            TestPeer drained = cluster.peer(1);
            TestPeer lost = cluster.peer(2);
            Content content = cluster.add(first, new Random(1), 2_000_000, 2, drained, lost);
            cluster.awaitReplicated(content);
            assertThat(first.ctl("peers", "drain", "nobody").exitCode()).isNotZero();

            assertThat(first.ctl("peers", "drain", "--wait", drained.id())
                            .expectSuccess()
                            .strip())
                    .endsWith("safe to remove");
            assertThat(cluster.holders(content)).contains(first, lost);
            assertThat(lost.ctl("peers", "states").expectSuccess()).contains("draining", "safe to remove");
            lost.ctl("peers", "resume", drained.id()).expectSuccess();

            cluster.discard(lost);
            cluster.await("the grace period runs", () -> {
                String status = first.get("/repair").body();
                return status.contains("its copies are replaced in") ? "" : status;
            });
            assertThat(first.ctl("repair", "status").expectSuccess()).contains("Repair of lost copies: on");
            assertThat(ContentCluster.allocations(first, content)).contains(lost.id());
            first.ctl("peers", "retire", "--wait", lost.id()).expectSuccess();
            cluster.awaitReplicated(content);
            assertThat(cluster.holders(content)).containsExactly(first, drained);
        }
    }

    @Test
    void leaveOnShutdownDrainsThePeerAndKeepsItsPinsIfNobodyCanTakeThem() throws Exception {
        try (ContentCluster cluster = new ContentCluster(
                        2, false, folder, json -> json.withObject("/cluster").put("leave_on_shutdown", true))
                .start()) {
            TestPeer first = cluster.peer(0);
            TestPeer leaving = cluster.peer(1);
            Content content = cluster.add(leaving, new Random(2), 2_000_000, 1, leaving);
            cluster.awaitReplicated(content);

            assertThat(leaving.stop()).isZero();
            assertThat(leaving.log()).doesNotContain("leaving cluster:");
            cluster.rpc(first, "repo/gc");
            assertThat(cluster.hasCopy(first, content)).as(cluster::logs).isTrue();

            // The last peer has nobody to move the pin to.
            assertThat(first.stop()).isZero();
            assertThat(first.log()).contains("leaving cluster:");
            cluster.start();
            cluster.collectGarbage();
            assertThat(cluster.holders(content)).as(cluster::logs).contains(first);
            cluster.await("both peers are active again", () -> {
                String status = first.get("/repair").body();
                return status.contains("\"controller\"") && !status.contains("draining") ? "" : status;
            });
        }
    }
}
