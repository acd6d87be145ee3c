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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.api.content.ReadingCluster.fake;
import static org.pinion.api.content.ReadingCluster.link;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.client.ClusterClient;
import org.pinion.client.ContentEntry;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.access.Caller;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.ObjectNames;
import org.pinion.spi.state.internal.PinFinder;

/** The commands that read content, with {@code BUCKET/KEY} in place of a pin's name. */
class ObjectReferencesTest {

    @TempDir
    Path folder;

    private ReadingCluster cluster;
    private ReadingCluster.Peer holder;
    private final NavigableMap<String, ObjectNames.Entry> objects = new TreeMap<>();

    /** The bucket photos. */
    private final class Photos implements ObjectNames {

        @Override
        public boolean hasBucket(Caller caller, String bucket) {
            return bucket.equals("photos");
        }

        @Override
        public Optional<Entry> find(Caller caller, String bucket, String key) {
            return Optional.ofNullable(hasBucket(caller, bucket) ? objects.get(key) : null);
        }

        @Override
        public Optional<Cursor<Entry>> list(Caller caller, String bucket, String prefix, String after) {
            List<Entry> entries = objects.values().stream()
                    .filter(entry -> entry.key().startsWith(prefix))
                    .map(entry -> {
                        int slash = entry.key().indexOf('/', prefix.length());
                        return slash < 0
                                ? entry
                                : new Entry(bucket, entry.key().substring(0, slash + 1), null, 0, null);
                    })
                    .distinct()
                    .filter(entry -> entry.key().compareTo(after) > 0)
                    .toList();
            return hasBucket(caller, bucket) ? Optional.of(Cursor.of(entries)) : Optional.empty();
        }

        @Override
        public Cursor<Entry> startingWith(Caller caller, String text) {
            return Cursor.of(objects.values()).filter(entry -> entry.name().startsWith(text));
        }

        @Override
        public Cursor<Entry> withCid(Caller caller, Cid cid) {
            return Cursor.of(objects.values()).filter(entry -> cid.equals(entry.cid()));
        }
    }

