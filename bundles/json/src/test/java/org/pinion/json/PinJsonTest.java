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
package org.pinion.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;

class PinJsonTest {
    private static final Cid CID = Cid.parse("QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn");
    private static final Cid OTHER = Cid.parse("bafkqaaa");
    private static final PeerId PEER = PeerId.parse("QmXZrtE5jQwXNqCJMfHUTQkvhQ4ZAnqMnmzFMJfLewuabc");
    private static final Pin FULL = new Pin(
            CID,
            PinType.SHARD,
            List.of(PEER),
            0,
            OTHER,
            Instant.parse("2026-01-02T03:04:05.12Z"),
            PinOptions.builder()
                    .replication(2, 3)
                    .name("a \"name\"\n")
                    .mode(PinMode.DIRECT)
                    .shardSize(-1)
                    .userAllocations(List.of(PEER))
                    .expireAt(Instant.parse("+10000-01-01T00:00:00Z"))
                    .metadata(Map.of("Key", "value"))
                    .pinUpdate(OTHER)
                    .origins(List.of(Multiaddr.parse("/ip4/192.0.2.1/tcp/4001")))
                    .build());

    private static String write(Pin pin, PinForm form) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (JsonGenerator out = GoJson.compact(text)) {
            new PinJsonWriter(time -> ZoneOffset.ofHours(2)).pin(out, pin, form);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    private static Pin read(String json) throws IOException {
        try (JsonParser in = new JsonFactory().createParser(json)) {
            in.nextToken();
            return new PinJsonReader(PinType.DATA, -1, time -> {}).read(in, null);
        }
    }

    private static Pin named(String name) {
        return Pin.of(CID, PinOptions.builder().name(name).build());
    }

    @Test
    void everyFieldSurvivesWritingAndReading() throws IOException {
        assertThat(read(write(FULL, PinForm.STORED))).isEqualTo(FULL);
    }

    @Test
    void aStoredPinHasTheKeysAndEmptyValuesOfIpfsCluster() throws IOException {
        assertThat(write(named(""), PinForm.STORED))
                .isEqualTo("{\"replication_factor_min\":0,\"replication_factor_max\":0,\"name\":\"\","
                        + "\"mode\":\"recursive\",\"shard_size\":0,\"user_allocations\":null,"
                        + "\"expire_at\":\"0001-01-01T00:00:00Z\",\"metadata\":null,\"pin_update\":null,\"origins\":[],"
                        + "\"cid\":\"" + CID + "\",\"type\":\"pin\",\"allocations\":[],\"max_depth\":-1,"
                        + "\"reference\":null,\"timestamp\":\"0001-01-01T00:00:00Z\"}");
    }

    @Test
    void formsDifferInTheirEmptyValues() throws IOException {
        assertThat(write(named(""), PinForm.SUBMITTED)).contains("\"metadata\":{}", "\"origins\":null");
        assertThat(write(FULL, PinForm.EXPORTED))
                .contains("\"user_allocations\":null", "\"timestamp\":\"2026-01-02T05:04:05.12+02:00\"");
    }

    @Test
    void anOldExportWithLinksAndANumericTypeIsRead() throws IOException {
        Pin pin = read("{\"cid\":{\"/\":\"" + CID + "\"},\"type\":16,\"reference\":{\"/\":\"" + OTHER + "\"}}");
        assertThat(pin.cid()).isEqualTo(CID);
        assertThat(pin.type()).isEqualTo(PinType.SHARD);
        assertThat(pin.reference()).isEqualTo(OTHER);
    }

    @Test
    void textIsEscapedAsGoEscapesIt() throws IOException {
        assertThat(write(named("<&>\u001f\u2028ä\uD83D\uDE00"), PinForm.STORED))
                .contains("\"name\":\"\\u003c\\u0026\\u003e\\u001f\\u2028ä\uD83D\uDE00\"");
    }

    @Test
    void surrogatePairsSurviveInLongTextAndUnpairedSurrogatesAreReplaced() throws IOException {
        String name = "a" + "\uD83D\uDE00".repeat(5000);
        assertThat(write(named(name), PinForm.STORED)).contains(name);
        assertThat(write(named("\uDE00x\uD83D"), PinForm.STORED)).contains("\"\uFFFDx\uFFFD\"");
    }

    @Test
    void unpairedSurrogatesAreAlsoReplacedInStatusesAndErrors() throws IOException {
        String cut = "x\uD83D";
        SortedMap<PeerId, PeerPinStatus> peers = new TreeMap<>();
        peers.put(PEER, new PeerPinStatus(cut, null, List.of(), TrackerStatus.PIN_ERROR, null, cut, 1, false));
        GlobalPinInfo info = new GlobalPinInfo(CID, cut, List.of(), List.of(), null, new TreeMap<>(), peers);
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (JsonGenerator out = GoJson.compact(text)) {
            new PinJsonWriter(time -> ZoneOffset.UTC).status(out, info);
            new RecordWriter(time -> ZoneOffset.UTC).write(out, new ClusterResponses.ErrorResponse(400, cut));
        }

        assertThat(text.toString(StandardCharsets.UTF_8)).contains("x\uFFFD").doesNotContain("ud83d");
    }

    @Test
    void keysMatchInAnyCaseAndUnknownOnesAreSkipped() throws IOException {
        assertThat(read("{\"later\":{\"cid\":[1]},\"CID\":\"" + CID + "\",\"Name\":\"n\",\"origins\":null}"))
                .isEqualTo(named("n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"name\":7}|name: must be a string",
                "{\"replication_factor_min\":\"2\"}|replication_factor_min: must be an integer",
                "{\"shard_size\":-1}|shard_size: must be an integer from 0",
                "{\"origins\":{}}|origins: must be a list",
                "{\"metadata\":{\"a\":1}}|metadata: must be a string",
                "{\"expire_at\":\"tomorrow\"}|expire_at: not an RFC 3339 time"
            })
    void anInvalidFieldIsNamed(String json, String message) {
        assertThatThrownBy(() -> read(json))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message);
    }
}
