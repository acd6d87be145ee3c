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

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.pinion.api.restapi.PeerEndpoints;
import org.pinion.api.restapi.RestApi;
import org.pinion.api.server.ApiServer;
import org.pinion.api.server.SectionReader;
import org.pinion.cli.ctl.Ctl;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.unixfs.FileImporter;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

/**
 * Three peers with the real content bundle over blockstores in memory. The first one has the real REST API on a socket, and
 * is called by the real ipfs-cluster-ctl. Its IPFS node finds nothing in the network.
 */
final class ReadingCluster implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final List<Peer> peers = new ArrayList<>();
    final List<Pin> pins = new CopyOnWriteArrayList<>();

    private final Executors executors = Executors.onClassPath();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final PeerEndpoints endpoints;
    private final ApiServer server;

    /** One peer, whose blocks a test may change. */
    final class Peer {
        final PeerId id;
        final Map<Cid, byte[]> blocks = new ConcurrentHashMap<>();
        final AtomicInteger reads = new AtomicInteger();
        volatile boolean paused;
        volatile boolean isPrivate;
        private final TestServices services = new TestServices();
        private final Part<QueryHandler> handler = services.part(QueryHandler.class);
        private final ContentApi api;

        Peer(int number) {
            id = PeerId.parse(
                    Cid.v0(Multihash.sha256(new byte[] {(byte) number})).toString());
            services.put(NodeBlocks.class, fake(NodeBlocks.class, (method, arguments) -> {
                byte[] data = blocks.get((Cid) arguments[0]);
                reads.addAndGet(method.equals("get") && data != null ? 1 : 0);
                return method.equals("get") ? data : Boolean.valueOf(data != null);
            }));
            services.put(IpfsBlocks.class, fake(IpfsBlocks.class, (method, arguments) -> new CompletableFuture<>()));
            services.put(
                    PinIndexes.class,
                    fake(
                            PinIndexes.class,
                            (method, arguments) -> Cursor.of(pins)
                                    .filter(pin -> pin.options().name().equals(arguments[0]))));
            services.put(PeerNames.class, fake(PeerNames.class, (method, arguments) -> switch (method) {
                case "members" -> peers.stream().map(peer -> peer.id).toList();
                case "isAlive" -> true;
                case "resolve" -> member((String) arguments[0]);
                default -> "peer" + peers.indexOf(peer((PeerId) arguments[0]));
            }));
            MembershipSnapshot membership = fake(
                    MembershipSnapshot.class,
                    (method, arguments) -> new MemberState(
                            (PeerId) arguments[0],
                            "caller",
                            MemberState.Role.MEMBER,
                            true,
                            true,
                            isPrivate ? "is not private" : ""));
            services.put(Members.class, fake(Members.class, (method, arguments) -> membership));
            services.put(PeerQueries.class, new Queries());
            api = new ContentApi(services.context(), secrets(id), executors);
        }

        /** Stores a file in blocks of 1,000 bytes. */
        DagRoot addFile(byte[] content) throws IOException {
            ImportOptions options =
                    ImportOptions.DEFAULT.withChunker("size-1000").withRawLeaves(true);
            return FileImporter.addFile(new ByteArrayInputStream(content), options, this::store);
        }

        void store(Block block, long cumulativeBytes) {
            blocks.put(block.cid(), block.data());
        }

        Cid put(long codec, byte[] data) {
            Cid cid = Cid.v1(codec, Multihash.sha256(data));
            blocks.put(cid, data);
            return cid;
        }

        Cid text(String content) {
            return put(Cid.RAW, content.getBytes(StandardCharsets.UTF_8));
        }

        Cid node(UnixFsNode message, PbLink... links) {
            return put(Cid.DAG_PB, DagPb.encode(new PbNode(List.of(links), message.encode())));
        }

        /** A directory whose entries may have any names. */
        Cid directory(PbLink... entries) {
            return node(UnixFsNode.directory(), entries);
        }
    }

    private final class Queries implements PeerQueries {
        @Override
        public Cursor<Map<String, Object>> stream(PeerId to, String name, Map<String, ?> request, Duration timeout) {
            try {
                if (peer(to).paused && !closing.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                    throw new ClusterException(ErrorCode.UNAVAILABLE, "no response");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return peer(to).handler.get().answer(to, new HashMap<>(request));
        }

        @Override
        public CompletableFuture<Map<String, Object>> call(
                PeerId to, String name, Map<String, ?> request, Duration timeout) {
            return peer(to).paused
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(Objects.requireNonNullElse(
                            stream(to, name, request, timeout).next(), Map.of()));
        }
    }

    ReadingCluster(Path folder) throws IOException {
        for (int i = 0; i < 3; i++) {
            peers.add(new Peer(i));
        }
        Peer first = peers.get(0);
        endpoints = new PeerEndpoints(first.services.context(), executors);
        endpoints.add(first.api);
        RestApi api = new RestApi(
                Map.of("http.listen.multiaddress", new String[] {"/ip4/127.0.0.1/tcp/0"}),
                new SectionReader(secrets(first.id), new TestFolder(folder)),
                endpoints);
        server = ApiServer.open(api, executors.clock());
    }

    private Peer peer(PeerId id) {
        return peers.stream().filter(peer -> peer.id.equals(id)).findFirst().orElseThrow();
    }

    private PeerId member(String name) {
        if (!name.matches("peer[0-2]")) {
            throw name.equals("twins")
                    ? new ClusterException(ErrorCode.BAD_REQUEST, "2 members are named twins")
                    : new ClusterException(ErrorCode.NOT_FOUND, "no member is named " + name);
        }
        return peers.get(name.charAt(4) - '0').id;
    }

    /** The services of the peer that has the REST API. */
    TestServices services() {
        return peers.get(0).services;
    }

    void serve(Endpoint endpoint) {
        endpoints.add(() -> List.of(endpoint));
    }

    static Secrets secrets(PeerId id) {
        return fake(Secrets.class, (method, arguments) -> method.equals("peerId") ? id : Optional.empty());
    }

    static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> switch (method.getName()) {
                    case "equals" -> System.identityHashCode(self) == System.identityHashCode(arguments[0]);
                    case "hashCode" -> System.identityHashCode(self);
                    default -> answers.apply(method.getName(), arguments);
                }));
    }

    static PbLink link(String name, Cid target) {
        return new PbLink(target, name, 0);
    }

    static byte[] random(int bytes) {
        byte[] data = new byte[bytes];
        new Random(bytes).nextBytes(data);
        return data;
    }

    /** The CID of a block of a file of {@link Peer#addFile}. */
    static Cid leaf(byte[] content, int index) {
        return Cid.v1(Cid.RAW, Multihash.sha256(Arrays.copyOfRange(content, index * 1000, index * 1000 + 1000)));
    }

    void pin(String name, Cid cid) {
        pins.add(Pin.of(cid, PinOptions.builder().name(name).build()));
    }

    /** Makes the peer one without the content bundle. */
    void removeEndpoints() {
        endpoints.remove(peers.get(0).api);
    }

    /** Makes the peer one without the endpoints of these names. */
    void removeEndpoints(Set<String> names) {
        removeEndpoints();
        endpoints.add(() -> peers.get(0).api.endpoints().stream()
                .filter(endpoint -> !names.contains(endpoint.name()))
                .toList());
    }

    ClusterClient client() {
        return new ClusterClient(ClientSettings.of(server.addresses().get(0)));
    }

    HttpResponse<byte[]> get(String target, String... headers) throws IOException, InterruptedException {
        String port = server.addresses().get(0).value("tcp").orElseThrow();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    /** The end of a command. Its standard output is decoded as ISO 8859-1, which keeps every byte. */
    record Run(int exitCode, String out, String err) {
        byte[] bytes() {
            return out.getBytes(StandardCharsets.ISO_8859_1);
        }

        Run succeeded() {
            assertThat(exitCode).as(err + out).isZero();
            return this;
        }

        /** The error message, wherever it was printed. */
        String failure() {
            assertThat(exitCode).as(err + out).isNotZero();
            return out + err;
        }
    }

    Run ctl(Object... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] all = Stream.concat(Stream.of("--host", server.addresses().get(0)), Stream.of(words))
                .map(String::valueOf)
                .toArray(String[]::new);
        int code = new Ctl(
                        new PrintStream(out, false, StandardCharsets.UTF_8),
                        new PrintStream(err, false, StandardCharsets.UTF_8),
                        Map.of(),
                        Clock.systemUTC())
                .run(all);
        return new Run(code, out.toString(StandardCharsets.ISO_8859_1), err.toString(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        closing.countDown();
        server.close();
        endpoints.close();
        peers.forEach(peer -> peer.api.close());
    }
}