    @BeforeEach
    void start() throws IOException {
        cluster = new ReadingCluster(folder);
        holder = cluster.peers.get(1);
        cluster.services().put(ObjectNames.class, new Photos());
        put("a.txt", "the object");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Cid put(String key, String text) {
        Cid cid = text.isEmpty() ? ObjectNames.EMPTY : holder.text(text);
        objects.put(key, new ObjectNames.Entry("photos", key, cid, text.length(), Instant.EPOCH));
        return cid;
    }

    private String out(Object... words) {
        return new String(cluster.ctl(words).succeeded().bytes(), UTF_8);
    }

    private List<String> listed(String target) {
        return out("ls", target).lines().map(line -> line.split(" +", 3)[2]).toList();
    }

    @Test
    void anObjectIsReadAndSavedUnderItsName() throws Exception {
        put("2024/empty", "");

        assertThat(out("cat", "photos/a.txt"))
                .isEqualTo(out("cat", "s3://photos/a.txt"))
                .isEqualTo("the object");
        out("get", "-o", folder + "/", "s3://photos/a.txt");
        out("get", "-o", folder + "/", "photos/2024/empty");
        assertThat(folder.resolve("a.txt")).hasContent("the object");
        assertThat(folder.resolve("empty")).isEmptyFile();
        HttpHeaders headers =
                cluster.get("/content/cat?path=photos/a.txt&download=true").headers();
        assertThat(headers.firstValue("Content-Disposition").orElseThrow()).contains("filename=\"a.txt\"");
        assertThat(headers.firstValue("Cache-Control")).contains("private, no-cache");
    }

    @Test
    void everyCharacterOfAKeyCounts() {
        List<String> keys =
                List.of("a b+c%20?#.txt", "x//y", "x/y", "/x", "../up", "caf\u00e9 ", "ipfs/x", "v@v1", "data/");
        keys.forEach(key -> put(key, "of " + key));

        assertThat(keys)
                .allSatisfy(key -> assertThat(out("cat", "photos/" + key)).isEqualTo("of " + key));
    }

    @Test
    void aBucketAndItsFoldersAreListed() throws Exception {
        put("2024/", "");
        put("2024/b.txt", "b");
        put("2024/may/c.txt", "c");
        put("2024/may", "a file beside its folder");
        put("new/", "");

        for (String bucket : List.of("photos", "photos/", "s3://photos")) {
            assertThat(listed(bucket)).containsExactly("2024/", "a.txt", "new/");
        }
        assertThat(listed("photos/2024"))
                .isEqualTo(listed("s3://photos/2024/"))
                .containsExactly("b.txt", "may", "may/");
        assertThat(listed("photos/2024/may")).containsExactly("may");
        assertThat(listed("photos/new")).isEmpty();
        assertThat(out("--enc", "json", "ls", "photos")).contains("{\"name\":\"2024/\",\"type\":\"directory\"");
        try (ClusterClient client = cluster.client()) {
            assertThat(client.content().list("photos/2024", "b.txt", 1).take(9))
                    .map(ContentEntry::name)
                    .containsExactly("may");
        }
    }

    @Test
    void whatIsNoObjectIsExplained() {
        put("2024/b.txt", "b");

        assertThat(cluster.ctl("cat", "photos/b.txt").failure()).contains("the bucket photos has no object \"b.txt\"");
        assertThat(cluster.ctl("ls", "photos/2023/").failure()).contains("has no object \"2023/\"");
        assertThat(cluster.ctl("get", "photos/2024").failure()).contains("is a folder of objects", "S3 client");
        assertThat(cluster.ctl("cat", "s3://other/a.txt").failure()).contains("you have no bucket \"other\"");
        assertThat(cluster.ctl("pin", "rm", "photos/a.txt").failure()).contains("is an object; delete it");
        cluster.services().remove(ObjectNames.class);
        assertThat(cluster.ctl("cat", "s3://photos/a.txt").failure()).contains("pinion-buckets");
    }

    @Test
    void anAmbiguousNameIsRefusedWithChoicesThatWork() {
        Cid root = holder.directory(
                link("a.txt", holder.text("the file")),
                link("it's", holder.text("1")),
                link("pin.txt", holder.text("pin")),
                link("same", put("same", "equal")));
        cluster.pin("photos", root);
        put("object.txt", "object");
        put("it's", "2");

        assertThat(cluster.ctl("cat", "photos/a.txt").failure())
                .contains("give s3://photos/a.txt for the bucket, or /ipfs/" + root + "/a.txt for the pin");
        assertThat(out("cat", "s3://photos/a.txt")).isEqualTo("the object");
        assertThat(out("cat", "/ipfs/" + root + "/a.txt")).isEqualTo("the file");
        assertThat(cluster.ctl("status", "photos/it's").failure()).contains("give 's3://photos/it'\\''s' for");
        assertThat(cluster.ctl("ls", "photos").failure())
                .contains("give s3://photos/ for the bucket, or /ipfs/" + root + " for");
        assertThat(out("cat", "photos/pin.txt")).isEqualTo("pin");
        assertThat(out("cat", "photos/object.txt")).isEqualTo("object");
        assertThat(out("cat", "photos/same")).isEqualTo("equal");

        cluster.pin("photos", holder.text("another pin"));
        assertThat(cluster.ctl("cat", "photos/a.txt").failure()).contains("several pins", "give s3://photos/a.txt");
    }

    @Test
    void aKeyNeverBecomesTheNameOfAPin() throws Exception {
        try (ClusterClient client = cluster.client()) {
            assertThat(client.resolver().content("photos/a.txt").pinName()).isEmpty();
        }
    }

    @Test
    void statusesAndListsShowAnObjectUnderItsNameAndNothingOfOtherOwners() {
        Cid cid = put("2024/Beach.jpg", "sand");
        put("empty", "");
        Pin stored = Pin.of(
                cid,
                PinOptions.builder()
                        .name("secret")
                        .metadata(Map.of("k", "secret"))
                        .build());
        PeerPinStatus pinned =
                new PeerPinStatus("peer1", null, List.of(), TrackerStatus.PINNED, Instant.EPOCH, "", 0, false);
        GlobalPinInfo status = new GlobalPinInfo(
                cid,
                "secret",
                List.of(),
                List.of(),
                null,
                new TreeMap<>(stored.options().metadata()),
                new TreeMap<>(Map.of(holder.id, pinned)));
        cluster.services().put(Pinset.class, fake(Pinset.class, (method, arguments) -> Optional.of(stored)));
        cluster.services()
                .put(
                        PinStatuses.class,
                        fake(PinStatuses.class, (method, arguments) -> CompletableFuture.completedFuture(status)));
        cluster.services().put(PinFinder.class, fake(PinFinder.class, (method, arguments) -> Cursor.empty()));

        assertThat(out("status", "photos/2024/Beach.jpg"))
                .contains("photos/2024/Beach.jpg", "PINNED")
                .doesNotContain("secret");
        assertThat(out("status", "--size", "photos/2024/Beach.jpg", "photos/a.txt"))
                .contains("Beach.jpg", "photos/a.txt", "10 B");
        assertThat(cluster.ctl("status", "photos/empty").succeeded().err()).contains("is empty, so it has no pin");
        for (List<String> words : List.of(
                List.of("s3://photos/2024/Beach.jpg"),
                List.of("--name", "photos/2024/Beach.jpg"),
                List.of("--search", "beach"),
                List.of("--search", "photos/20"),
                List.of("--search", "s3://photos/20"))) {
            assertThat(out(Stream.concat(Stream.of("--enc", "json", "pin", "ls"), words.stream())
                            .toArray()))
                    .contains("photos/2024/Beach.jpg")
                    .doesNotContain("secret", "a.txt");
        }
    }
}
