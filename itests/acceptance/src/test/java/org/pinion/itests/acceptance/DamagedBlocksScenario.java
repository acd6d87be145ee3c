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

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A peer on RocksDB and one on MVStore hold the same files, and bits flip on their disks. */
final class DamagedBlocksScenario {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int MIB = 1 << 20;
    private static final int CHUNK = 256 << 10;

    private final Path folder;
    private final TestCluster cluster;
    private final TestPeer rocks;
    private final TestPeer mv;
    private final int rpc;
    private final int gateway;

    /** Both peers run, and the first has the Kubo RPC API and the gateway. */
    DamagedBlocksScenario(TestPeer rocks, TestPeer mv, Path folder) {
        this.folder = folder;
        this.rocks = rocks;
        this.mv = mv;
        cluster = TestCluster.of(List.of(rocks, mv));
        rpc = rocks.port("kuborpc");
        gateway = rocks.port("gateway");
    }

    void flippedBitsInAPackAndABlobAreRepairedByWhoeverFindsThem() throws Exception {
        byte[] content = random(1, 12 * MIB);
        // Only the blocks of a small add become blobs. The whole file shares them with its beginning.
        String beginning = add(Arrays.copyOf(content, 3 * CHUNK));
        String cid = add(content);
        rocks.ctl("pin", "rm", "--wait", beginning).expectSuccess();
        flushMemtables();
        Await.until(
                "the nodes are connected",
                LIMIT,
                () -> rpc("swarm/peers").contains("/ip4/") ? "" : "no",
                cluster::logs);

        flip(rocks, "packs", content, 11 * MIB);
        flip(rocks, ".blob", content, CHUNK);
        assertThat(download(cid)).isEqualTo(content);
        awaitRepair(cid);

        // these blocks lie elsewhere in the files than the ones that were replaced
        flip(rocks, "packs", content, 10 * MIB);
        flip(rocks, ".blob", content, 2 * CHUNK);
        assertThat(rpc("repo/verify")).containsPattern("(?s)was corrupt.*was corrupt.*pin " + cid + " is incomplete");
        awaitRepair(cid);

        flip(rocks, "packs", content, 9 * MIB);
        assertThat(rpc("pin/verify")).contains(cid, "\"Ok\":false", "marked for repair");
        awaitRepair(cid);

        // An add of the same file reads no copy, unless it is told to.
        flip(rocks, "packs", content, 8 * MIB);
        add(content);
        assertThat(rpc("repo/verify")).contains("was corrupt");
        awaitRepair(cid);
        flip(rocks, "packs", content, 7 * MIB);
        rocks.ctl("add", "--rehash", folder.resolve("file").toString()).expectSuccess();
        awaitRepair(cid);
        assertThat(rpc("repo/verify")).doesNotContain("was corrupt");
    }

    void damageThatIsFoundOfflineLastsUntilAnotherHolderRepairsIt() throws Exception {
        byte[] small = random(2, 600);
        byte[] large = random(3, MIB);
        String smallCid = add(small);
        String largeCid = add(large);
        flushMemtables();
        rocks.stop();
        // The earlier salvage and repairs have left no damage.
        assertThat(new Runbook(List.of(rocks))
                        .run("operate/recovery.md", "Verify a stopped peer")
                        .get(0))
                .contains("datastore: fine");
        flip(rocks, ".sst", small, 0);
        assertThat(rocks.service("state", "verify", "--blocks").out()).contains("pin " + smallCid + " is incomplete");

        Program.signal("STOP", mv.pid());
        try {
            rocks.start();
            Await.until(
                    "the damage is a problem",
                    LIMIT,
                    () -> {
                        String alerts = rocks.get("/health/alerts").body();
                        return alerts.contains("ipfs-damaged") ? "" : alerts;
                    },
                    rocks::log);
            assertThat(rocks.get("/pins/" + smallCid + "?local=true").body()).doesNotContain("\"pinned\"");

        } finally {
            Program.signal("CONT", mv.pid());
        }
        awaitRepair(smallCid);
        assertThat(download(smallCid)).isEqualTo(small);

        // only now: one bit of a table takes many blocks with it, and the other copy had to supply them
        mv.stop();
        flip(mv, "mvstore", large, MIB / 2);
        Program.Result dryRun = mv.service("state", "verify", "--blocks", "--dry-run");
        assertThat(dryRun.exitCode()).isEqualTo(1);
        assertThat(dryRun.out()).contains("pin " + largeCid + " is incomplete").doesNotContain(smallCid);
        assertThat(mv.service("state", "verify", "--blocks").out()).contains("marked for repair", "Do not unpin");
        mv.start();
        awaitRepair(largeCid);
        assertThat(mv.log()).contains("pin " + largeCid + " is repaired");
    }

