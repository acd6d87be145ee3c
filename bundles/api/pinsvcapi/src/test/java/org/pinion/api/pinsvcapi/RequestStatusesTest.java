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
package org.pinion.api.pinsvcapi;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.api.pinsvcapi.PinStatusJson.Status;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.access.internal.PinRequest;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;

/** Pages of a user's requests. Of 100 requests, every tenth is unfinished, and number 1 was refused. */
class RequestStatusesTest {
    private static final PeerId PEER = PeerId.parse("12D3KooWGzxzKZYveHXtpG6AsrUJBcWxHBFS2HsEoGTxrMLvKXtf");
    private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");

    private final List<PinRequest> newestFirst =
            IntStream.range(0, 100).mapToObj(i -> request(99 - i)).toList();
    private final AtomicInteger asked = new AtomicInteger();

    @Test
    void aListWithoutAStatusFilterAsksThePeersOnlyAboutItsPage() {
        Window.Page page = page(Map.of("limit", "15"));

        assertThat(page.count()).isEqualTo(100);
        assertThat(page.results())
                .hasSize(15)
                .first()
                .extracting(Status::requestId)
                .isEqualTo("r99");
        assertThat(asked).hasValue(1);
    }

    @Test
    void aStatusFilterCountsExactlyAndKeepsTheOrder() {
        Window.Page pinning = page(Map.of("status", "pinning", "limit", "3"));

        assertThat(pinning.count()).isEqualTo(10);
        assertThat(pinning.results()).extracting(Status::requestId).containsExactly("r90", "r80", "r70");
        assertThat(page(Map.of("status", "pinned")).count()).isEqualTo(89);
    }

    @Test
    void bothTimeBoundsAreExclusive() {
        Window.Page page = page(Map.of(
                "after",
                START.plusMillis(5).toString(),
                "before",
                START.plusMillis(8).toString()));

        assertThat(page.results()).extracting(Status::requestId).containsExactly("r7", "r6");
    }

    @Test
    void infoHasTheSizeOrTheReasonOfAFailure() {
        assertThat(page(Map.of("name", "pin-2")).results())
                .extracting(Status::info)
                .containsExactly(Map.of("dag_size", "2"));
        assertThat(page(Map.of("status", "failed")).results())
                .extracting(Status::info)
                .containsExactly(Map.of("status_details", "over the quota"));
    }

    @Test
    void aRequestIsNotPinnedBelowItsMinimumInAListEither() {
        Cid cid = Cid.parse("bafkqaaa");
        PinRequest request = new PinRequest(
                "r", START, Pin.of(cid, PinOptions.builder().replication(2, 2).build()), 7, "");
        RequestStatuses statuses = statuses(2);

        assertThat(statuses.current(request).state()).isEqualTo(PinState.PINNING);
        assertThat(statuses.page(query(Map.of("cid", cid.toString(), "status", "pinned")), Cursor.of(List.of(request)))
                        .count())
                .isZero();
        assertThat(statuses.page(query(Map.of("status", "pinned")), Cursor.of(List.of(request)))
                        .count())
                .isZero();
    }

    private static PinRequest request(int number) {
        Cid cid = Cid.v1(Cid.RAW, Multihash.of(0, new byte[] {(byte) number}));
        return new PinRequest(
                "r" + number,
                START.plusMillis(number),
                Pin.of(
                        cid,
                        PinOptions.builder()
                                .name("pin-" + number)
                                .replication(1, 1)
                                .build()),
                number % 10 == 0 ? -1 : number,
                number == 1 ? "over the quota" : "");
    }

    private Window.Page page(Map<String, String> parameters) {
        return statuses(1).page(query(parameters), Cursor.of(newestFirst));
    }

    private static ListQuery query(Map<String, String> parameters) {
        Map<String, List<String>> query = new HashMap<>();
        parameters.forEach((name, value) -> query.put(name, List.of(value)));
        return ListQuery.of(new Exchange.Request("GET", "/pins", Map.of(), query, Map.of(), "/pins", ""));
    }

    private RequestStatuses statuses(int minimum) {
        PinStatuses peers = (PinStatuses) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PinStatuses.class}, (self, method, arguments) -> {
                    asked.incrementAndGet();
                    return pinning((Cid) arguments[0]);
                });
        Peers unused = (Peers) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Peers.class}, (self, method, arguments) -> null);
        return new RequestStatuses(
                peers,
                new Delegates(Part.of(unused), RequestStatusesTest::pinning),
                PinStatesTest.withMinimum(minimum));
    }

    private static CompletionStage<GlobalPinInfo> pinning(Cid cid) {
        PeerPinStatus status = new PeerPinStatus("peer", null, List.of(), TrackerStatus.PINNING, START, "", 0, false);
        return CompletableFuture.completedFuture(new GlobalPinInfo(
                cid, "", List.of(), List.of(), START, new TreeMap<>(), new TreeMap<>(Map.of(PEER, status))));
    }
}
