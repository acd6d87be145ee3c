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
package org.pinion.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;

/** Compares searches with a sorted list in memory. The batches are tiny, so every list takes several scans. */
class SortedPinsTest implements PinSizes {
    private static final String[] NAMES = {
        "", "alpha", "Beta", "beta", "Company Website", "Ärger", "x".repeat(300) + "tail"
    };

    private final MemoryStore store = new MemoryStore();
    private final StoredPins pins = StoredPins.open(store, new ProtobufPinCodec());
    private final List<Pin> all = new ArrayList<>();
    private final SortedMap<Cid, Long> sizes = new TreeMap<>();

    private void fill(int count) {
        Random random = new Random(3);
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < count; i++) {
            // One crowded second, a dense hour, scattered years, and pins without a time.
            long[] seconds = {
                1_700_000_000,
                1_700_000_000,
                1_800_000_000L + random.nextInt(3600),
                1L + random.nextInt(2_000_000_000),
                0
            };
            long second = seconds[random.nextInt(seconds.length)];
            Pin pin = new Pin(
                    Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {(byte) (i >> 8), (byte) i})),
                    i % 7 == 0 ? PinType.SHARD : PinType.DATA,
                    List.of(),
                    -1,
                    null,
                    second == 0 ? null : Instant.ofEpochSecond(second),
                    PinOptions.builder()
                            .name(i % 211 == 0 ? "rare" : NAMES[random.nextInt(NAMES.length)])
                            .metadata(Map.of("k", "v" + i % 9))
                            .build());
            all.add(pin);
            pins.put(batch, pin);
            if (i % 5 != 0) {
                sizes.put(pin.cid(), (long) random.nextInt(50));
            }
        }
        store.write(batch, Datastore.Durability.LATER);
        pins.written(batch);
    }

    @Override
    public OptionalLong size(Cid cid) {
        return sizes.containsKey(cid) ? OptionalLong.of(sizes.get(cid)) : OptionalLong.empty();
    }

    @Override
    public Cursor<Entry> list() {
        return Cursor.of(sizes.entrySet()).map(size -> new Entry(size.getKey(), size.getValue()));
    }

    private PinOrder.Position position(Pin pin, PinOrder order) {
        long second = pin.timestamp() == null ? 0 : pin.timestamp().getEpochSecond();
        long number = order.key() == PinOrder.Key.SIZE ? size(pin.cid()).orElse(-1) : second;
        return new PinOrder.Position(pin.cid(), number, pin.options().name());
    }

    private List<Pin> expected(SortedPins.Request request) {
        PinOrder order = request.order();
        Comparator<Pin> byValue = switch (order.key()) {
            case CID -> Comparator.comparing(Pin::cid);
            case NAME -> Comparator.comparing(pin -> pin.options().name().toLowerCase(Locale.ROOT));
            case CREATED, SIZE ->
                Comparator.comparingLong(pin -> position(pin, order).number());
        };
        return all.stream()
                .filter(request.query()::matches)
                .filter(pin -> pin.options()
                        .name()
                        .toLowerCase(Locale.ROOT)
                        .contains(request.text().text()))
                .sorted((order.reverse() && order.key() != PinOrder.Key.CID ? byValue.reversed() : byValue)
                        .thenComparing(Pin::cid))
                .toList();
    }

    private List<Pin> page(SortedPins.Request request, PinOrder.Position after, int limit) {
        List<Pin> page = new ArrayList<>();
        try (Cursor<Pin> found = pins.search(request, after, () -> this)) {
            for (Pin pin = found.next(); pin != null && page.size() < limit; pin = found.next()) {
                page.add(pin);
            }
        }
        return page;
    }

    @Test
    void pagesOfEverySearchAndOrderAddUpToTheSortedList() {
        fill(900);
        List<PinQuery> queries = List.of(
                PinQuery.ALL,
                PinQuery.ALL.withMetadata(Map.of("k", "v1")),
                PinQuery.ALL.withTypes(Set.of(PinType.DATA)));
        for (PinOrder.Key key : PinOrder.Key.values()) {
            for (PinOrder order : List.of(new PinOrder(key, false), new PinOrder(key, true))) {
                for (String text : List.of("", "website", "rare", "tail", "nothing")) {
                    queries.forEach(query -> compare(new SortedPins.Request(query, SearchText.of(text), order, 8)));
                }
            }
        }
    }

    private void compare(SortedPins.Request request) {
        List<Pin> paged = new ArrayList<>();
        for (List<Pin> page = page(request, null, 97); !page.isEmpty() && paged.size() <= all.size(); ) {
            paged.addAll(page);
            page = page(request, position(page.get(page.size() - 1), request.order()), 97);
        }
        assertThat(paged).as(request.toString()).isEqualTo(expected(request));
    }

    @Test
    void manySizesAreJoinedInOnePass() {
        fill(3000);
        SortedPins.Request request =
                new SortedPins.Request(PinQuery.ALL, SearchText.ANY, new PinOrder(PinOrder.Key.SIZE, true), 2048);
        assertThat(page(request, null, Integer.MAX_VALUE)).isEqualTo(expected(request));
    }

    @Test
    void nextPageFollowsAPinThatWasRemoved() {
        fill(50);
        SortedPins.Request request = new SortedPins.Request(PinQuery.ALL, SearchText.ANY, PinOrder.NEWEST_FIRST, 8);
        List<Pin> sorted = expected(request);
        WriteBatch batch = new WriteBatch();
        pins.remove(batch, sorted.get(9).cid());
        store.write(batch, Datastore.Durability.LATER);
        pins.written(batch);

        assertThat(page(request, position(sorted.get(9), request.order()), 100)).isEqualTo(sorted.subList(10, 50));
    }
}
