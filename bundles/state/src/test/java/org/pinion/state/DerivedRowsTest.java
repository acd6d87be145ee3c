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

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.migration.Migrations;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ScannedPinIndexes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinGroups;

class DerivedRowsTest {
    private static final int ALL = Integer.MAX_VALUE;

    private final MemoryStore store = new MemoryStore();
    private final Random random = new Random(7);
    private StoredPins pins = open();

    @Test
    void groupsAndLogAgreeWithAScanAfterChangesFailedWritesAndCrashes() {
        Map<Cid, Pin> replayed = new TreeMap<>();
        PinChanges.Position position = pins.end();
        int rebuilds = 0;
        for (int round = 0; round < 200; round++) {
            WriteBatch batch = randomChanges();
            switch (random.nextInt(8)) {
                case 0 -> pins.discarded();
                case 1 -> pins = open();
                case 2 -> {
                    store.write(batch, Durability.SYNC);
                    pins = open();
                }
                default -> write(batch);
            }
            Optional<PinChanges.Page> page = pins.after(position, ALL);
            if (page.isPresent()) {
                page.get()
                        .cids()
                        .forEach(cid -> replayed.compute(
                                cid, (key, old) -> pins.get(cid).orElse(null)));
            } else {
                rebuilds++;
                replayed.clear();
                pins.list(null).forEach(pin -> replayed.put(pin.cid(), pin));
            }
            position = pins.end();
            assertThat(List.copyOf(replayed.values())).isEqualTo(pins.list(null).take(ALL));
            assertGroupsMatchAScan();
        }
        assertThat(rebuilds).as("only clearing starts an epoch").isBetween(1, 15);
    }

    @Test
    void theLogDropsItsOldestEntriesAndRefusesPositionsAmongThem() {
        StateHead full = new StateHead(1, 1, 0, ChangeLog.MIN_ENTRIES + ChangeLog.TRIM_ENTRIES);
        WriteBatch batch = new WriteBatch();
        ChangeLog.append(batch, new StateHead(1, 1, 0, 0), cid(1).bytes());
        StateHead trimmed = ChangeLog.append(batch, full, cid(2).bytes());
        store.write(batch, Durability.SYNC);

        assertThat(store.rows(Space.INDEX)).hasSize(1);
        assertThat(ChangeLog.read(store, trimmed, new PinChanges.Position(1, 0), 1))
                .isEmpty();
        assertThat(ChangeLog.read(store, trimmed, new PinChanges.Position(1, full.end() - 1), 9))
                .as("a missing entry")
                .isEmpty();
        assertThat(ChangeLog.read(store, trimmed, new PinChanges.Position(1, full.end()), 9)
                        .orElseThrow()
                        .cids())
                .containsExactly(cid(2));
    }

    @Test
    void aRestartKeepsThePositionAndAnEarlierReleaseEndsTheEpoch() {
        write(randomChanges());
        PinChanges.Position before = pins.end();
        assertThat(open().end()).isEqualTo(before);

        store.rows(Space.INDEX).clear();
        store.rows(Space.META).put(StoredPins.INDEXES.key(), new byte[] {2});
        store.rows(Space.META).compute(StoredPins.SIZE.key(), (key, head) -> Arrays.copyOf(head, Long.BYTES));
        Migrations.run(store, "memory", line -> {});
        assertThat(new PinsCheck().check(store, false)).isEmpty();
        pins = open();

        assertThat(pins.after(before, 1)).isEmpty();
        assertThat(open().end()).isEqualTo(pins.end());
        assertGroupsMatchAScan();
    }

    @Test
    void groupsThatWereHalfBuiltAreBuiltAgainInSeveralBatches() {
        WriteBatch many = new WriteBatch();
        IntStream.range(0, 2 * StoredPins.PINS_PER_BATCH + 100)
                .forEach(n -> pins.put(many, Pin.of(cid(n), PinOptions.NONE)));
        write(many);
        store.rows(Space.INDEX).keySet().removeIf(key -> key[0] == 'h');
        store.rows(Space.META).put("state/grouped".getBytes(StandardCharsets.US_ASCII), new byte[0]);

        Migrations.run(store, "memory", line -> {});
        pins = open();
        write(randomChanges());

        assertGroupsMatchAScan();
    }

    @Test
    void anImportBuildsTheGroupsAndEndsTheEpoch() throws IOException {
        write(randomChanges());
        PinChanges.Position before = pins.end();
        ByteArrayOutputStream export = new ByteArrayOutputStream();
        new JsonOfflineState().exportTo(store, export, Privacy.PUBLIC);
        new JsonOfflineState().importFrom(store, new ByteArrayInputStream(export.toByteArray()), privacy -> {});
        pins = open();

        assertThat(pins.after(before, 1)).isEmpty();
        assertGroupsMatchAScan();
    }

    @ParameterizedTest
    @ValueSource(bytes = {'g', 'h'})
    void theCheckRepairsAMissingRowOfAGroup(byte kind) {
        write(randomChanges());
        store.rows(Space.INDEX).tailMap(new byte[] {kind}, true).pollFirstEntry();

        assertThat(new PinsCheck().check(store, true)).hasSize(1);
        pins = open();
        assertGroupsMatchAScan();
    }

    private void assertGroupsMatchAScan() {
        PinGroups scanned = new ScannedPinIndexes(pins);
        List<PinGroups.Group> groups = pins.groups(null).take(ALL);
        assertThat(Set.copyOf(groups)).isEqualTo(Set.copyOf(scanned.groups(null).take(ALL)));
        for (int i = 0; i < groups.size(); i++) {
            PinGroups.Key key = groups.get(i).key();
            Cid after = random.nextBoolean() ? null : cid(random.nextInt(20));
            assertThat(pins.pins(key, after).take(ALL))
                    .isEqualTo(scanned.pins(key, after).take(ALL));
            assertThat(pins.groups(key).take(ALL)).isEqualTo(groups.subList(i + 1, groups.size()));
        }
        assertThat(new PinsCheck().check(store, false)).isEmpty();
    }

    private WriteBatch randomChanges() {
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < 10; i++) {
            Cid cid = cid(random.nextInt(20));
            int choice = random.nextInt(300);
            if (choice == 0) {
                pins.clear(batch);
            } else if (choice < 100) {
                pins.remove(batch, cid);
            } else {
                int factor = random.nextInt(4) == 0 ? -1 : 2;
                List<PeerId> holders = random.ints(2, 0, 3)
                        .mapToObj(n -> PeerId.ofBytes(cid(n).multihash().bytes()))
                        .toList();
                PinOptions options =
                        PinOptions.builder().replication(factor, factor).build();
                pins.put(
                        batch,
                        new Pin(cid, choice < 120 ? PinType.META : PinType.DATA, holders, -1, null, null, options));
            }
        }
        return batch;
    }

    private void write(WriteBatch batch) {
        store.write(batch, Durability.SYNC);
        pins.written();
    }

    private StoredPins open() {
        return StoredPins.open(store, new ProtobufPinCodec());
    }

    private static Cid cid(int number) {
        return Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {(byte) number, (byte) (number >> 8)}));
    }
}