    void oddPinsAreCollectedAroundAndADeepChainIsExported() throws Exception {
        List<Block> chain = new ArrayList<>();
        for (int i = 0; i < 12_000; i++) {
            byte[] data =
                    DagCbor.encode(i == 0 ? List.of() : List.of(chain.get(i - 1).cid()));
            chain.add(new Block(Cid.v1(Cid.DAG_CBOR, Multihash.sha256(data)), data));
        }
        Cid root = chain.get(chain.size() - 1).cid();
        ByteArrayOutputStream car = new ByteArrayOutputStream();
        try (CarWriter writer = new CarWriter(car, List.of(root))) {
            for (int i = chain.size() - 1; i >= 0; i--) {
                writer.write(chain.get(i));
            }
        }
        assertThat(upload("dag/import", car.toByteArray())).contains("\"PinErrorMsg\":\"\"");
        rocks.ctl("pin", "add", "--no-status", "--mode", "direct", "baguqeaacpn6q")
                .expectSuccess();
        cluster.awaitStatus(rocks, "baguqeaacpn6q", "pinned", 2);

        flushMemtables();

        assertThat(body(post("dag/export?offline=true&arg=" + root))).isEqualTo(car.toByteArray());
        rpc("pin/rm?arg=" + root);
    }

    /** A collection that removes a block ends with a compaction, which writes all blocks to their files. */
    private void flushMemtables() throws Exception {
        String garbage = upload("block/put", random(0, 100)).replaceAll("(?s).*\"Key\":\"(\\w+)\".*", "$1");
        assertThat(rpc("repo/gc?stream-errors=true")).contains(garbage).doesNotContain("Error");
    }

    private void awaitRepair(String cid) {
        Await.until(
                "no peer has damage",
                LIMIT,
                () -> {
                    String problems = rocks.get("/health/ready").body()
                            + mv.get("/health/ready").body();
                    return problems.contains("ipfs-damaged") ? problems : "";
                },
                cluster::logs);
        cluster.awaitStatus(rocks, cid, "pinned", 2);
    }

    private static byte[] random(int seed, int bytes) {
        byte[] content = new byte[bytes];
        new Random(seed).nextBytes(content);
        return content;
    }

    private String add(byte[] content) throws IOException {
        Path file = Files.write(folder.resolve("file"), content);
        String cid = rocks.ctl("add", "-Q", file.toString()).expectSuccess().strip();
        cluster.awaitStatus(rocks, cid, "pinned", 2);
        return cid;
    }

    /** Flips a bit of the content, a little behind an offset, in every file of the store whose path has that text. */
    private static void flip(TestPeer peer, String kind, byte[] content, int offset) throws IOException {
        String wanted = new String(content, offset + 200, 32, StandardCharsets.ISO_8859_1);
        int flipped = 0;
        try (Stream<Path> files = Files.walk(peer.folder().resolve("pinion/data"))) {
            for (Path file : files.filter(
                            path -> Files.isRegularFile(path) && path.toString().contains(kind))
                    .toList()) {
                String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                for (int at = bytes.indexOf(wanted); at >= 0; at = bytes.indexOf(wanted, at + 1)) {
                    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                        out.seek(at);
                        out.write(bytes.charAt(at) ^ 1);
                    }
                    flipped++;
                }
            }
        }
        assertThat(flipped).as("copies of the content in %s", kind).isPositive();
    }

    private byte[] download(String cid) throws IOException {
        return body(open(gateway, "/ipfs/" + cid));
    }

    private String rpc(String command) throws IOException {
        return new String(body(post(command)), StandardCharsets.UTF_8);
    }

    private String upload(String command, byte[] file) throws IOException {
        HttpURLConnection request = post(command);
        request.setRequestProperty("Content-Type", "multipart/form-data; boundary=part");
        request.setDoOutput(true);
        try (OutputStream out = request.getOutputStream()) {
            out.write("--part\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
            out.write(file);
            out.write("\r\n--part--\r\n".getBytes(StandardCharsets.US_ASCII));
        }
        return new String(body(request), StandardCharsets.UTF_8);
    }

    private HttpURLConnection post(String command) throws IOException {
        HttpURLConnection request = open(rpc, "/api/v0/" + command);
        request.setRequestMethod("POST");
        return request;
    }

    private static HttpURLConnection open(int port, String path) throws IOException {
        HttpURLConnection request = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        request.setRequestProperty("Accept", "*/*");
        request.setReadTimeout((int) LIMIT.toMillis());
        return request;
    }

    /** The body as far as it came, followed by the failure: a verification that finds damage fails at its end. */
    private static byte[] body(HttpURLConnection request) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (InputStream in = request.getResponseCode() < 400 ? request.getInputStream() : request.getErrorStream()) {
            in.transferTo(body);
        } catch (IOException failed) {
            body.writeBytes(failed.toString().getBytes(StandardCharsets.UTF_8));
        }
        return body.toByteArray();
    }
}
