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

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/**
 * The requests of the soak. Each step adds a file at the next peer, unpins the oldest, and reads another one back. Some steps also
 * rename a pin, list failed pins or open the console. For one thread.
 */
final class MixedLoad {
    /** The mean of {@link #content}, rounded up. */
    static final long MEAN_FILE_BYTES = 100_000;

    /** The newest files are not read, because their pins may not have reached all peers. */
    private static final int SETTLING_FILES = 20;

    private static final String COPIES = "replication-min=2&replication-max=2";

    private record LiveFile(int number, String cid) {}

    private final ScaleCluster cluster;
    private final List<LiveFile> live = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private int steps;
    private int failures;
    private long addedBytes;
    private long comparedBytes;

    MixedLoad(ScaleCluster cluster) {
        this.cluster = cluster;
    }

    /** A failed request is counted, but wrong bytes end the run. */
    void step() throws InterruptedException {
        int number = steps++;
        int index = number % cluster.peers().size();
        TestPeer peer = cluster.peer(index);
        try {
            add(peer, number);
            while (live.size() > ScaleOptions.SOAK_FILES) {
                expectSuccess(peer.delete("/pins/" + live.remove(0).cid()));
            }
            if (live.size() <= SETTLING_FILES) {
                return;
            }
            int position = random.nextInt(live.size() - SETTLING_FILES);
            LiveFile file = live.get(position);
            readBack(index, file);
            ScaleCluster.get(peer, "/pins/" + file.cid());
            // Under CRDT, a rename would survive a concurrent unpin at another peer.
            if (number % 10 == 0 && position > SETTLING_FILES) {
                expectSuccess(peer.post("/pins/" + file.cid() + "?name=renamed-" + number + "&" + COPIES));
            }
            if (number % 100 == 0) {
                ScaleCluster.get(peer, "/pins?filter=pin_error");
                ScaleCluster.openConsole(peer);
            }
        } catch (IOException failure) {
            failures++;
            System.err.println("step " + number + " failed at " + peer.name() + ": " + failure);
        }
    }

    /** Reads every live file back, and prints the totals. */
    void finish(Table table) throws IOException {
        table.row("steps", "", steps);
        table.row("    with a failed request", "", failures);
        table.row("added", "MB", addedBytes / 1e6);
        for (LiveFile file : live) {
            readBack(file.number() % cluster.peers().size(), file);
        }
        table.row("read back and compared", "MB", comparedBytes / 1e6);
    }

    /** Most files have one block, some have two, and a few are large enough for the store's bulk writes. */
    private static byte[] content(int number) {
        byte[] data = new byte[number % 200 == 100 ? 12_000_000 : number % 10 == 0 ? 300_000 : 4000];
        new SplittableRandom(number).nextBytes(data);
        return data;
    }

    private void add(TestPeer peer, int number) throws IOException {
        byte[] data = content(number);
        JsonNode added = ScaleCluster.post(
                peer,
                "/add?stream-channels=false&name=file-" + number + "&" + COPIES,
                Upload.FORM_TYPE,
                Upload.form(data));
        live.add(new LiveFile(number, added.requiredAt("/0/cid").asText()));
        addedBytes += data.length;
    }

    private void readBack(int peer, LiveFile file) throws IOException {
        byte[] expected = content(file.number());
        cluster.readBack(peer, file.cid(), expected);
        comparedBytes += expected.length;
    }

    private static void expectSuccess(Rest.Answer response) throws IOException {
        if (response.status() / 100 != 2) {
            throw new IOException(response.toString());
        }
    }
}
