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
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.acceptance.ContentCluster.Content;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.CuttingProxy;
import org.pinion.itests.testkit.DiskFaults;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.SharedClusters;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.UsesSharedCluster;

/** Incremental and resumed uploads of ctl to three real peers. */
@UsesSharedCluster(SharedClusters.Kind.CRDT)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class UploadsTest {
    private static final String WITH_ATTRIBUTES = "-w --cid-version 1 --inline --preserve-mode --preserve-mtime";
    private static final int MEGABYTE = 1 << 20;
    private static final long SEED = Long.getLong("pinion.seed", 74);
    private static final Random RANDOM = new Random(SEED);
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    static Path settling;

    private static Instant cacheable;

    @TempDir
    Path folder;

    private ContentCluster cluster;
    private CuttingProxy link;

    /** The hash cache takes only files that are a minute old, so they age while the other tests run. */
    @BeforeAll
    static void writeTheUnchangedFolders() throws IOException {
        for (String options : List.of("", WITH_ATTRIBUTES)) {
            Path tree = write(settling.resolve(options.length() + "/tree/big"), 4 * MEGABYTE)
                    .getParent();
            for (int i = 0; i < 600; i++) {
                write(
                        tree.resolve(List.of("a", "a/deep", "b/x", "b.c", "b/z", "\u65e5")
                                        .get(i % 6) + "/" + i),
                        1 + i % 99);
            }
            Files.createDirectory(tree.resolve("a/empty"));
            Files.createSymbolicLink(tree.resolve("a/link"), Path.of("0"));
        }
        cacheable = Instant.now().plusSeconds(61);
    }

    @BeforeEach
    void connect(SharedClusters shared) throws IOException {
        cluster = ContentCluster.of(shared.crdt(), folder);
        link = new CuttingProxy(cluster.peer(0).apiPort());
    }

    @AfterEach
    void disconnect() throws IOException {
        link.close();
    }

    private Program.Result ctl(String command, Object last) {
        List<String> words = new ArrayList<>(List.of("--host", link.address()));
        words.addAll(List.of(command.strip().split(" +", -1)));
        words.add(last.toString());
        return Program.ours(Map.of(), folder, "ipfs-cluster-ctl", words.toArray(String[]::new));
    }

    private Path write(String path, int size) throws IOException {
        return write(folder.resolve(path), size);
    }

    private static Path write(Path file, int size) throws IOException {
        byte[] bytes = new byte[size];
        RANDOM.nextBytes(bytes);
        Files.createDirectories(file.getParent());
        return Files.write(file, bytes);
    }

    private Content add(String options, Path file) throws IOException {
        return new Content(ctl("add -Q " + options, file).expectSuccess().strip(), Files.readAllBytes(file));
    }

    private long receivedBy(TestPeer peer) throws Exception {
        return JSON.readTree(cluster.rpc(peer, "stats/bw")).path("TotalIn").asLong()
                + JSON.readTree(peer.get("/health/bandwidth").body())
                        .valueStream()
                        .mapToLong(protocol -> protocol.path("total_in").asLong())
                        .sum();
    }

    private static String anyOf(String... choices) {
        return " " + choices[RANDOM.nextInt(choices.length)];
    }

    @Test
    void bothWaysOfAddingPrintTheSameForRandomTreesAndOptions() throws Exception {
        for (int round = 0; round < Integer.getInteger("pinion.rounds", 6); round++) {
            Path tree = write(round + "/big", 4 * MEGABYTE + RANDOM.nextInt(MEGABYTE))
                    .getParent();
            for (int i = RANDOM.nextInt(30); i > 0; i--) {
                String name = anyOf("a/", "a/b c/", "caf\u00e9", "cafe\u0301", "C:\\x", "\"%+\u65e5")
                                .strip()
                        + i;
                Files.setAttribute(
                        write(round + "/" + name, RANDOM.nextInt(1 << RANDOM.nextInt(20))),
                        "unix:mode",
                        0600 | RANDOM.nextInt(010000));
            }
            Files.createDirectory(tree.resolve("empty"));
            Files.createSymbolicLink(tree.resolve("link"), Path.of("big"));
            String command = "add -r --rmin 2 --rmax 2" + anyOf("", "-s size-16000", "-s rabin", "-s buzhash")
                    + anyOf("", "--layout trickle")
                    + anyOf("", "--cid-version 1", "--hash blake2b-256", "--profile unixfs-v1-2025")
                    + anyOf("", "--raw-leaves", "--preserve-mode --preserve-mtime", "--mode 0640 --mtime 7")
                    + anyOf("", "-w", "--empty-dirs=false", "--dereference-symlinks")
                    + anyOf("", "--inline --inline-limit 128");

            String streamed = ctl(command, tree).expectSuccess();
            assertThat(link.takeSentBytes()).isGreaterThan(4 * MEGABYTE);

            assertThat(ctl(command + " --rehash", tree).expectSuccess())
                    .as("seed %d: %s", SEED, command)
                    .isEqualTo(streamed);
            assertThat(link.takeSentBytes()).as(command).isLessThan(MEGABYTE / 4);
        }
    }

    @ParameterizedTest
    @Order(Integer.MAX_VALUE)
    @ValueSource(strings = {"", WITH_ATTRIBUTES})
    void anUnchangedFolderTravelsAsOneReferenceAndOutlivesItsOldVersion(String options) throws Exception {
        Path tree = settling.resolve(options.length() + "/tree");
        Await.until(
                "the files are old enough for the hash cache",
                Duration.ofMinutes(2),
                () -> Instant.now().isAfter(cacheable) ? "" : "not yet",
                () -> "");
        String command = "add -r --rmin 3 --rmax 3 " + options;
        String old = ctl(command + " -Q --wait", tree).expectSuccess().strip();
        write(tree.resolve("b/y/new"), 100);
        link.takeSentBytes();

        String lines = ctl(command, tree).expectSuccess();

        assertThat(link.takeSentBytes()).as("less than the CIDs of the files").isLessThan(600 * 34);
        String root = lines.strip()
                .lines()
                .reduce((first, last) -> last)
                .orElseThrow()
                .split(" ", -1)[1];
        ctl("pin rm --wait", old).expectSuccess();
        ctl("ipfs", "gc").expectSuccess();
        ctl("get -o back", root + (options.isEmpty() ? "" : "/tree")).expectSuccess();
        assertThat(DiskFaults.fingerprint(folder.resolve("back"))).isEqualTo(DiskFaults.fingerprint(tree));
        assertThat(lines).isEqualTo(ctl(command + " --rehash", tree).expectSuccess());
    }

    @Test
    void anUnchangedFolderThatIsNotCachedTravelsAsOneReferenceToo() throws Exception {
        for (int i = 0; i < 1000; i++) {
            write("tree/" + i / 50 + "/" + i, 5000);
        }
        Path tree = folder.resolve("tree");
        String command = "add -r --rmin 3 --rmax 3";
        ctl(command + " -Q --wait", tree).expectSuccess();
        write("tree/3/160", 5000);
        link.takeSentBytes();

        String lines = ctl(command, tree).expectSuccess();

        assertThat(link.takeSentBytes()).as("less than a lookup of each file").isLessThan(1000 * 46);
        assertThat(lines).isEqualTo(ctl(command + " --rehash", tree).expectSuccess());
    }

    @Test
    void theHolesOfASparseFileTravelOnce() throws Exception {
        Path image = write("disk.img", 300_000);
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(20 * MEGABYTE);
        }

        Content content = add("", image);

        assertThat(link.takeSentBytes()).isLessThan(3 * MEGABYTE / 2);
        assertThat(cluster.holders(content)).hasSize(3);
    }

    @Test
    void anUploadThatIsCutResumesByItself() throws Exception {
        link.cutAt(16 * MEGABYTE);

        Content content = add("", write("file", 20 * MEGABYTE));

        assertThat(link.takeSentBytes()).isLessThan(30 * MEGABYTE);
        assertThat(cluster.holders(content)).hasSize(3);
    }

    @Test
    void uploadsThatAreCutBesideAGarbageCollectionAreReadBack() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Boolean> collector = new FutureTask<>(() -> {
            while (!done.get()) {
                cluster.collectGarbage();
            }
            return true;
        });
        Path file = write("file", 5 * MEGABYTE);
        Content earlier = add("", file);
        new Thread(collector).start();
        try {
            for (int round = 0; round < Integer.getInteger("pinion.rounds", 3); round++) {
                Files.write(file, Files.readAllBytes(write("more", 3 * MEGABYTE)), StandardOpenOption.APPEND);
                link.takeSentBytes();
                link.cutAt(10_000 + RANDOM.nextInt(3 * MEGABYTE));
                // The blocks that the upload finds become garbage while it runs.
                String old = earlier.cid();
                CompletableFuture<Program.Result> unpin = CompletableFuture.supplyAsync(
                        () -> cluster.peer(1).ctl("pin", "rm", "--no-status", old),
                        CompletableFuture.delayedExecutor(RANDOM.nextInt(2500), TimeUnit.MILLISECONDS));

                earlier = add("", file);

                unpin.join().expectSuccess();
                cluster.collectGarbage();
                assertThat(cluster.holders(earlier))
                        .as("seed %d, round %d", SEED, round)
                        .hasSize(3);
            }
        } finally {
            done.set(true);
            collector.get();
        }
    }

    @Test
    void aNewVersionGoesToTheHolderOfTheOldOneAndReplacesItsPin() throws Exception {
        Path file = write("file", 5 * MEGABYTE);
        Content first = add(
                "--name nightly --rmin 1 --rmax 1 --allocations "
                        + cluster.peer(2).id(),
                file);
        Files.writeString(file, "2", StandardOpenOption.APPEND);
        assertThat(ctl("add --name nightly --rmin 1 --rmax 1", file).err()).contains("is also that of " + first.cid());
        assertThat(ctl("cat", "nightly").err()).contains(first.cid() + " (added 20");
        Files.writeString(file, "3", StandardOpenOption.APPEND);
        long before = receivedBy(cluster.peer(2));

        Content third = add("--name nightly --rmin 1 --rmax 1 --replace", file);

        assertThat(receivedBy(cluster.peer(2)) - before).isLessThan(MEGABYTE);
        assertThat(cluster.holders(third)).containsExactly(cluster.peer(2));
        assertThat(cluster.peer(0).get("/allocations?name=nightly").body().lines())
                .singleElement()
                .asString()
                .contains(third.cid());
    }

    @Test
    void aFurtherHolderGetsTheBlocksFromThePeersAndNotFromTheClient() throws Exception {
        Path file = write("file", 6 * MEGABYTE);
        add("--rmin 1 --rmax 1 --allocations " + cluster.peer(1).id(), file);
        link.takeSentBytes();
        long before = receivedBy(cluster.peer(1));

        Content content = add("--rmin 3 --rmax 3", file);

        assertThat(link.takeSentBytes()).isLessThan(50_000);
        assertThat(receivedBy(cluster.peer(1)) - before).isLessThan(MEGABYTE);
        assertThat(cluster.holders(content)).hasSize(3);
    }

    @Test
    void aHolderIsNotSentWhatItHasEvenIfTheClientSendsIt() throws Exception {
        Path file = write("file", 3 * MEGABYTE);
        add("", file);
        long before = receivedBy(cluster.peer(1));

        add("", file);

        assertThat(link.takeSentBytes()).isGreaterThan(6 * MEGABYTE);
        assertThat(receivedBy(cluster.peer(1)) - before).isLessThan(MEGABYTE / 2);
    }

    @Test
    void aFolderIsCheckedBeforeAnythingIsSent() throws Exception {
        Path tree = write("tree/a", MEGABYTE).getParent();
        write("tree/t/.zarray", 1);
        Files.createSymbolicLink(tree.resolve("t/up"), Path.of(".."));
        cluster.peer(0).bash("mkfifo " + tree.resolve("queue")).expectSuccess();

        assertThat(ctl("add -r --dereference-symlinks", tree).err())
                .contains("queue is no file", "up links to a folder that contains it");
        assertThat(link.takeSentBytes()).isZero();

        Program.Result added = ctl("add -r --ignore qu* --ignore t/", tree);
        added.expectSuccess();
        assertThat(added.err())
                .contains("left out: t/.zarray, queue", "of its target: tree/t/up", "leave nothing out: t/");
    }

    @Test
    void getRestoresTheModesAndTimesThatAddHasKept() throws Exception {
        Path file = write("tree/run.sh", 10);
        FileTime time = FileTime.from(Instant.parse("2020-02-02T02:02:02.123456789Z"));
        Files.setLastModifiedTime(Files.setAttribute(file, "unix:mode", 0750), time);

        String root = ctl("add -r -Q --preserve-mode --preserve-mtime", file.getParent())
                .expectSuccess()
                .strip();
        ctl("get -o " + folder.resolve("copy"), root).expectSuccess();

        assertThat(Files.readAttributes(folder.resolve("copy/run.sh"), "unix:mode,lastModifiedTime"))
                .containsValues(0100750, time);
    }

    @Test
    void aPublishSendsOnlyWhatHasChanged() throws Exception {
        Path video = write("site/video", 5 * MEGABYTE);
        ctl("publish --name uploads", video.getParent()).expectSuccess();
        Files.writeString(folder.resolve("site/index.html"), "new");
        link.takeSentBytes();

        ctl("publish --name uploads", video.getParent()).expectSuccess();

        assertThat(link.takeSentBytes()).isLessThan(50_000);
        ctl("get -o " + folder.resolve("copy"), "uploads").expectSuccess();
        assertThat(folder.resolve("copy/index.html")).hasContent("new");
        assertThat(folder.resolve("copy/video")).hasSameBinaryContentAs(video);
    }

    @Test
    void aLiveFolderIsStoredWithoutWhatCannotBeReadOnBothWaysOfAdding() throws Exception {
        Path file = write("tree/file", 5 * MEGABYTE);
        cluster.peer(0).bash("mkfifo " + file.resolveSibling("queue")).expectSuccess();

        Program.Result streamed = ctl("add -r -Q --live", file.getParent());
        Program.Result incremental = ctl("add -r -Q --live", file.getParent());

        for (Program.Result result : List.of(streamed, incremental)) {
            assertThat(result.exitCode()).isEqualTo(23);
            assertThat(result.err()).containsOnlyOnce("queue is no file").contains("1 entry is missing or cut");
        }
        assertThat(ctl("add -r -Q --live --ignore queue", file.getParent()).expectSuccess())
                .isEqualTo(streamed.out())
                .isEqualTo(incremental.out());
    }
}
