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

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.RunningNode;

/** {@code /routing/v1/ipns}. Kubo is its client in the interop tests. */
class DelegatedIpnsTest {
    @RegisterExtension
    static final RunningNode NODE = RunningNode.withGateway();

    private final PrivateKey key = PrivateKey.generate(KeyType.ED25519);
    private final String path = "/routing/v1/ipns/" + IpnsNames.text(PeerId.of(key));

    private static byte[] record(PrivateKey signer, long sequence, long validSeconds) {
        Instant validUntil = Instant.now().plusSeconds(validSeconds);
        return IpnsRecord.create(signer, "/ipfs/bafkqaaa", sequence, validUntil, Duration.ofSeconds(30))
                .bytes();
    }

    private int put(byte[] body, String mediaType) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + NODE.gatewayPort() + path))
                .header("Content-Type", mediaType)
                .PUT(HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        return RunningNode.CLIENT
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void aRecordThatWasPutIsServedWithItsTtlAndOnlyABetterValidOneReplacesIt() throws Exception {
        HttpResponse<byte[]> none = NODE.get(path);
        assertThat(none.statusCode()).isEqualTo(200);
        assertThat(RunningNode.header(none, "Content-Type").orElseThrow()).startsWith("text/plain");

        byte[] current = record(key, 5, 600);
        assertThat(put(current, "text/plain")).isEqualTo(406);
        assertThat(put(current, IpnsRecord.MEDIA_TYPE)).isEqualTo(200);
        for (byte[] bad : List.of(
                record(key, 4, 6000),
                record(key, 6, -10),
                record(PrivateKey.generate(KeyType.ED25519), 6, 600),
                Arrays.copyOf(record(key, 6, 600), 11_000))) {
            assertThat(put(bad, IpnsRecord.MEDIA_TYPE)).isEqualTo(400);
        }

        HttpResponse<byte[]> found = NODE.get(path, "Accept", IpnsRecord.MEDIA_TYPE);
        assertThat(found.body()).isEqualTo(current);
        assertThat(RunningNode.header(found, "Content-Type")).contains(IpnsRecord.MEDIA_TYPE);
        assertThat(RunningNode.header(found, "Cache-Control").orElseThrow()).startsWith("public, max-age=30,");
    }

    @Test
    void otherNamesAndMediaTypesAreRefused() throws Exception {
        assertThat(NODE.get(path, "Accept", "application/json").statusCode()).isEqualTo(406);
        assertThat(NODE.get("/routing/v1/ipns/example.org").statusCode()).isEqualTo(400);
        assertThat(NODE.get("/routing/v1/ipns/bafkqaaa").statusCode()).isEqualTo(400);
    }
}
