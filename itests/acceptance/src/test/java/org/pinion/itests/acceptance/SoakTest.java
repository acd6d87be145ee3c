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

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Three peers that are used by restless people for ten minutes hold afterwards what they held before. */
@LongTest
class SoakTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration WARM_UP = Duration.ofSeconds(60);
    private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("pinion.soak.seconds", 600));
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int USERS_OF_A_PEER = 4;
    private static final long SEED = 20_261_218;

    /** Compiled code's profiles, caches with a bound that fill slowly. */
    private static final long HEAP_BYTES = 24L << 20;

    private static final long THREADS = 16;
    private static final long DESCRIPTORS = 32;

    /** What stays of every change for ever: its row in the history that peers exchange. */
    private static final long HISTORY_BYTES = 2048;

    private static final long DISK_BYTES = 64L << 20;

    @TempDir
    Path folder;

    @Test
    void whatUsersHeldIsFreeWhenTheyAreGone() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, folder, json -> {}).start()) {
            use(cluster, WARM_UP, SEED);
            List<PeerUse> before = emptied(cluster);
            long done = use(cluster, LENGTH, SEED + 1);
            List<PeerUse> after = emptied(cluster);
            for (int i = 0; i < before.size(); i++) {
                System.out.printf(
                        "soak, %d requests: peer %d%n  before %s%n  after  %s%n", done, i, before.get(i), after.get(i));
            }
            for (int i = 0; i < before.size(); i++) {
                PeerUse was = before.get(i);
                PeerUse is = after.get(i);
                assertThat(is.heapBytes()).as("live heap of peer %d", i).isLessThan(was.heapBytes() + HEAP_BYTES);
                awaitFewThreads(cluster.peer(i), was.threads() + THREADS);
                assertThat(is.descriptors())
                        .as("descriptors of peer %d", i)
                        .isLessThan(was.descriptors() + DESCRIPTORS);
                assertThat(is.diskBytes())
                        .as("disk of peer %d", i)
                        .isLessThan(was.diskBytes() + DISK_BYTES + done * HISTORY_BYTES);
            }
        }
    }

    /** Threads of pools end when they have had nothing to do for half a minute. */
    private static void awaitFewThreads(TestPeer peer, long most) {
        Await.until(
                "fewer than " + most + " threads",
                LIMIT,
                () -> {
                    long threads = PeerUse.of(peer).threads();
                    return threads < most ? "" : "there are " + threads;
                },
                peer::log);
    }

    /** Everybody acts until the time is over, then takes back what is left; gives how many requests were answered. */
    private static long use(TestCluster cluster, Duration length, long seed) throws Exception {
        AtomicLong done = new AtomicLong();
        long end = System.nanoTime() + length.toNanos();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<?>> users = new ArrayList<>();
            for (TestPeer peer : cluster.peers()) {
                for (int i = 0; i < USERS_OF_A_PEER; i++) {
                    RestlessUser user = new RestlessUser(peer, seed * 31 + users.size(), done);
                    users.add(threads.submit(() -> {
                        while (System.nanoTime() < end) {
                            user.act();
                        }
                        user.unpinAll();
                        return null;
                    }));
                }
            }
            for (Future<?> user : users) {
                user.get();
            }
        } finally {
            threads.shutdownNow();
        }
        return done.get();
    }

    /** Waits until nothing is pinned anywhere, collects the garbage of the IPFS nodes, and looks at the peers. */
    private static List<PeerUse> emptied(TestCluster cluster) throws Exception {
        for (TestPeer peer : cluster.peers()) {
            for (String pin : peer.get("/allocations").body().lines().toList()) {
                peer.delete("/pins/" + JSON.readTree(pin).path("cid").asText());
            }
        }
        Await.until(
                "nothing is pinned",
                LIMIT,
                () -> {
                    StringBuilder left = new StringBuilder();
                    for (TestPeer peer : cluster.peers()) {
                        left.append(peer.get("/pins?local=true").body());
                    }
                    return left.toString().isBlank() ? "" : left.substring(0, Math.min(400, left.length()));
                },
                cluster::logs);
        cluster.peer(0).post("/ipfs/gc");
        List<PeerUse> uses = new ArrayList<>();
        for (TestPeer peer : cluster.peers()) {
            uses.add(PeerUse.of(peer));
        }
        return uses;
    }
}
