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
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pinion.api.pinsvcapi.PinStatusJson.Status;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinIndexes;

/** Pages of a pin set, read as Kubo's client does: with the time of the last pin it has, until the count is that of the page. */
@Timeout(60)
class ListingTest {
    private static final PeerId PEER = PeerId.parse("12D3KooWGzxzKZYveHXtpG6AsrUJBcWxHBFS2HsEoGTxrMLvKXtf");
    private static final Instant SECOND = Instant.parse("2026-03-01T12:00:00Z");
    private static final PeerPinStatus PINNED =
            new PeerPinStatus("peer", null, List.of(), TrackerStatus.PINNED, SECOND, "", 0, false);

    private final TreeMap<Cid, Pin> pins = new TreeMap<>();
    private final AtomicInteger looks = new AtomicInteger();
    private final AtomicLong nanos = new AtomicLong();
    private final Listing listing = new Listing(nanos::get, PinStatesTest.withMinimum(1));

    @Test
    void everyPinIsOnExactlyOnePageWhateverItsTime() {
        for (int i = 0; i < 3000; i++) {
            // equal ones, none, and those of Go peers with a fraction
            add(i, i % 3 == 0 ? null : i % 3 == 1 ? SECOND : SECOND.plusMillis(i));
        }
        for (int limit : new int[] {1, 10, 999, 1000}) {
            List<Status> read = readAll(limit);
            assertThat(read).hasSize(3000);
            assertThat(cids(read)).hasSize(3000);
            assertThat(read).extracting(Status::created).isSortedAccordingTo(Collections.reverseOrder());
        }
        assertThat(looks).hasValueLessThan(10);
    }

    @Test
    @Tag("slow")
    void aLongListIsReadWithFewLooksAtAllPins() {
        for (int i = 0; i < 45_000; i++) {
            add(i, SECOND.plusSeconds(i % 7));
        }
        assertThat(cids(readAll(1000))).hasSize(45_000);
        assertThat(looks).hasValue(3);
    }

    @Test
    void timesAreTheSameForEachConditionAndAfterOtherPinsWent() {
        for (int i = 0; i < 50; i++) {
            add(i, SECOND);
        }
        Map<Cid, Long> before = times(readAll(10));
        pins.keySet().removeIf(cid -> cid.hashCode() % 2 == 0);
        nanos.addAndGet(60_000_000_000L);
        assertThat(before).containsAllEntriesOf(times(readAll(10)));
        assertThat(before.values()).allMatch(time -> Moments.text(time).startsWith("2026-03-01T12:00:00."));
    }

    @Test
    void pinsThatGoWhileAListIsReadDoNotEndIt() {
        for (int i = 0; i < 100; i++) {
            add(i, SECOND);
        }
        Window.Page first = page(Long.MAX_VALUE, 10);
        Set<Cid> seen = cids(first.results());
        pins.keySet().removeIf(cid -> !seen.contains(cid) && cid.hashCode() % 4 != 0);
        List<Status> rest = readFrom(last(first), 10);
        seen.addAll(cids(rest));
        assertThat(seen).containsAll(pins.keySet());
    }

    @Test
    void shardsAreNotListedBesideTheContentTheyBelongTo() {
        add(1, SECOND);
        Cid shard = cid(2);
        pins.put(shard, new Pin(shard, PinType.SHARD, List.of(), 1, null, SECOND, PinOptions.NONE));
        Window.Page page = page(Long.MAX_VALUE, 10);
        assertThat(page.count()).isEqualTo(1);
        assertThat(cids(page.results())).containsExactly(cid(1));
    }

    private void add(int number, Instant made) {
        pins.put(cid(number), Pin.of(cid(number), PinOptions.NONE).withTimestamp(made));
    }

    private static Cid cid(int number) {
        byte[] text = ("pin-" + number).getBytes(StandardCharsets.US_ASCII);
        return Cid.v1(Cid.RAW, Multihash.of(0, text));
    }

    private List<Status> readAll(int limit) {
        return readFrom(Long.MAX_VALUE, limit);
    }

    private List<Status> readFrom(long before, int limit) {
        List<Status> all = new ArrayList<>();
        Window.Page page = page(before, limit);
        all.addAll(page.results());
        while (page.count() != page.results().size()) {
            assertThat(page.results()).isNotEmpty().hasSizeLessThanOrEqualTo(limit);
            page = page(last(page), limit);
            all.addAll(page.results());
        }
        return all;
    }

    private static long last(Window.Page page) {
        List<Status> results = List.copyOf(page.results());
        return results.get(results.size() - 1).created();
    }

    private static Set<Cid> cids(Iterable<Status> results) {
        Set<Cid> cids = new HashSet<>();
        results.forEach(status -> cids.add(status.pin().cid()));
        return cids;
    }

    private static Map<Cid, Long> times(List<Status> results) {
        Map<Cid, Long> times = new TreeMap<>();
        results.forEach(status -> times.put(status.pin().cid(), status.created()));
        return times;
    }

    private Window.Page page(long before, int limit) {
        ListQuery query = new ListQuery(
                Set.of(), null, ListQuery.Match.EXACT, EnumSet.of(PinState.PINNED), before, -1, Map.of(), limit);
        Pinset pinset = fake(Pinset.class, (name, arguments) -> Optional.ofNullable(pins.get((Cid) arguments[0])));
        PinStatuses statuses = fake(PinStatuses.class, (name, arguments) -> {
            looks.incrementAndGet();
            return Cursor.of(pins.values()).map(ListingTest::status);
        });
        PinIndexes indexes = fake(
                PinIndexes.class,
                (name, arguments) -> Cursor.of(pins.values()).filter(pin -> pin.type() == PinType.SHARD));
        return listing.page(query, pinset, statuses, indexes);
    }

    private static GlobalPinInfo status(Pin pin) {
        return new GlobalPinInfo(
                pin.cid(),
                "",
                List.of(),
                List.of(),
                pin.timestamp(),
                Collections.emptySortedMap(),
                new TreeMap<>(Map.of(PEER, PINNED)));
    }

    private interface Answer {
        Object of(String method, Object[] arguments);
    }

    private static <T> T fake(Class<T> contract, Answer answer) {
        return contract.cast(Proxy.newProxyInstance(
                contract.getClassLoader(),
                new Class<?>[] {contract},
                (self, method, arguments) -> answer.of(method.getName(), arguments)));
    }
}
