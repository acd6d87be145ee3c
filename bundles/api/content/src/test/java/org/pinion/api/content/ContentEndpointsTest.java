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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.api.content.ReadingCluster.leaf;
import static org.pinion.api.content.ReadingCluster.link;
import static org.pinion.api.content.ReadingCluster.random;

import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.client.ClusterClient;
import org.pinion.client.ContentEntry;
import org.pinion.ipld.dag.unixfs.DirectoryBuilder;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.query.Queries;

/** Listing and reading through the REST API, the Java client and ipfs-cluster-ctl. */
@Timeout(60)
class ContentEndpointsTest {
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
    void everyFormOfATargetLeadsToTheSameFile() {
        Cid site = here.directory(link("docs", here.directory(link("a b+c.txt", here.text("hello")))));
        cluster.pin("My site/2026", site);
        cluster.pin("My site", here.text("another pin"));
        for (String target : List.of(
                site + "/docs/a b+c.txt",
                "/ipfs/" + site + "/docs/a b+c.txt",
                "ipfs://" + site + "/docs/a%20b+c.txt?x=1",
                "My site/2026/docs/a b+c.txt")) {
            assertThat(cluster.ctl("cat", target).succeeded().out()).isEqualTo("hello");
        }
        assertThat(cluster.ctl("cat", "--offset", 1, "--length", 3, "My site").out())
                .isEqualTo("not");
    }

    @Test
    @Tag("slow")
    void wrongTargetsAreExplainedAndCatKeepsErrorsOutOfItsOutput() {
        Cid one = here.text("one");
        Cid two = here.text("two");
        Cid directory = here.directory(link("a", one));
        cluster.pin("twice", one);
        cluster.pin("twice", two);
        Map.of(
                        "twice",
                        one + ", " + two,
                        "nothing",
                        "neither a CID nor the name of a pin",
                        "/ipfs/Qm",
                        "not a valid IPFS path",
                        "/ipns/",
                        "not a valid IPNS path",
                        directory + "/b",
                        "no link named \"b\"",
                        directory + "/",
                        "is a directory")
                .forEach((target, message) -> {
                    ReadingCluster.Run run = cluster.ctl("cat", target);
                    assertThat(run.failure()).contains(message);
                    assertThat(run.out()).isEmpty();
                });
        assertThat(cluster.ctl("cat", "--offset", 4, one).failure()).contains("has only 3 bytes");
        assertThat(cluster.ctl("ls", "--block-timeout", "1h", one).failure()).contains("from 1s to 10m");
        cluster.removeEndpoints();
        assertThat(cluster.ctl("ls", one).failure()).contains("it runs IPFS Cluster");
    }

