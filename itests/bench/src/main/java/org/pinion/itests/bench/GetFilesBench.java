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
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** {@code ipfs-cluster-ctl get} of many small files, beside Kubo's {@code ipfs get} at the same peer's Kubo RPC API. */
final class GetFilesBench {
    private static final int FILES = 6000;
    private static final int DIRECTORIES = 60;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 7;

    private final Path folder;
    private final Table table;
    private int copies;

    GetFilesBench(Path folder, Table table) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.table = table;
    }

    void run() throws Exception {
        Optional<Path> ipfs = Others.findKubo("get of small files");
        if (ipfs.isEmpty()) {
            return;
        }
        String rpc = "/ip4/127.0.0.1/tcp/" + TestPeer.freePort();
        try (TestPeer peer = new TestPeer("get", folder.resolve("peer"))
                .initUnhurried(
                        TestCluster.SECRET,
                        json -> json.withObject("/api/kuborpc").put("listen_multiaddress", rpc))
                .start()) {
            String cid = peer.ctl("add", "-Q", "-r", "--wait", makeFiles().toString())
                    .expectSuccess()
                    .strip();
            Bench.awaitQuiet(peer);
            Map<String, String> environment = Map.of("IPFS_PATH", folder.toString(), "IPFS_TELEMETRY", "off");
            List<Double> kubo = new ArrayList<>();
            List<Double> ours = new ArrayList<>();
            for (int i = 0; i < WARM_UP_ROUNDS + ROUNDS; i++) {
                kubo.add(millis(copy -> Program.run(
                        environment,
                        folder,
                        InputStream.nullInputStream(),
                        List.of(ipfs.get().toString(), "--api", rpc, "get", "--progress=false", "-o", copy, cid))));
                ours.add(millis(copy -> peer.ctl("get", "-o", copy, cid)));
            }
            String subject = FILES + " files of up to 4 KB, with the client's start, ";
            table.row(subject + "ipfs get", "ms", Bench.median(kubo.subList(WARM_UP_ROUNDS, kubo.size())));
            table.row(subject + "ipfs-cluster-ctl get", "ms", Bench.median(ours.subList(WARM_UP_ROUNDS, ours.size())));
        }
    }

    private Path makeFiles() throws IOException {
        Path original = folder.resolve("original");
        for (int i = 0; i < FILES; i++) {
            Files.createDirectories(file(original, i).getParent());
            Files.write(file(original, i), content(i));
        }
        return original;
    }

    private static Path file(Path root, int number) {
        return root.resolve("directory" + (number % DIRECTORIES)).resolve("file" + number);
    }

    private static byte[] content(int number) {
        SplittableRandom random = new SplittableRandom(number);
        byte[] content = new byte[random.nextInt(1, 4096)];
        random.nextBytes(content);
        return content;
    }

    /** Times a download, and checks its bytes. Copies are kept, because ext4 creates files slowly after many deletions. */
    private double millis(Function<String, Program.Result> download) throws IOException {
        Path copy = folder.resolve("copy" + copies++);
        Bench.sync(folder);
        double seconds = Bench.seconds(() -> download.apply(copy.toString()).expectSuccess());
        for (int i = 0; i < FILES; i++) {
            if (!Arrays.equals(Files.readAllBytes(file(copy, i)), content(i))) {
                throw new IOException(file(copy, i) + " differs from the original");
            }
        }
        return 1000 * seconds;
    }
}
