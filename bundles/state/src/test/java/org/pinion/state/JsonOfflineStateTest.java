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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.internal.OfflineConsensus;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.OfflineState;

class JsonOfflineStateTest {
    private static final OfflineConsensus OLD = batch -> batch.deleteRange(Space.ELEMENTS, new byte[0], StoredPins.END);
    private static final OfflineConsensus NEW = batch -> batch.deleteRange(Space.DAG, new byte[0], StoredPins.END);

    private final MemoryStore store = new MemoryStore();
    private final JsonOfflineState state = new JsonOfflineState(ZoneOffset.UTC, List.of(OLD, NEW));

    @Test
    void cleanupAndImportRemoveTheTrackersRowsButABadImportDoesNot() throws IOException {
        MemoryStore stopped = new MemoryStore();
        JsonOfflineState offline = new JsonOfflineState();
        WriteBatch row = new WriteBatch().put(Space.TRACKER, new byte[] {'r', 1}, new byte[] {1});
        List<Integer> rowsBefore = new ArrayList<>();
        Runnable before = () -> rowsBefore.add(stopped.rows(Space.TRACKER).size());
        stopped.write(row, Durability.SYNC);

        assertThatThrownBy(() -> offline.importFrom(
                        stopped, new ByteArrayInputStream(new byte[] {'?'}), privacy -> before.run()))
                .isInstanceOf(ClusterException.class);
        offline.importFrom(stopped, InputStream.nullInputStream(), privacy -> before.run());

        assertThat(rowsBefore).containsExactly(1);
        assertThat(stopped.rows(Space.TRACKER)).isEmpty();
        stopped.write(row, Durability.SYNC);
        offline.clean(stopped);
        assertThat(stopped.rows(Space.TRACKER)).isEmpty();
    }

    @Test
    void theReferencesExportComesBackByteForByte() throws Exception {
        String sample;
        try (InputStream in = JsonOfflineStateTest.class.getResourceAsStream("/state.export.sample.jsonl")) {
            sample = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }

        assertThat(imports(sample)).isEqualTo(3);

        // the reference lists in the order of base32 texts, we in that of bytes
        assertThat(export().lines().sorted().toList())
                .isEqualTo(sample.lines().sorted().toList());
        assertThat(export()).endsWith("}\n");
    }

    @Test
    void anEmptyPinSetIsAnEmptyFile() throws Exception {
        assertThat(export()).isEmpty();
        assertThat(imports("")).isZero();
    }

    @Test
    void timesAreWrittenInTheZoneOfTheMachine() throws Exception {
        imports(line(1, "\"timestamp\":\"2024-05-06T07:08:09Z\""));
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new JsonOfflineState(ZoneId.of("Europe/Berlin"), List.of()).exportTo(store, out, Privacy.PUBLIC);

        assertThat(out.toString(StandardCharsets.UTF_8)).contains("\"timestamp\":\"2024-05-06T09:08:09+02:00\"");
    }

