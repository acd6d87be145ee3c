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
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** Adds through a peer that is no holder: the first holder forwards to the second, and fails in the middle of the add. */
final class ForwardingScenario {
    private static final int BYTES = 32 << 20;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ContentCluster cluster;

    /** The cluster has three peers, between which no push has failed yet. */
    ForwardingScenario(ContentCluster cluster) {
        this.cluster = cluster;
    }

    /** If a holder's metric expired on a busy machine, the adder would take its place and nobody would forward. */
    static void keepMetrics(ObjectNode json) {
        json.withObject("/cluster").put("monitor_ping_interval", "6s");
        json.get("informer").forEach(informer -> ((ObjectNode) informer).put("metric_ttl", "12s"));
    }

    /** Runs an add without a fault, and one whose forwarder is paused. */
    void run() throws Exception {
        long before = pushedBytes(cluster.peer(0));
        Content content = cluster.add(cluster.peer(0), new Random(2), BYTES, 2, cluster.peer(1), cluster.peer(2));
        assertThat(cluster.holders(content)).containsExactly(cluster.peer(1), cluster.peer(2));
        assertThat(pushedBytes(cluster.peer(0)) - before).isBetween((long) BYTES, BYTES * 101L / 100);
        // Otherwise the faults would start a repair of this pin.
        cluster.removeContent();

        TestPeer paused = addWhileTheForwarderFails(cluster.peer(0), peer -> Program.signal("STOP", peer.pid()));
        Program.signal("CONT", paused.pid());
        cluster.awaitHealthy();
    }

    /** Adds through peer 1, because peer 0 avoids the link that failed in {@link #run}. Returns the killed peer. */
    TestPeer killTheForwarder() throws Exception {
        return addWhileTheForwarderFails(cluster.peer(1), TestPeer::kill);
    }

    /** Returns the holder that failed. */
    private TestPeer addWhileTheForwarderFails(TestPeer adder, Consumer<TestPeer> fault) throws Exception {
        byte[] bytes = AddRequest.content(adder.name(), BYTES);
        List<TestPeer> holders = new ArrayList<>(cluster.peers());
        holders.remove(adder);
        cluster.await("the adder can allocate to both holders", () -> {
            String metrics = adder.get("/monitor/metrics/freespace").body();
            return holders.stream().allMatch(holder -> metrics.contains(holder.id())) ? "" : metrics;
        });
        Map<TestPeer, Long> before = new HashMap<>();
        for (TestPeer holder : holders) {
            before.put(holder, pushedBytes(holder));
        }
        AtomicReference<TestPeer> forwarder = new AtomicReference<>();
        String query = "replication-min=2&replication-max=2&user-allocations="
                + holders.get(0).id() + "," + holders.get(1).id() + "&no-pin=true";

        AtomicReference<Throwable> noFault = new AtomicReference<>();
        AddRequest.Answer answer = AddRequest.send(adder.apiPort(), query, out -> {
            AddRequest.part(out, "file", "application/octet-stream");
            out.write(bytes, 0, BYTES / 2);
            try {
                Await.until(
                        "a holder forwards",
                        Duration.ofSeconds(15),
                        () -> {
                            for (TestPeer holder : holders) {
                                if (pushedBytes(holder) - before.get(holder) > BYTES / 4) {
                                    forwarder.set(holder);
                                }
                            }
                            return forwarder.get() == null ? "none does" : "";
                        },
                        cluster::logs);
                fault.accept(forwarder.get());
            } catch (AssertionError | RuntimeException failure) {
                // This thread's failure would only leave the request unfinished.
                noFault.set(failure);
            }
            out.write(bytes, BYTES / 2, BYTES / 2);
            out.write(new byte[] {'\r', '\n'});
            AddRequest.end(out);
        });

        if (noFault.get() != null) {
            throw new AssertionError("no holder was made to fail; the response is " + answer.body(), noFault.get());
        }
        assertThat(answer.error()).as(cluster::logs).isEmpty();
        holders.remove(forwarder.get());
        JsonNode line = answer.lines().get(0);
        assertThat(line.path("allocations"))
                .extracting(JsonNode::asText)
                .containsExactly(holders.get(0).id());
        assertThat(cluster.hasCopy(holders.get(0), new Content(line.path("cid").asText(), bytes)))
                .isTrue();
        return forwarder.get();
    }

    private long pushedBytes(TestPeer peer) throws IOException, InterruptedException {
        return JSON.readTree(cluster.rpc(peer, "stats/bw?proto=/pinion/block-push/1.0.0"))
                .path("TotalOut")
                .asLong();
    }
}
