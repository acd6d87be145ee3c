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
package org.pinion.itests.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.pinion.config.TestSection;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.fakes.Stubs;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.Routings;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.ipfsnode.NodeNetwork;
import org.pinion.spi.ipfsnode.NodePins;
import org.pinion.spi.names.IpnsRouting;
import org.pinion.spi.names.IpnsTransport;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinState;

/**
 * A JUnit extension that runs an embedded IPFS node on RocksDB in the test's process, with its APIs on loopback sockets. The
 * node has no routing and gives up on a missing block after one second. Register it in a static field; the tests of the
 * class share it.
 *
 * <p>The components are loaded by name, because their modules depend on the test kit. The module of the test needs them as
 * test dependencies.
 */
public final class RunningNode implements BeforeAllCallback, AfterAllCallback {
    /** A CID whose block no node has. */
    public static final String NOBODY_HAS = "QmYNmQKp6SuaVrpgWRsPTgCQCnpxUYGq76YEKBXuj2N4H6";
    /** The file {@code hello\n}. */
    public static final String HELLO = "QmZULkCELmmk5XNfCgTnCyFgAVxBRBXyDHGGMVoLFLiXEN";

    public static final ObjectMapper JSON = new ObjectMapper();
    public static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String ANY_PORT = "/ip4/127.0.0.1/tcp/0";
    private static final String FOLDER_BODY = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"d\"\r\n"
            + "Content-Type: application/x-directory\r\n\r\n\r\n"
            + "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"d%2Fa.txt\"\r\n"
            + "Content-Type: application/octet-stream\r\n\r\nhello\n\r\n"
            + "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"d%2Fsub%2Fx.html\"\r\n"
            + "Content-Type: application/octet-stream\r\n\r\n<html>x\r\n--b--\r\n";

    private final boolean withGateway;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** What the constructors of the components can take. */
    private final List<Object> references = new ArrayList<>();

    /** By default nothing listens there, so that no test asks the DNS servers of the machine. */
    private String dnsServer = "/ip4/127.0.0.1/udp/" + TestPeer.freePort();

    private final TestServices services = new TestServices();
    private volatile Privacy privacy = Privacy.PUBLIC;
    private int rpcPort;
    private int gatewayPort;

    private String fetchTimeout = "1s";

    private RunningNode(boolean withGateway) {
        this.withGateway = withGateway;
    }

    /** A node with Kubo's RPC API. */
    public static RunningNode withRpcApi() {
        return new RunningNode(false);
    }

    /** A node with the gateway, and with Kubo's RPC API for adding content. */
    public static RunningNode withGateway() {
        return new RunningNode(true);
    }

    /** Lets the node search a missing block for longer than a second; call it before the start. */
    public RunningNode withFetchTimeout(Duration timeout) {
        fetchTimeout = timeout.toSeconds() + "s";
        return this;
    }

    /** Makes the node look up DNSLinks at this server; call it before the start. */
    public RunningNode withDns(DnsServer server) {
        dnsServer = server.address();
        return this;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, ReflectiveOperationException {
        start();
    }

    /** Starts a node that is not registered as an extension; the test must {@link #stop} it. */
    public void start() throws IOException, ReflectiveOperationException {
        Path folder = Files.createTempDirectory("pinion-node");
        opened.push(() -> Folders.delete(folder));
        Executors executors = load(Executors.class);
        opened.push((AutoCloseable) executors);
        OpenDatastore store = load(DatastoreFactory.class).open(folder.resolve("data"), Map.of());
        opened.push(store);
        services.put(Datastore.class, store);
        services.put(LocalPrivacy.class, Stubs.stub(LocalPrivacy.class, Map.of("ofContent", none -> privacy)));
        TrackerFakes.State state = new TrackerFakes.State();
        services.put(PinState.class, state);
        services.put(PinChanges.class, state);
        services.put(PinGroups.class, state);
        references.addAll(List.of(services.context(), executors, new TestFolder(folder), new NoSecrets()));
        references.addAll(List.of(load(HostFactory.class), load(BlockExchanges.class), load(Routings.class)));

        Object ipfs = activate(
                "org.pinion.ipfsconnector.embedded.EmbeddedIpfs",
                TestSection.of(
                        "ipfs_connector.embedded",
                        Map.of("listen.multiaddresses", new String[] {ANY_PORT}, "pin.timeout", fetchTimeout)));
        references.add(ipfs);
        Stream.of(
                        IpfsConnector.class,
                        IpfsBlocks.class,
                        IpfsRepo.class,
                        NodeBlocks.class,
                        NodeNetwork.class,
                        NodePins.class,
                        IpnsTransport.class)
                .forEach(type -> publish(services, type));
        references.add(activate(
                "org.pinion.names.resolver.ResolverComponent",
                TestSection.of(
                        "names.resolver", Map.of("dns.servers", new String[] {dnsServer}, "dns.timeout", "100ms"))));
        publish(services, NameResolver.class);
        publish(services, IpnsRouting.class);
        references.add(construct("org.pinion.api.server.SectionReader", Map.of()));
        rpcPort = serve(
                "org.pinion.api.kuborpc.KuboRpcApi",
                "api.kuborpc",
                "listen.multiaddress",
                Map.of("cluster.pins", false));
        if (withGateway) {
            gatewayPort = openGateway(Map.of());
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        stop();
    }

    /** Stops the node and deletes its files. */
    public void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private int serve(String component, String section, String listenKey, Map<String, Object> properties)
            throws ReflectiveOperationException {
        // Not port 0, because the RPC API derives its own origin from the configured address.
        int port = TestPeer.freePort();
        Map<String, Object> given = new HashMap<>(properties);
        given.put(listenKey, new String[] {"/ip4/127.0.0.1/tcp/" + port});
        Object api = activate(component, TestSection.of(section, given));
        closeLater(Class.forName("org.pinion.api.server.ApiServer")
                .getMethod("open", HttpApi.class, InstantSource.class, MemoryBudget.class)
                .invoke(null, api, reference(Executors.class).clock(), memory()));
        return port;
    }

    private Object activate(String component, Map<String, Object> section) throws ReflectiveOperationException {
        Object instance = construct(component, section);
        closeLater(instance);
        return instance;
    }

    /** Injects the constructor's arguments by type, as Declarative Services does. */
    private Object construct(String component, Map<String, Object> section) throws ReflectiveOperationException {
        Constructor<?> constructor = Class.forName(component).getConstructors()[0];
        return constructor.newInstance(Stream.of(constructor.getParameterTypes())
                .map(type -> type == Map.class ? section : reference(type))
                .toArray());
    }

    private void closeLater(Object instance) throws NoSuchMethodException {
        Method close = instance.getClass().getDeclaredMethod("close");
        close.setAccessible(true);
        opened.push(() -> close.invoke(instance));
    }

    private <T> T reference(Class<T> type) {
        return references.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the running node has no " + type.getName()));
    }

    private <T> void publish(TestServices services, Class<T> type) {
        services.put(type, reference(type));
    }

    private static <T> T load(Class<T> type) {
        return ServiceLoader.load(type).findFirst().orElseThrow();
    }

    /** The services that the node and its APIs see, to which a test can add. */
    public TestServices services() {
        return services;
    }

    /** Changes what the APIs learn about the cluster's privacy. It is public at first. */
    public void setPrivacy(Privacy privacy) {
        this.privacy = privacy;
    }

    /** Starts a further gateway with some properties of its section, and returns its port. Unless they name a scope, it also serves what {@link #put} stores. */
    public int openGateway(Map<String, Object> properties) throws ReflectiveOperationException {
        Map<String, Object> section = new HashMap<>(properties);
        section.putIfAbsent("scope", "all");
        return serve("org.pinion.api.gateway.GatewayApi", "api.gateway", "http.listen.multiaddress", section);
    }

    /** The budget of the node and its APIs, of which a test can take a part. */
    public MemoryBudget memory() {
        return reference(Executors.class).memory();
    }

    public int rpcPort() {
        return rpcPort;
    }

    public int gatewayPort() {
        return gatewayPort;
    }

    /** Sends an RPC command; {@code headers} are names and values in turn. */
    public HttpResponse<byte[]> post(String path, byte[] body, String... headers)
            throws IOException, InterruptedException {
        return send(rpc(path).POST(HttpRequest.BodyPublishers.ofByteArray(body)), headers);
    }

    public HttpRequest.Builder rpc(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + rpcPort + "/api/v0/" + path));
    }

