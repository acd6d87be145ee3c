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
package org.pinion.api.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsnode.NodeRetrieval;

/** Requests that wait for a block that nobody has, at the gateway and at Kubo's RPC API. */
@Timeout(120)
class MissingBlocksTest {
    /** Shorter than the gateway's timeout for a block, which would end the requests too. */
    private static final Duration LIMIT = Duration.ofSeconds(25);

    @RegisterExtension
    static final RunningNode node = RunningNode.withGateway().withFetchTimeout(Duration.ofMinutes(5));

    private static final Set<Future<?>> fetches = ConcurrentHashMap.newKeySet();

    private final List<Socket> clients = new ArrayList<>();

    @BeforeAll
    static void recordFetches() {
        record(IpfsBlocks.class);
        record(NodeRetrieval.class);
    }

    private static <T> void record(Class<T> type) {
        T real = node.services().part(type).get();
        node.services()
                .put(
                        type,
                        type.cast(Proxy.newProxyInstance(
                                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                                    Object result = method.invoke(real, arguments);
                                    if (result instanceof Future<?> fetch) {
                                        fetches.add(fetch);
                                    }
                                    return result;
                                })));
    }

    @AfterEach
    void everythingEndsWithTheClients() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
        awaitFetches(0);
        Await.until(
                "no download has memory",
                LIMIT,
                () -> Stream.of(MemoryUse.values())
                        .filter(use -> node.memory().reservations(use) > 0)
                        .map(MemoryUse::name)
                        .collect(Collectors.joining(" ")),
                () -> "");
    }

    private void awaitFetches(int expected) {
        Await.until(
                expected + " fetches run",
                LIMIT,
                () -> {
                    fetches.removeIf(Future::isDone);
                    return fetches.size() == expected ? "" : fetches.size() + " run";
                },
                this::describeResponses);
    }

    /** Counts the status lines that have arrived, which tell why requests no longer wait. */
    private String describeResponses() {
        Map<String, Integer> counts = new TreeMap<>();
        for (Socket client : clients) {
            String line;
            try {
                InputStream response = client.getInputStream();
                line = new String(response.readNBytes(Math.min(response.available(), 12)), StandardCharsets.US_ASCII);
            } catch (IOException closed) {
                line = "closed";
            }
            counts.merge(line, 1, Integer::sum);
        }
        return "responses: " + counts;
    }

    private void request(int count, int port, String line) throws IOException {
        for (int i = 0; i < count; i++) {
            Socket client = new Socket("127.0.0.1", port);
            clients.add(client);
            client.getOutputStream()
                    .write((line + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        }
        awaitFetches(count);
    }

    private static void assertOthersAreServed() throws Exception {
        Cid page = node.putFile("a page");
        assertThat(RunningNode.text(node.get("/ipfs/" + page))).isEqualTo("a page");
        assertThat(node.call("cat?arg=" + page)).isEqualTo("a page");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cat", "get", "ls", "refs", "dag/stat", "dag/export"})
    @Tag("slow")
    void moreCommandsWaitThanRunAtOnce(String command) throws Exception {
        request(70, node.rpcPort(), "POST /api/v0/" + command + "?arg=" + RunningNode.NOBODY_HAS);
        assertOthersAreServed();
    }

    @Test
    void moreGatewayRequestsWaitThanRunAtOnce() throws Exception {
        request(300, node.gatewayPort(), "GET /ipfs/" + RunningNode.NOBODY_HAS);
        assertOthersAreServed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"tar", "car"})
    void archivesKeepTheirMemoryWhileTheyWait(String format) throws Exception {
        Cid folder = node.putDirectory(RunningNode.link("a", Cid.parse(RunningNode.NOBODY_HAS)));
        request(40, node.gatewayPort(), "GET /ipfs/" + folder + "?format=" + format);
        assertThat(node.memory().reservations(MemoryUse.EXPORT)).isEqualTo(40);
        assertOthersAreServed();
    }

    @Test
    @Tag("slow")
    void theVisitedCidsOfALargeArchiveCountInTheBudget() throws Exception {
        Cid many = node.putDirectory(IntStream.range(0, 10_000)
                .mapToObj(i -> RunningNode.link(
                        "%05d".formatted(i),
                        Cid.v1(Cid.RAW, Multihash.identity(("" + i).getBytes(StandardCharsets.UTF_8)))))
                .toArray(PbLink[]::new));
        Cid folder = node.putDirectory(
                RunningNode.link("a", many), RunningNode.link("b", Cid.parse(RunningNode.NOBODY_HAS)));
        request(1, node.gatewayPort(), "GET /ipfs/" + folder + "?format=car");
        assertThat(node.memory().reservations(MemoryUse.WALK)).isPositive();
    }

    @Test
    @Tag("slow")
    void beyondTheLimitOfThreadsWaitingCommandsGiveWay() throws Exception {
        request(64 + 384, node.rpcPort(), "POST /api/v0/cat?arg=" + RunningNode.NOBODY_HAS);
        assertOthersAreServed();
    }
}
