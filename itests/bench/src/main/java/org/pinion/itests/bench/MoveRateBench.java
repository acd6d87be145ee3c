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
package org.pinion.itests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Copies the same number of bytes from one peer to another in three ways: as one DAG, by repair, and by a drain. */
final class MoveRateBench {
    private static final int PINS = Integer.getInteger("healing.moves.pins", 16);
    private static final int PIN_MEGABYTES = Integer.getInteger("healing.moves.megabytes", 32);
    private static final int MEGABYTES = PINS * PIN_MEGABYTES;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Path folder;
    private final Table table;
    private final TestCluster cluster;
    private final TestPeer source;
    private final TestPeer target;
    private final TestPeer lost;
    private int files;

    MoveRateBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
        cluster = TestCluster.unhurried(
                3, folder, json -> json.withObject("/maintenance/repair").put("grace_period", "1s"));
        source = cluster.peer(0);
        target = cluster.peer(1);
        lost = cluster.peer(2);
    }

    void run() throws Exception {
        try (cluster) {
            cluster.start();
            fetch(); // warms up both JVMs
            double fetch = fetch();
            table.row("fetch of one DAG of " + MEGABYTES + " MB", "MB/s", fetch);
            compare("repair", repair(), fetch);
            compare("drain", drain(), fetch);
        }
    }

    private void compare(String what, double rate, double fetch) {
        table.row(what + " of " + PINS + " pins of " + PIN_MEGABYTES + " MB", "MB/s", rate);
        table.row("    of the fetch rate", "%", 100 * rate / fetch);
    }

    private double fetch() throws Exception {
        List<String> cids = add(1, MEGABYTES, source);
        double seconds = Bench.seconds(() -> {
            expectOk(source.post("/pins/" + cids.get(0) + "?replication-min=2&replication-max=2&user-allocations="
                    + source.id() + "," + target.id()));
            awaitPinned(target, cids);
        });
        unpin(cids);
        return MEGABYTES / seconds;
    }

    /** The time runs from the first new allocation, because detecting the loss takes as long as the settings say. */
    private double repair() throws Exception {
        List<String> cids = add(PINS, PIN_MEGABYTES, source, lost);
        lost.kill();
        await("repair has begun", () -> source.get("/allocations").body().contains(target.id()));
        double seconds = Bench.seconds(() -> {
            awaitPinned(target, cids);
            awaitUnallocated(lost);
        });
        unpin(cids);
        return MEGABYTES / seconds;
    }

    /** The time runs until the source has been removed from the last pin. */
    private double drain() throws Exception {
        List<String> cids = add(PINS, PIN_MEGABYTES, source);
        return MEGABYTES
                / Bench.seconds(() -> {
                    expectOk(source.post("/repair/peers/" + source.id() + "/drain"));
                    awaitPinned(target, cids);
                    awaitUnallocated(source);
                });
    }

    private List<String> add(int count, int megabytes, TestPeer... holders) throws Exception {
        String copies = Integer.toString(holders.length);
        String ids = Stream.of(holders).map(TestPeer::id).collect(Collectors.joining(","));
        List<String> cids = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Path file = RandomFile.make(folder.resolve("random.bin"), megabytes, files++);
            cids.add(source.ctl("add", "-Q", "--rmin", copies, "--rmax", copies, "--allocations", ids, file.toString())
                    .expectSuccess()
                    .strip());
        }
        for (TestPeer holder : holders) {
            awaitPinned(holder, cids);
        }
        Bench.sync(folder);
        return cids;
    }

    private void unpin(List<String> cids) throws Exception {
        for (String cid : cids) {
            expectOk(source.delete("/pins/" + cid));
        }
    }

    private void awaitPinned(TestPeer peer, List<String> cids) {
        for (String cid : cids) {
            await(
                    cid + " is pinned on " + peer.name(),
                    () -> peer.get("/pins/" + cid + "?local=true").body().contains("\"status\":\"pinned\""));
        }
    }

    private void awaitUnallocated(TestPeer peer) {
        await(
                peer.name() + " has no allocations",
                () -> !source.get("/allocations").body().contains(peer.id()));
    }

    private void await(String what, Check check) {
        Await.until(what, LIMIT, () -> check.holds() ? "" : "not yet", cluster::logs);
    }

    private static void expectOk(Rest.Answer answer) {
        if (answer.status() / 100 != 2) {
            throw new IllegalStateException(answer.toString());
        }
    }

    private interface Check {
        boolean holds() throws IOException, InterruptedException;
    }
}
