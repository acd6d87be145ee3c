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
package org.pinion.api.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.api.content.ReadingCluster.leaf;
import static org.pinion.api.content.ReadingCluster.link;
import static org.pinion.api.content.ReadingCluster.random;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.unixfs.DirectoryBuilder;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.ipld.dag.unixfs.FileImporter;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** What {@code ipfs-cluster-ctl get} writes to disk, and what it does not. */
@Timeout(60)
class GetCommandTest {
    @TempDir
    Path folder;

    private ReadingCluster cluster;
    private ReadingCluster.Peer here;

    @BeforeEach
    void start() throws IOException {
        cluster = new ReadingCluster(folder);
        here = cluster.peers.get(0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    @Tag("slow")
    void aTreeArrivesWithItsLinksModesAndTimes() throws IOException {
        FileAttributes attributes = new FileAttributes(04557, new UnixFsNode.Mtime(1_000_000, 0));
        Cid script = FileImporter.addFile(
                        new ByteArrayInputStream(random(10)), attributes, ImportOptions.DEFAULT, here::store)
                .cid();
        DirectoryBuilder many = new DirectoryBuilder(ImportOptions.DEFAULT.withHamtThresholdBytes(100));
        for (int i = 0; i < 510; i++) {
            many.put("f" + i, here.text(i % 50 == 0 ? "file " + i : ""), 0);
        }
        cluster.pin(
                "site",
                here.directory(
                        link("big", here.addFile(random(300_000)).cid()),
                        link("empty", here.directory()),
                        link("link", here.node(UnixFsNode.symlink("big"))),
                        link("many", many.build(here::store).cid()),
                        link("run", script)));

        assertThat(cluster.ctl("get", "-o", folder + "/", "site").succeeded().out())
                .contains("site: 512 files, 300 kB");

        Path site = folder.resolve("site");
        assertThat(names(folder)).containsExactly("site");
        assertThat(site.resolve("big")).hasBinaryContent(random(300_000));
        assertThat(site.resolve("empty")).isEmptyDirectory();
        assertThat(Files.readSymbolicLink(site.resolve("link"))).hasToString("big");
        assertThat(names(site.resolve("many"))).hasSize(510);
        assertThat(site.resolve("many/f500")).hasContent("file 500");
        assertThat(Files.getAttribute(site.resolve("run"), "unix:mode")).isEqualTo(0100555);
        assertThat(Files.getLastModifiedTime(site.resolve("run")).toMillis()).isEqualTo(1_000_000_000);
    }

    @Test
    @Tag("slow")
    void smallFilesOfAnyNameArriveWithoutRequestsOfTheirOwn() throws IOException {
        cluster.removeEndpoints(Set.of("ContentCat", "ContentList"));
        List<String> names =
                List.of("Icon\r", "a\nb", "\u001b[2J", "..\\x", " ", "a ", "%2F+&#?", "...", "x".repeat(255));
        // Nine files fill a page, so the next one begins behind each of the names.
        String text = "x".repeat(250_000);
        Cid file = here.text(text);
        Cid nine = here.directory(
                IntStream.range(0, 9).mapToObj(i -> link("f" + i, file)).toArray(PbLink[]::new));
        Cid root = here.directory(names.stream().map(name -> link(name, nine)).toArray(PbLink[]::new));
        for (int depth = 0; depth < 70; depth++) {
            root = here.directory(link("d", root), link("z", here.text("last")));
        }

        assertThat(cluster.ctl("get", "-o", folder.resolve("out"), root)
                        .succeeded()
                        .out())
                .contains("151 files");

        for (String name : names) {
            assertThat(folder.resolve("out/" + "d/".repeat(70) + name + "/f8")).hasContent(text);
        }
        assertThat(folder.resolve("out/z")).hasContent("last");
    }

    @Test
    void aResumedDirectoryContinuesInPages() throws IOException {
        Cid root =
                here.directory(link("a", here.text("first")), link("b", here.text("")), link("c", here.text("third")));
        Files.writeString(Files.createDirectory(partialPath(root, "out")).resolve("a"), "first");
        cluster.removeEndpoints(Set.of("ContentCat"));

        assertThat(cluster.ctl("get", "-o", folder.resolve("out"), root)
                        .succeeded()
                        .out())
                .contains("3 files", "5 B of it");
        assertThat(folder.resolve("out/c")).hasContent("third");
    }

    @Test
    @Tag("slow")
    void theFilesBeforeAMissingOneAreSaved() {
        Cid lost = here.text("lost");
        here.blocks.remove(lost);
        Cid root = here.directory(link("sub", here.directory(link("a", here.text("first")), link("b", lost))));

        assertThat(cluster.ctl("get", "--block-timeout", "1s", "-o", folder.resolve("out"), root)
                        .failure())
                .contains(lost + " is missing");
        assertThat(partialPath(root, "out").resolve("sub/a")).hasContent("first");
    }

    @Test
    @Tag("slow")
    void aDirectoryWithAMissingBlockGetsNoNameAndIsResumedLater() throws IOException {
        byte[] content = random(200_000);
        Cid done = here.text("done");
        Cid root = here.directory(
                new PbLink(done, "a", 4), link("b", here.addFile(content).cid()));
        byte[] lost = here.blocks.remove(leaf(content, 150));
        Path out = folder.resolve("out");

        assertThat(cluster.ctl("get", "--block-timeout", "1s", "-o", out, root).failure())
                .contains(leaf(content, 150) + " is missing", "The partial download is in");
        assertThat(out).doesNotExist();

        // The second run can succeed only if it does not ask for what it has.
        here.blocks.put(leaf(content, 150), lost);
        here.blocks.remove(leaf(content, 149));
        here.blocks.remove(done);
        assertThat(cluster.ctl("get", "--block-timeout", "1s", "-o", out, root)
                        .succeeded()
                        .out())
                .contains("150 kB of it from an earlier run");
        assertThat(out.resolve("a")).hasContent("done");
        assertThat(out.resolve("b")).hasBinaryContent(content);
        assertThat(names(folder)).containsExactly("out");
    }

    @Test
    void aPartialFileIsResumedOnlyWithItsOwnContent() throws IOException {
        byte[] content = random(20_000);
        Cid file = here.addFile(content).cid();
        Path out = folder.resolve("out");
        Files.write(partialPath(file, "out"), Arrays.copyOf(content, 12_345));
        here.blocks.remove(leaf(content, 11));

        cluster.ctl("get", "-o", out, here.addFile(random(30_000)).cid()).succeeded();
        assertThat(out).hasBinaryContent(random(30_000));
        cluster.ctl("get", "--force", "--block-timeout", "1s", "-o", out, file).succeeded();
        assertThat(out).hasBinaryContent(content);
    }

    @Test
    @Tag("slow")
    void aCarIsResumedBehindItsLastIntactBlock() throws Exception {
        byte[] content = random(200_000);
        Cid file = here.addFile(content).cid();
        Cid value = here.put(Cid.DAG_CBOR, DagCbor.encode(Map.of("file", file)));
        Cid inline = Cid.parse("bafkqaatine");
        Cid root = here.directory(
                link("a", file), link("b", value), link("c", here.directory(link("d", file), link("e", inline))));
        byte[] whole = cluster.get("/content/car?path=" + root).body();
        assertThat(cluster.ctl("get", "--car", "-o", "-", root).succeeded().bytes())
                .isEqualTo(whole);

        byte[] lost = here.blocks.remove(leaf(content, 150));
        Path out = folder.resolve("out.car");
        assertThat(cluster.ctl("get", "--car", "--block-timeout", "1s", "-o", out, root)
                        .failure())
                .contains(leaf(content, 150) + " is missing");
        assertThat(out).doesNotExist();
        Path partial = folder.resolve(names(folder).get(0));
        byte[] damaged = Files.readAllBytes(partial);
        damaged[100_000] ^= 1;
        Files.write(partial, damaged);

        here.blocks.put(leaf(content, 150), lost);
        assertThat(cluster.ctl("get", "--car", "-o", out, root).succeeded().out())
                .contains("from an earlier run");
        assertThat(out).hasBinaryContent(whole);
    }

    @Test
    @Tag("slow")
    void unsafeEntriesStopTheDownloadOrAreSkippedButNeverLeaveTheTarget() throws IOException {
        Path outside = Files.createDirectory(folder.resolve("outside"));
        Cid evil = here.text("evil");
        Cid toOutside = here.node(UnixFsNode.symlink(outside.toString()));
        List<Cid> roots = new ArrayList<>();
        for (String name : List.of(
                "..", ".", "", "../outside/x", outside + "/x", "a/b", "a/", "a\0b", "\u001b[2J/", "x".repeat(300))) {
            roots.add(here.directory(link(name, evil)));
        }
        roots.add(here.directory(link("..", here.directory(link("x", evil)))));
        roots.add(here.directory(link("a", here.text("")), link("a", evil)));
        roots.add(here.directory(link("a", toOutside), link("a", here.directory(link("x", evil)))));
        roots.add(here.directory(link("a", toOutside), link("a/x", evil)));
        roots.add(here.directory(link("a", here.node(UnixFsNode.symlink(outside + "/x"))), link("a", evil)));
        for (int i = 0; i < roots.size(); i++) {
            Path parent = Files.createDirectory(folder.resolve("case" + i));
            Path out = parent.resolve("out");
            // The second run resumes what the first one left.
            for (int run = 0; run < 2; run++) {
                assertThat(cluster.ctl("get", "-o", out, roots.get(i)).failure())
                        .matches("[ -~]+--skip-unsafe[ -~]+\n");
                assertThat(out).doesNotExist();
            }
            assertThat(cluster.ctl("get", "--skip-unsafe", "-o", out, roots.get(i))
                            .succeeded()
                            .err())
                    .startsWith("skipped: the entry");
            assertThat(names(parent)).containsExactly("out");
        }
        try (Stream<Path> all = Files.walk(folder)) {
            assertThat(all.filter(
                            path -> Files.isRegularFile(path) && path.toFile().length() > 0))
                    .isEmpty();
        }
    }

    @Test
    void nothingIsOverwrittenWithoutForceAndNoExistingLinkIsFollowed() throws IOException {
        Path precious = Files.writeString(
                Files.createDirectory(folder.resolve("outside")).resolve("x"), "precious");
        Cid file = here.text("a new and longer text");
        Cid directory = here.directory(link("sub", here.directory(link("x", file))));
        Path toFile = Files.createSymbolicLink(folder.resolve("file"), precious);
        Path toDirectory = Files.createSymbolicLink(folder.resolve("directory"), precious.getParent());

        assertThat(cluster.ctl("get", "-o", precious, file).failure()).contains("exists already", "--force");
        assertThat(cluster.ctl("get", "-o", toFile, file).failure()).contains("exists already");
        assertThat(cluster.ctl("get", "-o", toDirectory, directory + "/sub").failure())
                .contains("exists already");
        assertThat(cluster.ctl("get", "--force", "-o", precious.getParent(), directory)
                        .failure())
                .contains("existing directory");
        cluster.ctl("get", "--force", "-o", toFile, file).succeeded();
        cluster.ctl("get", "--force", "-o", toDirectory, directory + "/sub").succeeded();
        assertThat(toFile).hasContent("a new and longer text");

        Files.createSymbolicLink(partialPath(file, "one"), precious);
        assertThat(cluster.ctl("get", "-o", folder.resolve("one"), file).failure())
                .contains("not a part of this download");
        Files.createSymbolicLink(
                Files.createDirectory(partialPath(directory, "two")).resolve("sub"), precious.getParent());
        assertThat(cluster.ctl("get", "-o", folder.resolve("two"), directory).failure())
                .contains("not a part of this download");
        assertThat(precious).hasContent("precious");
    }

    @Test
    void aLinkThatUnderstatesTheSizeOfItsFileIsAnError() {
        Cid root = here.directory(new PbLink(here.text("longer"), "a", 3));
        assertThat(cluster.ctl("get", "-o", folder.resolve("out"), root).failure())
                .contains("wrong size");
    }

    /** Partial downloads must keep this name, or a new release could not resume them. */
    private Path partialPath(Cid cid, String name) {
        byte[] hash = Multihash.sha256((cid + "/false/" + name).getBytes(StandardCharsets.UTF_8))
                .digest();
        return folder.resolve(name + "." + HexFormat.of().formatHex(hash, 0, 6) + ".part");
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).toList();
        }
    }
}
