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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.api.content.ReadingCluster.fake;
import static org.pinion.api.content.ReadingCluster.link;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.client.catalogue.Catalogue;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Source;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.access.internal.PinView;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.toolkit.internal.PinNames;

class ReferencesTest {
    @TempDir
    Path folder;

    private ReadingCluster cluster;
    private Cid page;
    private Cid live;
    private Cid other;

    @BeforeEach
    void start() throws IOException {
        cluster = new ReadingCluster(folder);
        ReadingCluster.Peer holder = cluster.peers.get(1);
        page = holder.text("live");
        live = holder.directory(link("index.html", page));
        other = holder.text("other");
        cluster.pin("notes", page);
        cluster.pin("twice", live);
        cluster.pin("twice", other);
        version(live, "pinion.owners", "name:blog/3");
        version(holder.text("second"), "pinion.owners", "name:blog/2");
        version(holder.text("from an earlier release"), "pinion.claimed", "true");
        ClusterNames sites = name -> name.equals("blog")
                ? Optional.of(new ClusterNames.Target("key", "/ipfs/" + live, Duration.ZERO))
                : Optional.empty();
        cluster.services().put(ClusterNames.class, sites);
    }

    private void version(Cid cid, String key, String mark) {
        cluster.pins.add(Pin.of(
                cid,
                PinOptions.builder().name("blog").metadata(Map.of(key, mark)).build()));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String get(String target) throws Exception {
        return new String(cluster.get(target).body(), UTF_8);
    }

    @Test
    void aSiteIsItsLiveVersionUnlessAnotherPinHasItsName() {
        assertThat(cluster.ctl("cat", "blog/index.html").succeeded().out()).isEqualTo("live");
        cluster.pin("blog", other);
        assertThat(cluster.ctl("cat", "blog/index.html").failure())
                .contains(live + " (the site's live version), " + other);
    }

    @Test
    void aNameStandsForItsLiveVersionAlthoughARestoredVersionIsAPlainPinOfThatName() {
        cluster.pin("nightly", other);
        Pin version = Pin.of(page, PinOptions.builder().name("nightly").build());
        List<PinNames.KeptVersion> kept =
                new ArrayList<>(List.of(new PinNames.KeptVersion("", version, List.of("v2"), true)));
        cluster.services()
                .put(
                        PinNames.class,
                        fake(PinNames.class, (method, arguments) -> arguments[0].equals("nightly") ? kept : List.of()));

        assertThat(cluster.ctl("cat", "nightly").succeeded().out()).isEqualTo("live");

        kept.set(0, new PinNames.KeptVersion("bob", version, List.of("v2"), true));
        assertThat(cluster.ctl("cat", "nightly").failure())
                .as("another user's name must not take over")
                .contains("several pins");
    }

    @Test
    void onlyAWholePinLendsItsNameToANewPin() throws Exception {
        assertThat(get("/resolve/content?path=notes")).contains("notes");
        assertThat(get("/resolve/content?path=notes/a")).contains(page + "/a").doesNotContain("notes");
        assertThat(get("/resolve/content?path=blog")).contains(live.toString()).doesNotContain("blog");
    }

    @Test
    void aUserResolvesOnlyTheNamesThatTheyMaySee() {
        PinIndexes own = fake(
                PinIndexes.class,
                (method, arguments) -> Cursor.of(cluster.pins)
                        .filter(pin ->
                                pin.cid().equals(other) && pin.options().name().equals(arguments[0])));
        PinView view = fake(PinView.class, (method, arguments) -> own);
        cluster.services().put(PinRequests.class, fake(PinRequests.class, (method, arguments) -> view));
        ContentResolver resolver =
                cluster.services().part(ContentResolver.class).get();
        Caller user = Caller.user("user", Role.OWN, "token");

        assertThat(resolver.cid("twice", user)).isEqualTo(other);
        for (String hidden : List.of("notes", "blog")) {
            assertThatThrownBy(() -> resolver.cid(hidden, user)).hasMessageContaining("neither a CID nor the name");
        }
        Caller publisher = new Caller(Caller.Kind.USER, "ci", Role.ADD, "token", Map.of(Caller.PUBLISH_NAME, "blog"));
        assertThat(resolver.cid("blog", publisher)).isEqualTo(live);
    }

    @Test
    void aDeclaredParameterReachesItsHandlerAsACidOrAnId() throws Exception {
        cluster.serve(Endpoint.get("Echo", "/echo/{cid}", "Returns its parameters")
                .parameters(
                        Parameter.path("cid", ApiSchema.CID, "Content"),
                        Parameter.query("more", ApiSchema.CID, "More content"),
                        Parameter.query("peer", ApiSchema.arrayOf(ApiSchema.PEER), "Peers"))
                .response(Payload.json(ApiSchema.OBJECT))
                .command(EndpointCommand.of("echo", "cid").shownAs("{text}"))
                .json(call -> Map.of("text", call.text("cid") + " " + call.text("more") + call.texts("peer"))));
        for (String form : List.of(
                "notes",
                "blog/index.html",
                "ipfs://" + page,
                "<" + page + ">",
                "https://" + live + ".ipfs.gateway.example/index.html",
                "gateway.example/ipfs/" + page)) {
            assertThat(get("/echo/blog?more=" + URLEncoder.encode(form, UTF_8))).contains(live + " " + page);
            assertThat(cluster.ctl("echo", "--peer", "peer2", form).succeeded().out())
                    .contains(page + " [" + cluster.peers.get(2).id + "]");
        }
        assertThat(get("/echo/nothing")).contains("400", "neither a CID nor the name");
        assertThat(get("/echo/blog?more=blog/missing")).contains("400", "no link named");
    }

    @Test
    void theRoutesOfIpfsClusterKeepTheirErrors() throws Exception {
        assertThat(get("/pins/notes")).contains("400", "error decoding Cid");
        assertThat(get("/allocations/notes")).contains("400", "error decoding Cid");
    }

    /** The commands of names pass their arguments on to routes that this peer lacks. */
    @Test
    void everyCommandRefusesAnAmbiguousArgument() {
        for (Command<?> command : Catalogue.all()) {
            for (Command.Argument argument : command.arguments()) {
                boolean isPeer =
                        argument.source() == Source.PEER || argument.name().contains("peer");
                boolean isContent =
                        argument.source() == Source.CID || argument.name().matches("(?i).*(cid|target).*");
                if ((isPeer || isContent) && !List.of("publish", "name").contains(command.group())) {
                    List<String> words = new ArrayList<>(List.of(command.path().split(" ", -1)));
                    String ambiguous = isPeer ? "twins" : "twice";
                    command.arguments().forEach(each -> words.add(each.equals(argument) ? ambiguous : "notes"));
                    assertThat(cluster.ctl(words.toArray()).failure())
                            .as("%s", words)
                            .contains(isPeer ? "2 members are named" : live + ", " + other);
                }
            }
        }
    }

    @Test
    void anAmbiguousPeerInAllocationsIsRefused() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "text");
        assertThat(cluster.ctl("add", "--allocations", "nobody,twins", file).failure())
                .contains("ignores the unknown peer \"nobody\"", "2 members are named");
        assertThat(cluster.ctl("pin", "add", "--allocations", "peer1,twins", page)
                        .failure())
                .contains("2 members are named");
    }

    @Test
    void resolvedPathsDoNotUseUpTheLimitOfLookups() {
        ContentResolver resolver =
                cluster.services().part(ContentResolver.class).get();
        for (int i = 0; i < 200; i++) {
            assertThat(resolver.cid(live + "/index.html", Caller.operator("", "")))
                    .isEqualTo(page);
        }
    }
}
