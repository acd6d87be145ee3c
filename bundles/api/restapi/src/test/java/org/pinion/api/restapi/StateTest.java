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
package org.pinion.api.restapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.client.ApiException;
import org.pinion.client.ClusterClient;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PinsetImport.Progress;
import org.pinion.spi.cluster.PinsetImport.Wishes;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.internal.History;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.privacy.Privacy;

/** The pin set as a whole, over HTTP. */
class StateTest {
    private static final Cid CID = Cid.parse("QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N");

    @TempDir
    Path folder;

    private RunningApi api;

    @BeforeEach
    void open() {
        api = new RunningApi(folder);
    }

    @AfterEach
    void close() {
        api.close();
    }

    private void hold(Cid cid, String name) {
        api.cluster.pin(Pin.of(cid, PinOptions.builder().name(name).build()));
    }

    private static <T> List<T> drain(Cursor<T> cursor) {
        List<T> all = new ArrayList<>();
        try (cursor) {
            for (T next = cursor.next(); next != null; next = cursor.next()) {
                all.add(next);
            }
        }
        return all;
    }

    @Test
    void thePinSetIsSaved() throws IOException {
        assertThat(api.ask("GET", "/state")).startsWith("HTTP/1.1 204");
        hold(CID, "one");
        assertThat(api.ask("GET", "/state")).contains("\"cid\":\"" + CID + "\",\"type\":\"pin\"");
    }

    @Test
    void syncComparesTheStateWithTheNode() throws IOException {
        hold(CID, "one");
        assertThat(api.ask("POST", "/pins/" + CID + "/sync?local=true")).contains("{\"cid\":\"" + CID + "\"");
        assertThat(api.ask("POST", "/pins/sync")).startsWith("HTTP/1.1 204");
        assertThat(api.cluster.reconciled).isEqualTo(2);
        assertThat(api.ask("POST", "/pins/bad/sync")).startsWith("HTTP/1.1 400");
        assertThat(api.ask("GET", "/pins/sync")).startsWith("HTTP/1.1 400");
    }

    @Test
    void eachLineOfAPrivateClusterSaysSo() throws IOException {
        hold(CID, "one");
        assertThat(api.ask("GET", "/state")).doesNotContain("privacy");

        api.privacy = Privacy.PRIVATE;

        assertThat(api.ask("GET", "/state")).contains(",\"privacy\":\"private\"}\n");
    }

    @Test
    void linesOfAnyLengthComeWhole() {
        for (int i = 0; i < 300; i++) {
            hold(MemoryCluster.cid("pin " + i), "ü".repeat(i == 7 ? 100_000 : i));
        }
        try (ClusterClient client = api.client()) {
            List<String> pieces = drain(client.exportState());
            assertThat(pieces).allMatch(piece -> piece.endsWith("}\n"));
            assertThat(String.join("", pieces).lines())
                    .hasSize(300)
                    .anyMatch(line -> line.contains("\"" + "ü".repeat(100_000) + "\""));
        }
    }

    @Test
    void aPinSetThatCannotBeReadToItsEndIsAFailure() {
        hold(CID, "fine");
        hold(MemoryCluster.cid("x"), "broken");
        try (ClusterClient client = api.client()) {
            assertThatThrownBy(() -> drain(client.exportState()))
                    .isInstanceOf(ApiException.class)
                    .hasMessageContaining("broken at");
        }
    }

    @Test
    void savedPinsAreSentAndTheResultIsTheLastLine() {
        byte[] text = "x".repeat(300_000).getBytes(StandardCharsets.UTF_8);
        try (ClusterClient client = api.client()) {
            List<Progress> all =
                    drain(client.importState(new ByteArrayInputStream(text), new Wishes(true, false, true)));
            Progress first = new Progress(300_000, 0, 0, 0, 0, 1, List.of("line 7 <&> is no pin"), false);
            assertThat(all).hasSize(2).first().isEqualTo(first);
            assertThat(all.get(1).done()).isTrue();
            assertThat(api.cluster.imported).isEqualTo(new Wishes(true, false, true));
            assertThatThrownBy(() ->
                            drain(client.importState(InputStream.nullInputStream(), new Wishes(false, false, false))))
                    .isInstanceOfSatisfying(
                            ApiException.class, e -> assertThat(e.code()).isEqualTo(400))
                    .hasMessageContaining("there is no pin in it");
        }
    }

    @Test
    void aFileThatCannotBeReadIsToldAsThat() {
        InputStream broken = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("the disk is gone");
            }
        };
        try (ClusterClient client = api.client()) {
            assertThatThrownBy(() -> drain(client.importState(broken, new Wishes(false, false, false))))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("the disk is gone");
        }
    }

    @Test
    void aMisspeltWishImportsNothing() throws IOException {
        assertThat(api.ask("POST", "/state?dryrun=true", "Content-Length: 0"))
                .startsWith("HTTP/1.1 400")
                .contains("unknown parameter dryrun");
        assertThat(api.ask("POST", "/state?dry-run=yes", "Content-Length: 0"))
                .startsWith("HTTP/1.1 400")
                .contains("is not true or false");
        assertThat(api.cluster.imported).isNull();
    }

    @Test
    void theHistoryIsCompactedWhereThereIsOne() throws IOException {
        assertThat(api.ask("POST", "/state/compact", "Content-Length: 0"))
                .startsWith("HTTP/1.1 404")
                .contains("its consensus is not crdt");
        HistoryReport report =
                new HistoryReport(7, 8, 9, List.of(new HistoryReport.Need(MemoryCluster.NODE, "is \"away\"")));
        List<String> asked = new ArrayList<>();
        api.services.put(History.class, (dryRun, force) -> {
            asked.add(dryRun + " " + force);
            return CompletableFuture.completedFuture(report);
        });
        try (ClusterClient client = api.client()) {
            assertThat(client.compactState(true, false)).isEqualTo(report);
            assertThat(client.compactState(false, true)).isEqualTo(report);
        }
        assertThat(asked).containsExactly("true false", "false true");
        assertThat(api.ask("POST", "/state/compact?dryrun=true", "Content-Length: 0"))
                .startsWith("HTTP/1.1 400");
    }
}
