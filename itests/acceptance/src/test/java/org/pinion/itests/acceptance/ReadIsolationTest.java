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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.common.upload.UploadRecord;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/**
 * Ada stores a folder at one of two private peers, and others who know all its CIDs try every door of both. Ada is the control,
 * who gets through each of them.
 */
@Timeout(300)
class ReadIsolationTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TEXT = "the result that only Ada knows";
    private static final String FILE = "unpublished.txt";
    private static final String NOT_FOUND = "was not found in your own or the published content";
    private static final Cid ABSENT = Cid.v1(Cid.DAG_PB, Multihash.sha256(new byte[] {1}));
    private static final Map<String, String> TOKENS = new HashMap<>();

    @TempDir
    static Path folder;

    private static ContentCluster cluster;
    private static Cid root;
    private static Cid file;

    /** A read, in whose target ROOT and FILE stand for the CIDs of the folder and of its file. */
    private record Door(String api, String method, String target, String shows) {
        Rest.Answer open(TestPeer peer, String user, Cid asRoot, Cid asFile) throws IOException {
            String path = target.replace("ROOT", asRoot.toString()).replace("FILE", asFile.toString());
            return send(user, peer.port(api), method, path, "", new byte[0]);
        }
    }

    private static List<Door> doors() {
        List<Door> doors = new ArrayList<>(List.of(
                new Door("restapi", "GET", "/content/cat?path=FILE", TEXT),
                new Door("restapi", "GET", "/content/cat?path=ROOT/" + FILE, TEXT),
                new Door("restapi", "GET", "/content/car?path=ROOT", TEXT),
                new Door("restapi", "GET", "/content/tar?path=ROOT", TEXT),
                new Door("restapi", "GET", "/content/tree?path=ROOT", FILE),
                new Door("restapi", "GET", "/content/ls?path=ROOT", FILE),
                new Door("restapi", "GET", "/content/stat?path=FILE", "" + TEXT.length()),
                new Door("restapi", "GET", "/resolve/content?follow=true&path=ROOT/" + FILE, file.toString()),
                new Door("gateway", "GET", "/ipfs/FILE", TEXT),
                new Door("gateway", "GET", "/ipfs/ROOT/" + FILE, TEXT),
                new Door("gateway", "GET", "/ipfs/ROOT?format=raw", FILE),
                new Door("gateway", "GET", "/ipfs/ROOT?format=car", TEXT),
                new Door("kuborpc", "POST", "/api/v0/files/read?arg=/ipfs/FILE", TEXT),
                new Door("kuborpc", "POST", "/api/v0/files/ls?arg=/ipfs/ROOT", FILE)));
        for (String api : List.of("kuborpc", "ipfsproxy")) {
            Map.of(
                            "cat?arg=FILE",
                            TEXT,
                            "cat/FILE",
                            TEXT,
                            "get?arg=ROOT",
                            TEXT,
                            "ls?arg=ROOT",
                            FILE,
                            "refs?arg=ROOT",
                            file.toString(),
                            "resolve?arg=/ipfs/ROOT/" + FILE,
                            file.toString(),
                            "block/get?arg=FILE",
                            TEXT,
                            "block/stat?arg=FILE",
                            "Size",
                            "dag/get?arg=ROOT",
                            FILE,
                            "dag/export?arg=ROOT",
                            TEXT)
                    .forEach((command, shows) -> doors.add(new Door(api, "POST", "/api/v0/" + command, shows)));
        }
        return doors;
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = new ContentCluster(2, true, folder, json -> {
            TestPeer.serveAllApis(json);
            json.withObject("/cluster").put("private", true);
        });
        Path deploy = Files.createDirectories(cluster.peer(0).folder().resolve("deploy"));
        RouteDeclarations.deploy(folder.resolve("probe"), deploy.resolve("probe.jar"));
        TestPeer first = cluster.start().peer(0);
        TOKENS.put("operator", first.operatorToken());
        cluster.await("records can be written", () -> first.post("/users/ada").status() == 200 ? "" : "not yet");
        first.ctl("config", "set", "access.selfservice.names", "5").expectSuccess();
        for (String user :
                List.of("ada&role=own", "bob&role=own", "monitor&role=read&all-pins=true", "lead&role=manage")) {
            String name = user.substring(0, user.indexOf('&'));
            first.post("/users/" + name);
            TOKENS.put(
                    name,
                    JSON.readTree(first.post("/tokens?name=test&user=" + user).body())
                            .required("token")
                            .asText());
            cluster.peers()
                    .forEach(peer -> new TokenClient(TOKENS.get(name)).awaitAnswer(peer, name, ContentCluster.LIMIT));
        }

        Path results = Files.createDirectory(folder.resolve("results"));
        Files.writeString(results.resolve(FILE), TEXT);
        root = add("ada", first, results);
        file = Cid.v1(Cid.RAW, Multihash.sha256(TEXT.getBytes(StandardCharsets.UTF_8)));
        // The peer that took the upload knows its blocks from that, and has to find them by its index like the others.
        first.stop();
        first.startWithoutWaiting();
        cluster.awaitHealthy();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Program.Result ctl(String user, TestPeer peer, String... arguments) {
        try {
            return peer.with("CLUSTER_TOKEN", TOKENS.get(user)).ctl(arguments);
        } finally {
            peer.with("CLUSTER_TOKEN", "");
        }
    }

    /** Stores one copy, at the first peer. */
    private static Cid add(String user, TestPeer through, Path content) {
        return Cid.parse(ctl(
                        user,
                        through,
                        "add",
                        "-Q",
                        "-r",
                        "--wait",
                        "--cid-version",
                        "1",
                        "--rmin",
                        "1",
                        "--rmax",
                        "1",
                        "--allocations",
                        cluster.peer(0).id(),
                        content.toString())
                .expectSuccess()
                .strip());
    }

    /** Speaks HTTP/1.0, because the JDK's client cannot read trailers and may lose the body before them. */
    private static Rest.Answer send(String user, int port, String method, String path, String type, byte[] body)
            throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) ContentCluster.LIMIT.toMillis());
            String head =
                    "%s %s HTTP/1.0\r\nHost: 127.0.0.1\r\nAuthorization: Bearer %s\r\n%sContent-Length: %d\r\n\r\n"
                            .formatted(
                                    method,
                                    path,
                                    TOKENS.get(user),
                                    type.isEmpty() ? "" : "Content-Type: " + type + "\r\n",
                                    body.length);
            socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            socket.getOutputStream().write(body);
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            return new Rest.Answer(
                    Integer.parseInt(response.substring(9, 12)), response.substring(response.indexOf("\r\n\r\n") + 4));
        }
    }

    private static Rest.Answer post(String user, String api, String path) throws IOException {
        return send(user, cluster.peer(1).port(api), "POST", path, "", new byte[0]);
    }

    private static Rest.Answer upload(String user, String api, String path, byte[] content) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        AddRequest.file(body, "file", content);
        AddRequest.end(body);
        return send(
                user,
                cluster.peer(1).port(api),
                "POST",
                path,
                "multipart/form-data; boundary=" + AddRequest.BOUNDARY,
                body.toByteArray());
    }

    @Test
    void everyDoorServesTheOwnerAndAManager() throws IOException {
        for (TestPeer peer : cluster.peers()) {
            for (Door door : doors()) {
                for (String user : List.of("ada", "lead")) {
                    Rest.Answer answer = door.open(peer, user, root, file);
                    assertThat(answer.status())
                            .as("%s for %s at %s: %s", door, user, peer.name(), answer)
                            .isEqualTo(200);
                    assertThat(answer.body()).as("%s for %s", door, user).contains(door.shows);
                }
            }
        }
    }

    @Test
    void everyDoorTellsOthersWhatItSaysOfAbsentContent() throws IOException {
        for (TestPeer peer : cluster.peers()) {
            for (Door door : doors()) {
                for (String user : List.of("bob", "monitor")) {
                    Rest.Answer absent = door.open(peer, user, ABSENT, ABSENT);
                    Rest.Answer refusal = door.open(peer, user, root, file);
                    String same = refusal.body()
                            .replace(root.toString(), ABSENT.toString())
                            .replace(file.toString(), ABSENT.toString());
                    assertThat(new Rest.Answer(refusal.status(), same))
                            .as("%s for %s", door, user)
                            .isEqualTo(absent);
                    assertThat(refusal.body()).as("%s for %s", door, user).contains(NOT_FOUND);
                }
            }
        }
    }

    /** This covers the routes that {@link #doors} does not know yet. */
    @Test
    void noRouteOfAnyApiShowsAnotherUserWhatIsInTheFolder() throws Exception {
        TestPeer peer = cluster.peer(0);
        byte[] request = RouteDeclarations.request(
                        post("lead", "kuborpc", "/api/v0/commands").body())
                .getBytes(StandardCharsets.UTF_8);
        Callable<Rest.Answer> probe =
                () -> send("operator", peer.apiPort(), "POST", "/probe", "application/json", request);
        cluster.await("the probe runs", () -> probe.call().status() == 200 ? "" : "not yet");
        List<RouteDeclarations.Declared> routes = RouteDeclarations.parse(
                        probe.call().body())
                .stream()
                .filter(route -> List.of("none", "read", "add", "own").contains(route.role())
                        && !route.path().endsWith("/events"))
                .toList();

        assertThat(routes).hasSizeGreaterThan(100);
        for (RouteDeclarations.Declared route : routes) {
            for (String content : List.of(root.toString(), root + "/" + FILE)) {
                String path = route.path()
                        .replace("/{path...}", route.api().equals("gateway") ? "/ipfs/{}" : "/{}")
                        .replaceAll("\\{[^}]*}", content);
                for (String query : List.of("", "?path=", "?cid=", "?name=copy&cid=", "?arg=", "?arg=/ipfs/")) {
                    Rest.Answer answer = send(
                            "bob",
                            route.port(),
                            route.method(),
                            path + (query.isEmpty() ? "" : query + content),
                            "",
                            new byte[0]);
                    assertThat(answer.body()).as("%s with %s", route, query).doesNotContain(TEXT, file.toString());
                }
            }
        }
        assertThat(ctl("bob", peer, "cat", root + "/" + FILE).err())
                .as("no route has made it Bob's")
                .contains(NOT_FOUND);
    }

    @Test
    void theProxyChecksTheArgumentsInABodyToo() throws IOException {
        byte[] argument = file.toString().getBytes(StandardCharsets.UTF_8);
        assertThat(upload("ada", "ipfsproxy", "/api/v0/cat", argument).body()).isEqualTo(TEXT);
        assertThat(upload("bob", "ipfsproxy", "/api/v0/cat?arg=bafkqaaa", argument)
                        .body())
                .contains(NOT_FOUND);
    }

    @Test
    void nobodyElseTurnsACidIntoAPinASiteOrALink() throws IOException {
        for (Cid cid : List.of(root, file)) {
            byte[] pin = ("{\"cid\":\"" + cid + "\"}").getBytes(StandardCharsets.UTF_8);
            assertThat(List.of(
                            post("bob", "restapi", "/pins/" + cid),
                            post("bob", "restapi", "/pins/ipfs/" + cid),
                            post("bob", "restapi", "/names/copy/versions?cid=" + cid),
                            post("bob", "restapi", "/versions?name=copy&cid=" + cid),
                            post("bob", "kuborpc", "/api/v0/pin/add?arg=" + cid),
                            post("bob", "ipfsproxy", "/api/v0/pin/add?arg=" + cid),
                            send("bob", cluster.peer(1).port("pinsvcapi"), "POST", "/pins", "application/json", pin)))
                    .allSatisfy(answer -> assertThat(answer.body()).contains(NOT_FOUND));
            assertThat(post("bob", "restapi", "/shares?path=" + cid).status()).isEqualTo(404);
        }
        assertThat(post("ada", "restapi", "/pins/ipfs/" + root + "/" + FILE).body())
                .contains(file.toString());
        assertThat(ctl("ada", cluster.peer(1), "pin", "rm", file.toString()).exitCode())
                .isZero();
    }

    private static Block node(Cid child, String name) {
        byte[] data = DagPb.encode(new PbNode(List.of(new PbLink(child, name, TEXT.length())), new byte[] {8, 1}));
        return new Block(Cid.v1(Cid.DAG_PB, Multihash.sha256(data)), data);
    }

    private static byte[] car(Block... blocks) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (CarWriter car = new CarWriter(out, List.of(blocks[0].cid()))) {
            for (Block block : blocks) {
                car.write(block);
            }
        }
        return out.toByteArray();
    }

    @Test
    void anArchiveLinksOnlyToWhatItsUserMayRead() throws IOException {
        Block linking = node(file, "copy");
        Block disguised = new Block(Cid.v1(Cid.RAW, linking.cid().multihash()), linking.data());
        List<byte[]> archives = List.of(
                car(linking),
                car(node(Cid.v1(Cid.DAG_PB, Multihash.identity(linking.data())), "inlined")),
                car(node(linking.cid(), "disguised"), disguised));

        for (byte[] archive : archives) {
            for (String path : List.of(
                    "/add?format=car&stream-channels=false",
                    "/add?format=car&mode=direct&stream-channels=false",
                    "/names/copy/content?car=true")) {
                assertThat(upload("bob", "restapi", path, archive).body())
                        .as(path)
                        .contains("which is not in your content");
            }
        }
        assertThat(ctl("bob", cluster.peer(1), "cat", linking.cid() + "/copy").err())
                .contains(NOT_FOUND);

        assertThat(upload("ada", "restapi", "/add?format=car&stream-channels=false", car(linking))
                        .status())
                .isEqualTo(200);
        assertThat(ctl("ada", cluster.peer(1), "cat", linking.cid() + "/copy").expectSuccess())
                .isEqualTo(TEXT);
    }

    private static List<Boolean> lookUp(String user, Cid... blocks) throws IOException {
        byte[] request = JSON.writeValueAsBytes(Map.of(
                "upload",
                "",
                "peers",
                List.of(),
                "blocks",
                Stream.of(blocks).map(Cid::toString).toList()));
        String found = send(user, cluster.peer(1).apiPort(), "POST", "/add/lookup", "application/json", request)
                .body();
        return JSON.readTree(found).findValues("present").stream()
                .map(JsonNode::asBoolean)
                .toList();
    }

    @Test
    void anIncrementalUploadLeavesOutOnlyWhatItsUserMayRead() throws IOException {
        assertThat(lookUp("ada", ABSENT, root, file)).containsExactly(false, true, true);
        assertThat(lookUp("bob", ABSENT, root, file)).containsExactly(false, false, false);

        byte[] reference = UploadRecord.reference(file, TEXT.length()).header();
        String path = "/add?format=incremental&stream-channels=false&wrap-with-directory=true";
        assertThat(upload("bob", "restapi", path, reference).body()).contains("it is not in your content");
        assertThat(upload("ada", "restapi", path, reference).body())
                .contains(file.toString())
                .doesNotContain("not in your content");
    }

    @Test
    void whoeverUploadsTheBytesReadsThem() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        byte[] bytes = AddRequest.content("large", 6 << 20);
        Files.write(data.resolve("large"), bytes);
        Cid adas = add("ada", cluster.peer(0), data);
        assertThat(ctl("bob", cluster.peer(1), "ls", adas.toString()).out()).contains(NOT_FOUND);

        assertThat(add("bob", cluster.peer(1), data)).isEqualTo(adas);
        Path copy = folder.resolve("copy");
        ctl("bob", cluster.peer(0), "get", adas + "/large", "-o", copy.toString())
                .expectSuccess();
        assertThat(copy).hasBinaryContent(bytes);
    }

    @Test
    void everyUserReadsAPublishedSiteByItsCidUntilItIsRemoved() throws IOException {
        Path site = Files.createDirectory(folder.resolve("site"));
        Files.writeString(site.resolve("index.html"), "published");
        ctl("ada", cluster.peer(1), "publish", "--name", "blog", site.toString())
                .expectSuccess();
        String cid = JSON.readTree(send("ada", cluster.peer(1).apiPort(), "GET", "/names/blog", "", new byte[0])
                        .body())
                .required("cid")
                .asText();
        assertThat(ctl("bob", cluster.peer(0), "cat", cid + "/index.html").expectSuccess())
                .isEqualTo("published");

        ctl("ada", cluster.peer(1), "names", "rm", "blog").expectSuccess();
        cluster.await(
                "the site is closed",
                () -> ctl("bob", cluster.peer(0), "cat", cid + "/index.html")
                                .err()
                                .contains(NOT_FOUND)
                        ? ""
                        : "it is served");
    }
}