    @Test
    void aBadLineChangesNothingAndIsNamed() throws Exception {
        imports(line(1, "\"name\":\"kept\""));
        String before = export();

        assertThatThrownBy(() -> imports(line(2, "\"name\":\"x\"") + "\n" + "{\"cid\":\"nonsense\"}\n"))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BAD_REQUEST))
                .hasMessageStartingWith("line 2 is no pin: cid: ");
        assertThatThrownBy(() -> imports("{\"name\":\"x\"}")).hasMessageContaining("it has no cid");
        assertThatThrownBy(() -> imports("[]")).hasMessageContaining("must be a JSON object");
        assertThatThrownBy(() -> imports(line(2, "\"max_depth\":\"x\""))).hasMessageContaining("line 1");
        assertThatThrownBy(() -> imports(line(2, "\"timestamp\":\"yesterday\"")))
                .hasMessageContaining("timestamp: ");
        assertThatThrownBy(() -> imports(line(2, "\"name\":\"x\"") + "\n{\"cid\":"))
                .hasMessageContaining("line 2");

        assertThat(export()).isEqualTo(before);
    }

    @Test
    void anImportReplacesThePinSetAndWhatEveryConsensusKnew() throws Exception {
        imports(line(1, "\"name\":\"old\",\"expire_at\":\"2030-01-01T00:00:00Z\""));
        byte[] row = {1};
        store.write(
                new WriteBatch()
                        .put(Space.ELEMENTS, row, row)
                        .put(Space.DAG, row, row)
                        .put(Space.META, ColumnCodec.TEXT.encode("consensus/crdt/x"), row)
                        .put(Space.META, ColumnCodec.TEXT.encode("pubsubmon/x"), row),
                Durability.SYNC);

        imports(line(2, "\"name\":\"new\"") + "\n" + line(2, "\"name\":\"newer\""));

        assertThat(export()).contains("newer").doesNotContain("old");
        assertThat(StoredPins.open(store, new ProtobufPinCodec()).size()).isOne();
        assertThat(store.searchKeys()).hasSize(1);
        assertThat(store.rows(Space.ELEMENTS)).isEmpty();
        assertThat(store.rows(Space.DAG)).isEmpty();
        assertThat(store.rows(Space.META).keySet())
                .extracting(key -> new String(key, StandardCharsets.US_ASCII))
                .containsExactly("cluster/imported", "pubsubmon/x", "state/indexes", "state/size");
    }

    @Test
    void manyPinsGoInAndOutAsStreams() throws Exception {
        int count = 20_000;
        InputStream lines = new InputStream() {
            private int next;
            private InputStream line = InputStream.nullInputStream();

            @Override
            public int read() throws IOException {
                int value = line.read();
                while (value < 0 && next < count) {
                    line = new ByteArrayInputStream(
                            (line(next++, "\"name\":\"many\"") + "\n").getBytes(StandardCharsets.UTF_8));
                    value = line.read();
                }
                return value;
            }
        };

        assertThat(state.importFrom(store, lines, privacy -> {})).isEqualTo(count);
        assertThat(StoredPins.open(store, new ProtobufPinCodec()).size()).isEqualTo(count);
        assertThat(state.exportTo(store, java.io.OutputStream.nullOutputStream(), Privacy.PUBLIC))
                .isEqualTo(count);
    }

    /** The second line of one pin follows at once, that of another comes with a later write. */
    @Test
    void ofLinesWithOneCidTheLastCountsAndNothingOfTheOthersStays() throws Exception {
        int count = 17_000;
        List<String> lines = new ArrayList<>(List.of(line(0, "\"name\":\"old\""), line(1, "\"name\":\"old\"")));
        IntStream.range(1, count).forEach(i -> lines.add(line(i, "\"name\":\"new\"")));
        lines.add(line(0, "\"name\":\"new\""));

        imports(String.join("\n", lines));

        assertThat(export().lines()).hasSize(count).allMatch(line -> line.contains("\"name\":\"new\""));
        assertThat(new PinsCheck().check(store, false))
                .as("the number of pins and the indexes")
                .isEmpty();
    }

    @Test
    void manyDifferentPinsComeOutInOrderEachAsIfAlone() throws Exception {
        String[] kinds = {
            "\"name\":\"plain\"",
            "\"name\":\"two\",\"replication_factor_min\":2,\"replication_factor_max\":3,\"allocations\":"
                    + "[\"12D3KooWNwDpVUYrkYcRjJyGd5UhFYrX8DXW5HC5WkVmnDfAZ2So\"]",
            "\"mode\":\"direct\",\"max_depth\":0",
            "\"metadata\":{\"a\":\"b\"},\"expire_at\":\"2030-01-01T00:00:00Z\",\"timestamp\":\"2024-05-06T07:08:09Z\"",
            "\"type\":\"clusterdag-pin\",\"reference\":\"bafkreiaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\""
        };
        int count = 5001;
        imports(IntStream.range(0, count)
                .mapToObj(i -> line(i, kinds[i % kinds.length]))
                .collect(Collectors.joining("\n")));

        List<String> expected = new ArrayList<>();
        try (Cursor<Pin> pins = StoredPins.open(store, new ProtobufPinCodec()).list(null)) {
            for (Pin pin = pins.next(); pin != null; pin = pins.next()) {
                ByteArrayOutputStream alone = new ByteArrayOutputStream();
                try (ExportWriter writer = new ExportWriter(alone, ZoneOffset.UTC, Privacy.PUBLIC)) {
                    writer.write(pin);
                }
                expected.add(alone.toString(StandardCharsets.UTF_8).strip());
            }
        }

        assertThat(expected).hasSize(count);
        assertThat(export().lines().toList()).isEqualTo(expected);
    }

    @Test
    void cleaningLeavesNothingOfThePinSet() throws Exception {
        imports(line(1, "\"name\":\"x\""));

        state.clean(store);

        assertThat(export()).isEmpty();
        for (Space space : Space.values()) {
            assertThat(store.rows(space)).as(space.name()).isEmpty();
        }
    }

    @Test
    void textsAreEscapedAsInTheReference() throws Exception {
        PinOptions options = PinOptions.builder().name("<&>\u2028\u0001\t\"é").build();
        Pin pin = Pin.of(Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {1})), options)
                .withTimestamp(Instant.ofEpochSecond(1));
        WriteBatch batch = new WriteBatch();
        StoredPins.open(store, new ProtobufPinCodec()).put(batch, pin);
        store.write(batch, Durability.SYNC);

        assertThat(export()).contains("\"name\":\"\\u003c\\u0026\\u003e\\u2028\\u0001\\t\\\"é\"");
    }

    @Test
    void theServiceLoaderFindsIt() {
        assertThat(ServiceLoader.load(OfflineState.class)).singleElement().isInstanceOf(JsonOfflineState.class);
    }

    private static String line(int number, String fields) {
        byte[] seed = {(byte) number, (byte) (number >> 8)};
        return "{\"cid\":\"" + Cid.v1(Cid.RAW, Multihash.sha256(seed)) + "\",\"type\":\"pin\"," + fields + "}";
    }

    private long imports(String lines) throws IOException {
        return state.importFrom(store, new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)), privacy -> {});
    }

    private String export() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        state.exportTo(store, out, Privacy.PUBLIC);
        return out.toString(StandardCharsets.UTF_8);
    }
}