    /** The result of an RPC command that has to succeed. */
    public String call(String path) throws IOException, InterruptedException {
        HttpResponse<byte[]> answer = post(path, new byte[0]);
        assertThat(answer.statusCode()).as("%s %s", path, text(answer)).isEqualTo(200);
        return text(answer);
    }

    /** Sends an RPC command with one file. */
    public HttpResponse<byte[]> upload(String path, byte[] content) throws IOException, InterruptedException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes(
                "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.txt\"\r\n\r\n".getBytes(UTF_8));
        body.writeBytes(content);
        body.writeBytes("\r\n--b--\r\n".getBytes(UTF_8));
        return post(path, body.toByteArray(), "Content-Type", "multipart/form-data; boundary=b");
    }

    /** Asks the gateway; {@code headers} are names and values in turn. */
    public HttpResponse<byte[]> get(String path, String... headers) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gatewayPort + path)), headers);
    }

    /** The gateway's whole response to a request target that is not a valid URI. */
    public String getVerbatim(String target) throws IOException {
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
    public String addFolder() throws IOException, InterruptedException {
        HttpResponse<byte[]> answer =
                post("add", FOLDER_BODY.getBytes(UTF_8), "Content-Type", "multipart/form-data; boundary=b");
        List<JsonNode> rows = lines(text(answer));
        assertThat(rows)
                .extracting(row -> row.path("Name").asText())
                .containsExactly("d/a.txt", "d/sub/x.html", "d/sub", "d");
        return rows.get(3).path("Hash").asText();
    }

    /** Stores a block without pinning it. */
    public Cid put(long codec, byte[] data) {
        Cid cid = Cid.v1(codec, Multihash.sha256(data));
        NodeBlocks blocks = reference(NodeBlocks.class);
        try (NodeBlocks.Keep keep = blocks.keep()) {
            blocks.put(List.of(new Block(cid, data)), keep);
        }
        return cid;
    }

    /** Removes a block that no pin holds. */
    public void remove(Cid cid) {
        reference(NodeBlocks.class).remove(cid);
    }

    /** Stores a file of one raw block. */
    public Cid putFile(String content) {
        return put(Cid.RAW, content.getBytes(UTF_8));
    }

    public Cid putNode(UnixFsNode message, PbLink... links) {
        return put(Cid.DAG_PB, DagPb.encode(new PbNode(List.of(links), message.encode())));
    }

    /** Stores a directory whose entries may have any names. */
    public Cid putDirectory(PbLink... entries) {
        return putNode(UnixFsNode.directory(), entries);
    }

    public static PbLink link(String name, Cid target) {
        return new PbLink(target, name, 0);
    }

    public static String text(HttpResponse<byte[]> answer) {
        return new String(answer.body(), UTF_8);
    }

    public static Optional<String> header(HttpResponse<byte[]> answer, String name) {
        return answer.headers().firstValue(name);
    }

    public static List<JsonNode> lines(String text) throws IOException {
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
