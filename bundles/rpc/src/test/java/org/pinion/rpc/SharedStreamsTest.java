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
package org.pinion.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.rpc.Rig.LIMIT;
import static org.pinion.rpc.Rig.until;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.Stream;
import org.pinion.libp2p.api.StreamInput;
import org.pinion.libp2p.api.Traffic;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.observations.Operation;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.observations.Span;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;

/** Calls on the stream that two real hosts share. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedStreamsTest {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final int SLOTS = CallScheduler.MAX_RUNNING_OF_A_PEER_AND_NAME;

    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final AtomicInteger waits = new AtomicInteger();
    private Rig rig;
    private RpcServer local;
    private QueryClient queries;

    private record Handler(String name, UnaryOperator<Map<String, Object>> body) implements QueryHandler {
        @Override
        public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
            return Cursor.of(List.of(body.apply(request)));
        }
    }

    @BeforeEach
    void start() throws Exception {
        rig = new Rig();
        local = new RpcServer(rig.services.context(), rig.here, rig.executors);
        rig.services.put(RpcServer.class, local);
        rig.services.put(RpcClient.class, rig.client);
        queries = new QueryClient(rig.services.context(), rig.executors);
        rig.server.queryHandlers = List.of(new Handler("echo", request -> request), new Handler("wait", request -> {
            waits.incrementAndGet();
            gate.join();
            return Map.of();
        }));
    }

    @AfterEach
    void stop() {
        gate.complete(null);
        queries.close();
        local.close();
        rig.close();
    }

    @Test
    void queriesAndMethodsShareOneStreamAndEachGetsItsOwnResponse() {
        List<CompletableFuture<Map<String, Object>>> calls = IntStream.range(0, 500)
                .mapToObj(n -> call("echo", Map.of("n", n)))
                .toList();
        assertThat(rig.client
                        .call(rig.there.id(), RpcMethods.CLUSTER_VERSION, null, LIMIT)
                        .join())
                .isNotNull();

        for (int n = 0; n < calls.size(); n++) {
            assertThat(calls.get(n).join()).containsEntry("n", (long) n);
        }
        assertThat(traffic().streams()).isEqualTo(1);
        assertThat(rig.here.traffic()).doesNotContainKey(Versions.RPC_PROTOCOL);
        assertThat(rig.client.figures()).anySatisfy(figure -> {
            assertThat(figure.labels()).containsEntry("name", "echo");
            assertThat(figure.value()).isEqualTo(500);
        });
    }

    @Test
    void requestsThatAreReadyAreWrittenTogether() throws Exception {
        CompletableFuture<List<CompletableFuture<Map<String, Object>>>> batch = call("wait", Map.of())
                // This runs on the event loop, so the first write cannot finish before all are queued.
                .thenApply(first -> IntStream.range(0, 100)
                        .mapToObj(n -> call("echo", Map.of()))
                        .toList());
        until(() -> waits.get() == 1);
        long before = traffic().writes();

        gate.complete(null);
        batch.join().forEach(CompletableFuture::join);

        assertThat(traffic().writes() - before).isBetween(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(ints = {16_360, 131_000, 131_072, 262_144, 1 << 20})
    void largeDocumentsArriveIntactBetweenSmallOnes(int size) {
        byte[] data = new byte[size];
        new Random(size).nextBytes(data);
        List<CompletableFuture<Map<String, Object>>> calls = IntStream.range(0, 8)
                .mapToObj(n -> call("echo", Map.of("data", n % 2 == 0 ? data : new byte[n])))
                .toList();

        for (int n = 0; n < calls.size(); n++) {
            assertThat(calls.get(n).join()).containsEntry("data", n % 2 == 0 ? data : new byte[n]);
        }
    }

    @Test
    void aSmallRequestOvertakesLargeOnes() throws Exception {
        BlockingQueue<Stream> accepted = pauseServer();
        List<CompletableFuture<Map<String, Object>>> calls = new ArrayList<>();
        for (int n = 0; n < 3; n++) {
            calls.add(call("echo", Map.of("data", new byte[1 << 20])));
        }
        calls.add(call("echo", Map.of()));

        BlockingQueue<CallMessage> received = new LinkedBlockingQueue<>();
        new MessageStream(CallMessage.MAX_REQUEST_BYTES, received::add, reason -> {}).attach(accepted.take());

        assertThat(received.take().number()).isEqualTo(calls.size());
    }

    @Test
    void handlersThatWaitStarveNoOtherQuery() throws Exception {
        List<CompletableFuture<Map<String, Object>>> waiting =
                IntStream.range(0, 400).mapToObj(n -> call("wait", Map.of())).toList();
        until(() -> waits.get() == SLOTS);

        call("echo", Map.of()).join();

        assertThat(waits).hasValue(SLOTS);
        gate.complete(null);
        waiting.forEach(CompletableFuture::join);
        assertThat(waits).hasValue(400);
    }

    @Test
    void aCallThatIsCancelledOrLateBeforeItsTurnIsNotRun() throws Exception {
        List<CompletableFuture<Map<String, Object>>> running =
                IntStream.range(0, SLOTS).mapToObj(n -> call("wait", Map.of())).toList();
        until(() -> waits.get() == SLOTS);
        CompletableFuture<Map<String, Object>> cancelled = call("wait", Map.of());
        CompletableFuture<Map<String, Object>> late = queries.call(rig.there.id(), "wait", Map.of(), SHORT);
        call("echo", Map.of()).join();

        cancelled.cancel(false);
        assertUnavailable(late, "no response to wait within 200 ms");
        call("echo", Map.of()).join();
        gate.complete(null);
        running.forEach(CompletableFuture::join);
        call("wait", Map.of()).join();

        assertThat(waits).hasValue(SLOTS + 1);
    }

    @Test
    void callsBeyondTheLimitAreRefusedAtOnceUntilOneEnds() throws Exception {
        List<CompletableFuture<Map<String, Object>>> calls = IntStream.range(0, OutgoingCalls.MAX_CALLS)
                .mapToObj(n -> call("wait", Map.of()))
                .toList();

        CompletableFuture<Map<String, Object>> refused = call("echo", Map.of());

        assertThat(refused).isDone();
        assertUnavailable(refused, "1024 calls");
        calls.get(calls.size() - 1).cancel(false);
        call("echo", Map.of()).join();
    }

    @Test
    void aPeerThatDoesNotReadIsSentABoundedNumberOfBytes() {
        pauseServer();
        Map<String, Object> large = Map.of("data", new byte[1 << 20]);

        List<CompletableFuture<Map<String, Object>>> calls =
                IntStream.range(0, 32).mapToObj(n -> call("echo", large)).toList();

        assertThat(calls.get(30)).isNotDone();
        assertThat(calls.get(31)).isDone();
        assertUnavailable(calls.get(31), "32 MiB");
        assertThat(call("echo", Map.of())).isNotDone();
    }

    @Test
    void aSilentStreamIsReplaced() throws Exception {
        BlockingQueue<Stream> accepted = pauseServer();
        assertUnavailable(queries.call(rig.there.id(), "echo", Map.of(), SHORT), "no response");
        accepted.take();

        rig.there.unhandle(CallMessage.PROTOCOL);
        withNewServer(() -> call("echo", Map.of()).join());

        assertThat(traffic().streams()).isEqualTo(2);
    }

    @Test
    void aBrokenStreamFailsItsCallsAtOnceAndRunsNoneAgain() throws Exception {
        CompletableFuture<Map<String, Object>> broken = call("wait", Map.of());
        until(() -> waits.get() == 1);

        rig.there.disconnect(rig.here.id());

        assertThatThrownBy(() -> broken.get(5, TimeUnit.SECONDS)).hasCauseInstanceOf(ClusterException.class);
        until(() -> !rig.client.sharesStreamWith(rig.there.id()));
        call("echo", Map.of()).join();
        until(() -> rig.client.sharesStreamWith(rig.there.id()));
        call("echo", Map.of()).join();
        assertThat(traffic().streams()).isEqualTo(2);
        assertThat(waits).hasValue(1);
    }

    @Test
    void aReplacedServerIsReachedAgain() throws Exception {
        call("echo", Map.of()).join();

        rig.server.close();
        until(() -> !rig.client.sharesStreamWith(rig.there.id()));
        withNewServer(() -> call("echo", Map.of()).join());

        assertThat(traffic().streams()).isEqualTo(2);
    }

    @Test
    void aPeerWithoutTheProtocolGetsAStreamForEachCall() throws Exception {
        rig.there.unhandle(CallMessage.PROTOCOL);
        until(() -> !rig.client.sharesStreamWith(rig.there.id()));

        assertThat(call("echo", Map.of("n", 1)).join()).containsEntry("n", 1L);
        assertThat(rig.client
                        .call(rig.there.id(), RpcMethods.CLUSTER_VERSION, null, LIMIT)
                        .join())
                .isNotNull();

        assertThat(rig.here.traffic().get(Versions.RPC_PROTOCOL).streams()).isEqualTo(2);
    }

    @Test
    void trustIsCheckedForEachCallOfAnOpenStream() {
        call("echo", Map.of()).join();

        rig.trust(false);
        assertUnavailable(call("wait", Map.of()), "does not trust");
        rig.trust(true);
        call("echo", Map.of()).join();

        assertThat(waits).hasValue(0);
        assertThat(traffic().streams()).isEqualTo(1);
    }

    @Test
    void aQueryIsPartOfItsCallersTrace() throws Exception {
        BlockingQueue<Operation> heard = new LinkedBlockingQueue<>();
        rig.server.listeners = List.of(new OperationListener() {
            @Override
            public void ended(Operation operation) {
                heard.add(operation);
            }

            @Override
            public double tracedShare() {
                return 1;
            }
        });
        Span span = Span.begin(rig.server.listeners);
        Span before = Span.enter(span);
        try {
            call("echo", Map.of()).join();
        } finally {
            Span.enter(before);
        }

        Operation served = heard.take();
        assertThat(served.name()).isEqualTo("Cluster.Query");
        assertThat(served.span().parent()).isEqualTo(span.id());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "09 0000000000000001 0000 00000000", // an unknown type
                "04 0000000000000001 0000 00000000", // a response
                "02 0000000000000001 0000 7fffffff",
                "02 0000000000000001 0000 ffffffff",
                "02 0000000000000001 ffff 00000000",
                "00 0000000000000001 0000 00000001", // it continues nothing
                "02 0000000000000001 0001 00000000 00", // the head is too short
                "02 0000000000000001 000a 00000000 0000000000000001 ffff"
            })
    void aMalformedRequestResetsItsStreamOnly(String frame) {
        call("echo", Map.of()).join();
        Stream stream = rig.here
                .newStream(rig.there.id(), List.of(CallMessage.PROTOCOL))
                .toCompletableFuture()
                .join();

        stream.write(bytes(frame));

        assertThatThrownBy(() -> new StreamInput(stream, LIMIT).read())
                .isInstanceOfSatisfying(
                        NetworkException.class, e -> assertThat(e.reason()).isEqualTo(NetworkException.Reason.RESET));
        call("echo", Map.of()).join();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "01 0000000000000001 0000 00000000",
                "04 0000000000000001 0000 7fffffff",
                "04 0000000000000001 0000 00000001 c1"
            })
    void aMalformedResponseFailsTheCallAtOnce(String frame) throws Exception {
        BlockingQueue<Stream> accepted = pauseServer();
        CompletableFuture<Map<String, Object>> call = call("echo", Map.of());

        accepted.take().write(bytes(frame));

        assertThatThrownBy(() -> call.get(5, TimeUnit.SECONDS)).hasCauseInstanceOf(ClusterException.class);
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    /** Lets the server accept shared streams without reading them. */
    private BlockingQueue<Stream> pauseServer() {
        BlockingQueue<Stream> accepted = new LinkedBlockingQueue<>();
        rig.there.unhandle(CallMessage.PROTOCOL);
        rig.there.handle(CallMessage.PROTOCOL, accepted::add);
        awaitAnnouncements();
        return accepted;
    }

    private void withNewServer(Runnable test) {
        rig.server.close();
        RpcServer next = new RpcServer(rig.services.context(), rig.there, rig.executors);
        try {
            next.queryHandlers = rig.server.queryHandlers;
            awaitAnnouncements();
            test.run();
        } finally {
            next.close();
        }
    }

    /** Waits until the caller knows the protocols that the server has now. */
    private void awaitAnnouncements() {
        String marker = "/test/" + System.nanoTime();
        rig.there.handle(marker, Stream::close);
        until(() -> rig.here.peerstore().protocols(rig.there.id()).contains(marker));
    }

    private CompletableFuture<Map<String, Object>> call(String name, Map<String, ?> request) {
        return queries.call(rig.there.id(), name, request, LIMIT);
    }

    private Traffic traffic() {
        return rig.here.traffic().get(CallMessage.PROTOCOL);
    }

    private static void assertUnavailable(CompletableFuture<?> call, String text) {
        assertThatThrownBy(call::join)
                .cause()
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    }
}
