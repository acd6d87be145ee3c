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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.spi.access.Caller;
import org.pinion.spi.content.FileContent;
import org.pinion.spi.content.FileResponse;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryUse;

/** The contract with which other APIs read files, here from the blocks of another peer. */
@Timeout(60)
class ContentReaderTest {
    private static final Caller OPERATOR = Caller.operator("", "");

    private final byte[] content = ReadingCluster.random(50_000);
    private final Executors executors = Executors.onClassPath();
    private ReadingCluster cluster;
    private ContentReaderService reader;
    private String cid;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        cluster = new ReadingCluster(folder);
        reader = new ContentReaderService(
                cluster.services().context(), ReadingCluster.secrets(cluster.peers.get(0).id), executors);
        cid = cluster.peers.get(1).addFile(content).cid().toString();
    }

    @AfterEach
    void stop() {
        reader.close();
        cluster.close();
    }

    @Test
    void aRangeHoldsMemoryUntilItIsClosed() throws IOException {
        try (FileContent file = reader.open(OPERATOR, cid, 1500, 20_000)) {
            assertThat(file.sizeBytes()).isEqualTo(content.length);
            assertThat(file.stream().readAllBytes()).isEqualTo(Arrays.copyOfRange(content, 1500, 21_500));
            assertThat(executors.memory().reservations(MemoryUse.DOWNLOAD)).isOne();
        }
        try (FileContent file = reader.open(OPERATOR, cid)) {
            assertThat(file.stream().readAllBytes()).isEqualTo(content);
        }
        assertThat(executors.memory().reservations(MemoryUse.DOWNLOAD)).isZero();
        assertThat(executors.memory().reservations(MemoryUse.PREFETCH)).isZero();
    }

    @Test
    void aRefusedReadKeepsNoMemory() {
        String directory = cluster.peers.get(0).directory().toString();

        assertThatThrownBy(() -> reader.open(Caller.ANONYMOUS, cid)).hasMessageContaining("needs a credential");
        assertThatThrownBy(() -> reader.open(OPERATOR, directory)).hasMessageContaining("is a directory");
        assertThatThrownBy(() -> reader.open(OPERATOR, cid, 50_001, 1)).hasMessageContaining("only 50000 bytes");
        assertThat(executors.memory().reservations(MemoryUse.DOWNLOAD)).isZero();
    }

    @Test
    void theHeadersOfTheApiReplaceTheDefaultsAndDecideConditions() throws Exception {
        FileResponse file = FileResponse.of(cid)
                .withHeader("etag", "\"md5\"")
                .withHeader("content-type", "text/csv")
                .withLastModified(Instant.ofEpochMilli(1500));
        cluster.serve(
                Endpoint.get("Object", "/object", "Reads an object").raw(exchange -> reader.send(exchange, file)));

        HttpResponse<byte[]> response = cluster.get("/object", "If-Match", "\"md5\"");
        assertThat(response.body()).isEqualTo(content);
        assertThat(response.headers().allValues("content-type")).containsExactly("text/csv");
        assertThat(response.headers().allValues("etag")).containsExactly("\"md5\"");
        assertThat(cluster.get("/object", "If-Match", "\"other\"").statusCode()).isEqualTo(412);
        assertThat(cluster.get("/object", "If-Modified-Since", "Thu, 01 Jan 1970 00:00:01 GMT")
                        .statusCode())
                .isEqualTo(304);
    }
}
