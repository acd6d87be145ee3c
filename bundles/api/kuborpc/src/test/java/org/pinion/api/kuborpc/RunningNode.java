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
package org.pinion.api.kuborpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import org.pinion.api.server.ApiServer;
import org.pinion.api.server.SectionReader;
import org.pinion.config.TestSection;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipfsconnector.embedded.EmbeddedIpfs;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.Routings;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.ipfsnode.NodeNetwork;
import org.pinion.spi.ipfsnode.NodePins;

/** An embedded IPFS node on RocksDB, with its RPC API and its gateway on real loopback sockets, in the test's process. */
final class RunningNode {
    static final String NOBODY_HAS = "QmYNmQKp6SuaVrpgWRsPTgCQCnpxUYGq76YEKBXuj2N4H6";
    /** The file {@code hello\n}. */
    static final String HELLO = "QmZULkCELmmk5XNfCgTnCyFgAVxBRBXyDHGGMVoLFLiXEN";

    static final ObjectMapper JSON = new ObjectMapper();
    static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String ANY_PORT = "/ip4/127.0.0.1/tcp/0";
    private static final String FOLDER_BODY = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"d\"\r\n"
            + "Content-Type: application/x-directory\r\n\r\n\r\n"
            + "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"d%2Fa.txt\"\r\n"
            + "Content-Type: application/octet-stream\r\n\r\nhello\n\r\n"
            + "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"d%2Fsub%2Fx.html\"\r\n"
            + "Content-Type: application/octet-stream\r\n\r\n<html>x\r\n--b--\r\n";

    final int rpcPort;
    final int gatewayPort;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final ExecutorsComponent executors = new ExecutorsComponent();
    private final EmbeddedIpfs ipfs;

    /** Starts a node without routing that gives up on a missing block after one second. */
    RunningNode(Path folder) throws IOException {
        opened.push(executors);
        OpenDatastore store = load(DatastoreFactory.class).open(folder.resolve("data"), Map.of());
        opened.push(store);
        TestServices services = new TestServices();
        services.put(Datastore.class, store);
        ipfs = new EmbeddedIpfs(
                services.context(),
                TestSection.of(
                        "ipfs_connector.embedded",
                        Map.of("listen.multiaddresses", new String[] {ANY_PORT}, "pin.timeout", "1s")),
                load(HostFactory.class),
                load(BlockExchanges.class),
                load(Routings.class),
                new TestFolder(folder),
                executors);
        opened.push(this::deactivateIpfs);
        services.put(IpfsConnector.class, ipfs);
        services.put(IpfsBlocks.class, ipfs);
        services.put(IpfsRepo.class, ipfs);
        services.put(NodeBlocks.class, ipfs);
        services.put(NodeNetwork.class, ipfs);
        services.put(NodePins.class, ipfs);
        Node node = new Node(services.context());
        opened.push(node::close);
        SectionReader reader = new SectionReader(new NoSecrets(), new TestFolder(folder));
        KuboRpcApi rpc = new KuboRpcApi(section("api.kuborpc", "listen.multiaddress"), reader, node, executors);
        opened.push(rpc::close);
        rpcPort = serve(rpc);
        GatewayApi gateway =
                new GatewayApi(section("api.gateway", "http.listen.multiaddress"), reader, node, executors);
        opened.push(gateway::close);
        gatewayPort = serve(gateway);
    }

    private static Map<String, Object> section(String name, String listenKey) {
        // not port 0, because the RPC API derives its own origin from the configured address
        return TestSection.of(name, Map.of(listenKey, new String[] {"/ip4/127.0.0.1/tcp/" + TestPeer.freePort()}));
    }

    private int serve(HttpApi api) throws IOException {
        ApiServer server = ApiServer.open(api, executors.clock());
        opened.push(server::close);
        return Integer.parseInt(server.addresses().get(0).value("tcp").orElseThrow());
    }

    private static <T> T load(Class<T> type) {
        return ServiceLoader.load(type).findFirst().orElseThrow();
    }

