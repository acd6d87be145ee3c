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
package org.pinion.api.kuborpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.KeyFormat;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.RunningNode;

/** Names, keys and records on a node without routing. They are compared with Kubo's in the interop tests. */
class NameCommandsTest {
    @RegisterExtension
    static final RunningNode NODE = RunningNode.withRpcApi();

    private static JsonNode json(String command) throws Exception {
        return RunningNode.JSON.readTree(NODE.call(command));
    }

    private static String error(HttpResponse<byte[]> response) throws IOException {
        assertThat(response.statusCode()).isEqualTo(500);
        return RunningNode.JSON.readTree(response.body()).path("Message").asText();
    }

    private static String error(String command) throws Exception {
        return error(NODE.post(command, new byte[0]));
    }

    private static IpnsRecord record(String name) throws Exception {
        byte[] bytes = Base64.getDecoder()
                .decode(json("routing/get?arg=/ipns/" + name).path("Extra").asText());
        return IpnsRecord.verify(PeerId.parse(name), bytes, Instant.now());
    }

    private static byte[] signed(PrivateKey key, long sequence, long validSeconds) {
        return IpnsRecord.create(
                        key, "/ipfs/bafkqaaa", sequence, Instant.now().plusSeconds(validSeconds), Duration.ZERO)
                .bytes();
    }

    @Test
    void aPublishedNameWorksWhereverAPathDoes() throws Exception {
        String site = NODE.addFolder();
        String name =
                json("name/publish?allow-offline=true&arg=" + site).path("Name").asText();
        String path = "/ipns/" + name;
        assertThat(json("name/resolve").path("Path").asText()).isEqualTo("/ipfs/" + site);
        assertThat(json("resolve?arg=" + path + "/a.txt").path("Path").asText())
                .isEqualTo("/ipfs/" + RunningNode.HELLO);
        assertThat(NODE.call("cat?arg=ipns://" + name + "/a.txt")).isEqualTo("hello\n");
        for (String command : List.of(
                "ls", "refs", "block/stat", "dag/stat", "dag/get", "dag/resolve", "pin/ls", "pin/rm", "pin/add")) {
            assertThat(NODE.call(command + "?arg=" + path).replace(path, site))
                    .as(command)
                    .containsAnyOf(site, RunningNode.HELLO);
        }
        assertThat(NODE.call("get?arg=" + path)).contains(name + "/a.txt");
    }

    @Test
    void theSequenceGrowsWithEveryChangeAndNeverGoesBack() throws Exception {
        String name = json("key/gen?arg=counted").path("Id").asText();
        String publish = "name/publish?allow-offline=true&resolve=false&key=counted&arg=";
        NODE.call(publish + "bafkqaaa");
        NODE.call(publish + "bafkqaaa");
        assertThat(record(name).sequence()).isZero();
        NODE.call(publish + RunningNode.NOBODY_HAS);
        assertThat(record(name).sequence()).isOne();
        NODE.call(publish + RunningNode.NOBODY_HAS + "&lifetime=1m");
        assertThat(record(name).sequence())
                .as("or the longer validity would win")
                .isEqualTo(2);
        assertThat(error(publish + "bafkqaaa&sequence=2")).contains("must be greater");
        NODE.call(publish + "bafkqaaa&sequence=18446744073709551615");
        assertThat(error(publish + RunningNode.HELLO)).contains("can't replace a newer value");
    }

    @Test
    void aPublishThatFailsLeavesTheNameAsItWas() throws Exception {
        String name = json("key/gen?arg=failing").path("Id").asText();
        String publish = "name/publish?key=" + name + "&arg=";
        assertThat(error(publish + "bafkqaaa")).contains("pass `--allow-offline`");
        assertThat(error(publish + RunningNode.NOBODY_HAS + "&allow-offline=true&offline=true"))
                .contains("not found");
        assertThat(error(publish + "bafkqaaa&lifetime=soon")).contains("error parsing lifetime");
        assertThat(error(publish + "bafkqaaa&lifetime=1m&ttl=1h")).contains("must not be greater than lifetime");
        assertThat(error("name/publish?key=none&arg=bafkqaaa")).contains("no key by the given name");
        assertThat(error("name/resolve?arg=" + name)).startsWith("could not resolve name");
    }

    @Test
    void recordsThatAreExpiredOversizedWronglySignedOrOlderAreRefused() throws Exception {
        PrivateKey key = PrivateKey.generate(KeyType.ED25519);
        String put = "routing/put?allow-offline=true&arg=/ipns/" + PeerId.of(key);
        byte[] current = signed(key, 5, 600);
        assertThat(NODE.upload(put, current).statusCode()).isEqualTo(200);
        assertThat(error(NODE.upload(put, signed(key, 6, -1)))).contains("expired");
        assertThat(error(NODE.upload(put, Arrays.copyOf(signed(key, 6, 600), 20_000))))
                .contains("limit 10240");
        assertThat(error(NODE.upload(put, signed(PrivateKey.generate(KeyType.ED25519), 6, 600))))
                .contains("signature");
        assertThat(error(NODE.upload(put, signed(key, 4, 6000)))).contains("can't replace a newer value");
        assertThat(error(NODE.upload("name/inspect", new byte[] {1, 2, 3}))).contains("malformed");
        assertThat(NODE.post("name/get?arg=" + PeerId.of(key), new byte[0]).body())
                .isEqualTo(current);
    }

    @Test
    void keysAreImportedListedAndRemovedButNeverReplaced() throws Exception {
        PrivateKey key = PrivateKey.generate(KeyType.ED25519);
        byte[] pem = KeyFormat.PEM_PKCS8.encode(key);
        assertThat(error(NODE.upload("key/import?arg=../up", pem))).contains("try again with format=pem-pkcs8");
        assertThat(NODE.upload("key/import?format=pem-pkcs8-cleartext&arg=../up", pem)
                        .statusCode())
                .isEqualTo(200);
        assertThat(error("key/gen?arg=../up")).contains("already exists");
        assertThat(error("key/gen?arg=self")).contains("cannot create key");
        assertThat(error("key/gen?arg=weak&type=rsa&size=1024")).contains("2048 to 8192");
        assertThat(error("key/rm?arg=../up&arg=self")).contains("cannot remove key");
        assertThat(NODE.call("key/list?ipns-base=b58mh")).contains("{\"Name\":\"../up\",\"Id\":\"" + PeerId.of(key));
        NODE.call("key/rm?arg=../up");
        assertThat(NODE.call("key/list")).doesNotContain("../up");
    }
}
