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
package org.pinion.names.publisher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.api.common.ClusterReads;
import org.pinion.denylist.DenylistService;
import org.pinion.ipld.dag.BlockSink;
import org.pinion.ipld.dag.unixfs.DirectoryTree;
import org.pinion.ipld.dag.unixfs.FileImporter;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedProcess;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/** The checks of a version's content before the name switches. */
class SiteCheckTest extends NamesFixture {
    private static final String INDEX = "index.html=home";

    private final Map<Cid, byte[]> blocks = new HashMap<>();

    private final class StoredBlocks implements ClusterReads.Reader {
        @Override
        public byte[] readLocal(Cid cid) {
            return blocks.get(cid);
        }

        @Override
        public boolean isLocal(Cid cid) {
            return blocks.containsKey(cid);
        }

        @Override
        public CompletableFuture<byte[]> fetch(Cid cid) {
            throw new HttpStatusException(504, "no peer sent " + cid);
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void publishAFirstVersion() {
        first.provide(ClusterReads.class, Map.of("open", arguments -> new StoredBlocks()));
        first.publish("one");
    }

    /** An entry is {@code file=text}, {@code link>target} or a folder. */
    private Cid site(String... entries) throws IOException {
        ImportOptions options = ImportOptions.DEFAULT;
        BlockSink sink = (block, bytes) -> blocks.put(block.cid(), block.data());
        DirectoryTree tree = new DirectoryTree(options);
        for (String entry : entries) {
            String[] parts = entry.split("[=>]", 2);
            if (parts.length == 1) {
                tree.putDirectory(entry);
            } else if (entry.contains(">")) {
                tree.put(parts[0], FileImporter.addSymlink(parts[1], options, sink));
            } else {
                tree.put(
                        parts[0],
                        FileImporter.addFile(new ByteArrayInputStream(parts[1].getBytes(UTF_8)), options, sink));
            }
        }
        return tree.build(sink, (path, root) -> {}).cid();
    }

    private void assertRefused(Cid site, String... texts) {
        assertThatThrownBy(() -> first.publish("", "cid=" + site))
                .hasMessageStartingWith("blog was not changed")
                .hasMessageContainingAll(texts);
        assertThat(settledPins()).containsOnlyKeys(cid("one"));
        assertThat(second.target()).contains("/ipfs/" + cid("one"));
    }

    @Test
    void rulesAndLinksThatTheGatewayHonorsPass() throws IOException {
        Cid site = site(
                "blog/first.html=first",
                "latest>blog",
                "index.html>latest/first.html",
                "blog/up>..",
                "_redirects=/old /blog/first 301! # moved\nhttps://www.example.org/* https://example.org/:splat\n/app*\u00a0/index.html 200");
        first.publish("", "cid=" + site);
        assertThat(second.target()).contains("/ipfs/" + site);
    }

    @Test
    void unusableRulesAreNamedWithTheirLines() throws IOException {
        assertRefused(
                site(INDEX, "_redirects=# rules\n/api/* https://api.example.org/:splat 200\n/* /app.html 200"),
                "_redirects: line 2",
                "proxy",
                "_redirects: line 3",
                "/app.html");
    }

    @Test
    void brokenLinksAreNamed() throws IOException {
        assertRefused(
                site(INDEX, "a/gone>nothing", "out>../x", "absolute>/srv/x", "loop>loop"),
                "a/gone: the link to nothing",
                "out: the link to ../x",
                "absolute: the link to /srv/x",
                "into a loop");
        assertRefused(site(IntStream.range(0, 50).mapToObj(i -> i + ">gone").toArray(String[]::new)), "And 40 more");
    }

    @Test
    void anEmptyBuildIsRefused() throws IOException {
        assertRefused(site("assets"), "has no files");
        assertRefused(site("assets", "index.html=", "latest>assets"), "has no files");
    }

    @Test
    void secretsArePublishedOnlyByName() throws IOException {
        assertRefused(site(INDEX, ".git/config=x", "app/.env.local=x"), "--include .git", "app/.env.local");
        first.publish("", "cid=" + site(INDEX, ".git/config=x"), "include=.git");
        first.publish("", "cid=" + site(INDEX, ".git/config=y"));
    }

    @Test
    void anUnreadableBlockIsNeitherFineNorMissing() throws IOException {
        Cid site = site(INDEX, "a>sub/page", "sub/page=text");
        blocks.remove(site("page=text"));
        assertRefused(site, "could not be checked", "no peer sent");
    }

    @Test
    void aSiteThatCannotBeCheckedCompletelyIsRefused() throws IOException {
        assertRefused(site("a/".repeat(70) + INDEX), "only 64 levels deep", "--no-check");
    }

    @Test
    void aFaultyHeaderRuleIsRefused() throws IOException {
        assertRefused(site(INDEX, "_headers=/*\n Basic-Auth: a:b"), "_headers: line 2");
    }

    @Test
    void anUncheckedVersionCanBePublishedAndRestored() throws IOException {
        Cid site = site(INDEX, "gone>nothing");
        first.publish("", "cid=" + site, "no-check=true");
        assertThatThrownBy(() -> first.publish("", "cid=" + site)).hasMessageContaining("gone: the link");
        first.publish("three");
        first.finish(first.call("NameRollback", "name=blog"));
        assertThat(second.target()).contains("/ipfs/" + site);
    }

    @Test
    void aBlockedVersionIsNotRestored() {
        first.publish("two");
        first.publish("three");
        SimulatedProcess process = first.machine.process();
        process.parts.provide(
                EndpointProvider.class,
                new DenylistService(
                        process.services.context(), new TestFolder(first.machine.folder()), process.executors()));
        Object begun = first.call("NameRollback", "name=blog");
        first.call("BlockAdd", "rule=" + cid("two"));
        first.call("BlockAdd", "rule=/ipfs/" + cid("one") + "/*");

        assertThatThrownBy(() -> first.finish(begun)).hasMessageContaining("is blocked");
        assertThatThrownBy(() -> first.call("NameRollback", "name=blog")).hasMessageContaining("is blocked");
        assertThatThrownBy(() -> first.call("NameRollback", "name=blog", "cid=v1"))
                .hasMessageContaining("is blocked");
        assertThatThrownBy(() -> first.publish("two")).hasMessageContaining("is blocked");
        assertThat(second.target()).contains("/ipfs/" + cid("three"));
    }

    private String publishAndReport(String... entries) throws IOException {
        return first.publish("", "cid=" + site(entries)).toString();
    }

    @Test
    void aMisnamedStartPageOrRuleFileIsReportedAndPublished() throws IOException {
        assertThat(publishAndReport("Index.html=home", "docs/index.htm=x", "_redirects.txt=/a /b"))
                .contains(
                        "Index.html is not used as the start page", "docs/index.htm is not", "rename it to _redirects");
        assertThat(publishAndReport("dist/index.html=home", "README=x")).contains("but dist/index.html is one");
    }

    @Test
    void linksThatMissOnlyByCaseOrUnicodeFormAreReported() throws IOException {
        assertThat(publishAndReport(
                        INDEX,
                        "a/page.html=<img src=../Logo.png <a href='/caf%C3%A9#top'",
                        "a/s.css=url(\"BG.png\")",
                        "logo.png=1",
                        "a/bg.png=2",
                        "cafe\u0301.html=3"))
                .contains(
                        "a/page.html links to Logo.png, but the file is logo.png",
                        "a/s.css links to a/BG.png",
                        "accents encoded differently");
        assertThat(publishAndReport(
                        "index.html=<a href=about <a href=https://example.org/About <a href=/api", "about.html=1"))
                .doesNotContain("Warning");
    }

    @Test
    void aNameWithDecomposedAccentsIsReportedAlthoughNoPageLinksToIt() throws IOException {
        assertThat(publishAndReport(INDEX, "menu/cafe\u0301.pdf=1", "e\u0301te\u0301/a.txt=2"))
                .contains("menu/cafe\u0301.pdf has decomposed accents", "rename it to caf\u00e9.pdf")
                .contains("e\u0301te\u0301 has decomposed accents")
                .doesNotContain("a.txt");
        assertThat(publishAndReport(INDEX, "caf\u00e9.pdf=1", "cafe\u0301.pdf=1", "\u00e9t\u00e9.txt=2"))
                .doesNotContain("Warning");
    }

    @Test
    void aPageThatCannotBeReadCostsOnlyTheCheckOfItsLinks() throws IOException {
        String text = "x".repeat(300_000);
        Cid site = site("Index.html=" + text);
        blocks.values().removeIf(block -> block.length > 200_000);

        assertThat(first.publish("", "cid=" + site).toString()).contains("not used as the start page");
    }
}