    /** As Declarative Services does it. */
    private void deactivateIpfs() throws ReflectiveOperationException {
        Method close = EmbeddedIpfs.class.getDeclaredMethod("close");
        close.setAccessible(true);
        close.invoke(ipfs);
    }

    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    /** Sends an RPC command; {@code headers} are names and values in turn. */
    HttpResponse<byte[]> post(String path, byte[] body, String... headers) throws IOException, InterruptedException {
        return send(rpc(path).POST(HttpRequest.BodyPublishers.ofByteArray(body)), headers);
    }

    HttpRequest.Builder rpc(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + rpcPort + "/api/v0/" + path));
    }

    /** The result of an RPC command that has to succeed. */
    String call(String path) throws IOException, InterruptedException {
        HttpResponse<byte[]> answer = post(path, new byte[0]);
        assertThat(answer.statusCode()).as("%s %s", path, text(answer)).isEqualTo(200);
        return text(answer);
    }

    /** Sends an RPC command with one file. */
    HttpResponse<byte[]> upload(String path, byte[] content) throws IOException, InterruptedException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes(
                "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.txt\"\r\n\r\n".getBytes(UTF_8));
        body.writeBytes(content);
        body.writeBytes("\r\n--b--\r\n".getBytes(UTF_8));
        return post(path, body.toByteArray(), "Content-Type", "multipart/form-data; boundary=b");
    }

    /** Asks the gateway; {@code headers} are names and values in turn. */
    HttpResponse<byte[]> get(String path, String... headers) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gatewayPort + path)), headers);
    }

    /** The gateway's whole response to a request target that is not a valid URI. */
    String getVerbatim(String target) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", gatewayPort)) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            socket.getOutputStream()
                    .write(("GET " + target + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static HttpResponse<byte[]> send(HttpRequest.Builder request, String... headers)
            throws IOException, InterruptedException {
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return CLIENT.send(request.timeout(LIMIT).build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    /** Adds and pins a directory with {@code a.txt} and {@code sub/x.html}. */
    String addFolder() throws IOException, InterruptedException {
        HttpResponse<byte[]> answer =
                post("add", FOLDER_BODY.getBytes(UTF_8), "Content-Type", "multipart/form-data; boundary=b");
        List<JsonNode> rows = lines(text(answer));
        assertThat(rows)
                .extracting(row -> row.path("Name").asText())
                .containsExactly("d/a.txt", "d/sub/x.html", "d/sub", "d");
        return rows.get(3).path("Hash").asText();
    }

    /** Stores a block without pinning it. */
    Cid put(long codec, byte[] data) {
        Cid cid = Cid.v1(codec, Multihash.sha256(data));
        try (NodeBlocks.Keep keep = ipfs.keep()) {
            ipfs.put(List.of(new Block(cid, data)), keep);
        }
        return cid;
    }

    /** Stores a file of one raw block. */
    Cid putFile(String content) {
        return put(Cid.RAW, content.getBytes(UTF_8));
    }

    Cid putNode(UnixFsNode message, PbLink... links) {
        return put(Cid.DAG_PB, DagPb.encode(new PbNode(List.of(links), message.encode())));
    }

    /** Stores a directory whose entries may have any names. */
    Cid putDirectory(PbLink... entries) {
        return putNode(UnixFsNode.directory(), entries);
    }

    static PbLink link(String name, Cid target) {
        return new PbLink(target, name, 0);
    }

    static String text(HttpResponse<byte[]> answer) {
        return new String(answer.body(), UTF_8);
    }

    static Optional<String> header(HttpResponse<byte[]> answer, String name) {
        return answer.headers().firstValue(name);
    }

    static List<JsonNode> lines(String text) throws IOException {
        return JSON.readerFor(JsonNode.class).<JsonNode>readValues(text).readAll();
    }

    /** The APIs ask only for their credentials, of which there are none. */
    private static final class NoSecrets implements Secrets {
        @Override
        public PeerId peerId() {
            throw new UnsupportedOperationException("there is no cluster peer");
        }

        @Override
        public PrivateKey privateKey() {
            throw new UnsupportedOperationException("there is no cluster peer");
        }

        @Override
        public Optional<byte[]> clusterSecret() {
            return Optional.empty();
        }

        @Override
        public Optional<String> value(String pid, String key) {
            return Optional.empty();
        }
    }
}
