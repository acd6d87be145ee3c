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
package org.pinion.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.consensus.raft.TestPins.awaitPins;
import static org.pinion.consensus.raft.TestPins.pinOf;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.spi.consensus.internal.PinWrite;

/** Bounds the steps of a pin that a single client sends to the leader of three members. */
@Tag("slow")
class RaftPinCostTest {
    private static final int PINS = 50;

    /** For what the members still write once after a join. */
    private static final int SLACK = 5;

    /** A follower gets a heartbeat only after this long without a request. */
    private static final Duration SILENCE = Duration.ofMillis(50);

    @TempDir
    Path folder;

    @Test
    void pinCostsEachMemberOneFsyncOneDatastoreWriteAndOneRequest() throws IOException {
        Path events = folder.resolve("fsyncs.jfr");
        try (Recording recording = new Recording();
                TestCluster cluster = new TestCluster(folder)) {
            recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
            // An election would add entries.
            cluster.set("election.timeout", "10m");
            List<TestPeer> peers = List.of(cluster.start("a"), cluster.start("b"), cluster.start("c"));
            TestPeer leader = cluster.leader();
            pin(leader, 0);
            peers.forEach(peer -> awaitPins(peer, 1));
            long firstIndex = lastIndex(leader);
            recording.start();
            long start = System.nanoTime();
            peers.forEach(peer -> peer.counts.reset());

            for (int number = 1; number <= PINS; number++) {
                pin(leader, number);
            }
            peers.forEach(peer -> awaitPins(peer, PINS + 1));

            long requests = leader.counts.appendRequests.get();
            long heartbeats = Duration.ofNanos(System.nanoTime() - start).dividedBy(SILENCE) + 1;
            recording.stop();
            recording.dump(events);
            assertThat(requests).as("requests to both followers").isBetween((long) PINS, 2 * (PINS + heartbeats));
            assertThat(lastIndex(leader) - firstIndex).as("log entries").isEqualTo(PINS);
            for (TestPeer peer : peers) {
                assertThat(peer.counts.datastoreWrites).as("datastore writes").hasValueBetween(PINS, PINS + SLACK);
                assertThat(peer.counts.datastoreFsyncs).as("datastore fsyncs").hasValueBetween(0, SLACK);
            }
            assertThat(fsyncs(events)).as("log fsyncs: a quorum at least").isBetween(2L * PINS, 3L * PINS + SLACK);
        }
    }

    private long fsyncs(Path events) throws IOException {
        return RecordingFile.readAllEvents(events).stream()
                .filter(event -> String.valueOf(event.getString("path"))
                        .contains(folder.getFileName().toString()))
                .count();
    }

    private static void pin(TestPeer peer, int number) {
        RaftConsensus consensus = peer.consensus();
        PinWrite write = new PinWrite(consensus.read(TestPins.cid(number)), pinOf(number), PinWrite.Intent.OPERATOR);
        assertThat(consensus.write(write)).succeedsWithin(TestPins.PATIENCE).isEqualTo(true);
    }

    private static long lastIndex(TestPeer peer) {
        return peer.consensus().state().toCompletableFuture().join().members().stream()
                .filter(member -> member.peer().equals(peer.id()))
                .findFirst()
                .orElseThrow()
                .last();
    }
}