    @Test
    void namesCannotCommandATerminalOrEndAHeader() throws Exception {
        Cid file = here.text("x");
        String name = "a\u001b[2J\r\nSet-Cookie: \"b\u202e";
        Cid directory = here.directory(link(name, file));
        assertThat(cluster.ctl("ls", directory).out()).matches(file + " +1 [ -~]+\n");
        assertThat(cluster.ctl("--enc", "json", "ls", directory).out()).matches("[ -~]+\n");
        String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8);
        for (String query : List.of(directory + "/" + encoded, file + "&filename=" + encoded)) {
            HttpResponse<byte[]> response = cluster.get("/content/cat?download=true&path=" + query);
            assertThat(response.headers().firstValue("set-cookie")).isEmpty();
            assertThat(header(response, "content-disposition"))
                    .matches("attachment; filename=\"[ !#-~]+\"; filename\\*=UTF-8''[!-~]+");
        }
    }

    @Test
    void markupIsPlainTextInASandboxAndMediaKeepTheirTypes() throws Exception {
        Cid page = here.text("<html><script>alert(1)</script>");
        Map<String, String> types = new HashMap<>(Map.of(
                "a.png",
                "image/png",
                "a.mp3",
                "audio/mpeg",
                "a.mp4",
                "video/mp4",
                "a.pdf",
                "application/octet-stream"));
        for (String name : List.of("", "a.html", "a.xhtml", "a.svg", "a.xml", "a.xsl", "a.js", "a.txt")) {
            types.put(name, "text/plain; charset=utf-8");
        }
        for (Map.Entry<String, String> type : types.entrySet()) {
            String named = type.getKey().isEmpty() ? "" : "&filename=" + type.getKey();
            HttpResponse<byte[]> response = cluster.get("/content/cat?path=" + page + named);
            assertThat(header(response, "content-type")).as(type.getKey()).isEqualTo(type.getValue());
            boolean isPlayed = type.getValue().matches("(audio|video)/.*");
            assertThat(header(response, "content-security-policy"))
                    .startsWith((isPlayed ? "sandbox allow-same-origin" : "sandbox") + "; default-src 'none'")
                    .endsWith("frame-ancestors 'none'");
            assertThat(header(response, "x-content-type-options")).isEqualTo("nosniff");
        }
        try (ClusterClient client = cluster.client()) {
            assertThat(client.content().mediaType(page.toString())).isEqualTo("text/html");
        }
    }

    @Test
    void aRangeNeedsOnlyItsOwnBlocksAndAnETagSavesTheTransfer() throws Exception {
        byte[] content = random(10_000);
        Cid file = here.addFile(content).cid();
        here.blocks.remove(leaf(content, 0));
        String url = "/content/cat?filename=a.mp4&path=" + file;
        HttpResponse<byte[]> part = cluster.get(url, "Range", "bytes=2500-4499");
        assertThat(part.statusCode()).isEqualTo(206);
        assertThat(part.body()).isEqualTo(Arrays.copyOfRange(content, 2500, 4500));
        assertThat(cluster.ctl("cat", "-o", 9000, file).bytes()).isEqualTo(Arrays.copyOfRange(content, 9000, 10_000));
        assertThat(cluster.get(url, "If-None-Match", header(part, "etag")).statusCode())
                .isEqualTo(304);
        assertThat(cluster.get(url, "Range", "bytes=10000-").statusCode()).isEqualTo(416);
    }

    @Test
    void aPageOfAShardedDirectoryDoesNotReadTheEarlierOnes() throws IOException {
        DirectoryBuilder builder = new DirectoryBuilder(ImportOptions.DEFAULT.withHamtThresholdBytes(100));
        for (int i = 0; i < 1200; i++) {
            builder.put("file" + i, here.text("x"), 1);
        }
        String directory = builder.build(here::store).cid().toString();
        try (ClusterClient client = cluster.client()) {
            List<String> all = names(client.content().list(directory));
            assertThat(all).hasSize(1200).doesNotHaveDuplicates();
            for (int i = 0; i < 1200; i += 171) {
                here.reads.set(0);
                assertThat(names(client.content().list(directory, all.get(i), 2)))
                        .isEqualTo(all.subList(i + 1, i + 3));
                assertThat(here.reads).hasValueLessThan(10);
            }
            assertThatThrownBy(() -> client.content().list(directory, "unknown", 2))
                    .hasMessageContaining("no link named");
        }
    }

    @Test
    @Tag("slow")
    void blocksComeFromWhicheverPeerHasThemIntactAndAreNotStored() throws IOException {
        byte[] content = random(200_000);
        ReadingCluster.Peer second = cluster.peers.get(1);
        ReadingCluster.Peer third = cluster.peers.get(2);
        Cid file = second.addFile(content).cid();
        for (int i = 50; i < 150; i++) {
            third.blocks.put(leaf(content, i), second.blocks.remove(leaf(content, i)));
        }
        third.blocks.put(leaf(content, 7), second.blocks.put(leaf(content, 7), new byte[1000]));
        assertThat(cluster.ctl("cat", file).succeeded().bytes()).isEqualTo(content);

        byte[] large = random(1_500_000);
        assertThat(cluster.ctl("cat", third.put(Cid.RAW, large)).bytes()).isEqualTo(large);
        assertThat(here.blocks).isEmpty();
    }

    @Test
    @Tag("slow")
    void aPausedPeerIsPassedOverLongBeforeTheTimeout() throws IOException {
        byte[] content = random(50_000);
        Cid file = cluster.peers.get(1).addFile(content).cid();
        cluster.ctl("cat", file).succeeded();
        cluster.peers.get(2).addFile(content);
        cluster.peers.get(1).paused = true;
        assertThat(cluster.ctl("cat", "--block-timeout", "10m", file)
                        .succeeded()
                        .bytes())
                .isEqualTo(content);
    }

    @Test
    @Tag("slow")
    void aMissingBlockFailsEveryKindOfResponseAfterItBegan() throws Exception {
        byte[] content = random(200_000);
        Cid file = here.addFile(content).cid();
        here.blocks.remove(leaf(content, 150));
        Cid directory = here.directory(link("a", here.text("a")), link("b", leaf(content, 150)));
        cluster.peers.get(2).paused = true;
        List<CompletableFuture<Void>> checks = new ArrayList<>();
        for (String route : List.of("cat", "tar", "car")) {
            checks.add(inThread(
                    () -> assertThatThrownBy(() -> cluster.get("/content/" + route + "?block-timeout=1s&path=" + file))
                            .isInstanceOf(IOException.class)));
        }
        checks.add(inThread(() -> assertThat(
                        cluster.ctl("ls", "--block-timeout", "1s", directory).failure())
                .contains(" a\n", leaf(content, 150) + " is missing")));
        ReadingCluster.Run cat = cluster.ctl("cat", "--block-timeout", "1s", file);
        assertThat(cat.exitCode()).isEqualTo(1);
        assertThat(cat.err()).contains("block " + leaf(content, 150) + " is missing", "no response from peer2");
        assertThat(cat.bytes()).isEqualTo(Arrays.copyOf(content, 150_000));
        checks.forEach(CompletableFuture::join);
    }

    @Test
    void aTarHasOneHarmlessRootAndRefusesEntriesOutsideIt() throws Exception {
        cluster.pin("../up", here.directory(link("a", here.text("a"))));
        assertThat(new String(cluster.get("/content/tar?path=../up").body(), StandardCharsets.ISO_8859_1))
                .startsWith(".._up\0")
                .contains(".._up/a\0");
        assertThat(cluster.get("/content/tar?path=" + here.directory(link("../a", here.text("a"))))
                        .statusCode())
                .isEqualTo(422);
    }

    private static CompletableFuture<Void> inThread(Runnable check) {
        return CompletableFuture.runAsync(check, task -> new Thread(task).start());
    }

    private static String header(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private static List<String> names(Cursor<ContentEntry> entries) {
        List<String> names = new ArrayList<>();
        try (entries) {
            for (ContentEntry entry = entries.next(); entry != null; entry = entries.next()) {
                names.add(entry.name());
            }
        }
        return names;
    }

    @Test
    void aPrivatePeerSendsNoBlockToAMemberThatWouldPublishIt() {
        ReadingCluster.Peer holder = cluster.peers.get(1);
        Cid secret = holder.text("secret");
        holder.isPrivate = true;

        assertThatThrownBy(() -> BlockQueries.download(
                        new Queries(new Parts(cluster.services().context())), holder.id, secret, Duration.ofSeconds(5)))
                .hasMessageContaining("cluster.private");
        assertThat(holder.reads).hasValue(0);
    }
}
