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
package org.pinion.cluster.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.common.ReferenceVectors;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.IpfsId;

class PingValueTest {
    @Test
    void pingValueIsThatOfTheReference() throws IOException {
        String json = ReferenceVectors.of("ping-value").get(0).path("decoded").asText();
        PingValue value = PingValue.parse(json);
        assertThat(value.peername()).isEqualTo("host-a");
        assertThat(value.ipfsAddresses()).hasSize(1);
        assertThat(value.toJson()).isEqualTo(json);
    }

    @Test
    void pingTellsOnlyAddressesThatOthersMayReach() {
        List<Multiaddr> addresses = List.of(
                Multiaddr.parse("/ip4/127.0.0.1/tcp/4001"),
                Multiaddr.parse("/ip6/::1/tcp/4001"),
                Multiaddr.parse("/ip4/169.254.1.1/tcp/4001"),
                Multiaddr.parse("/ip4/192.168.1.2/tcp/4001"),
                Multiaddr.parse("/ip6/fe80::1/tcp/4001"),
                Multiaddr.parse("/dns4/example.com/tcp/4001"));
        PingValue value = PingValue.of("n", new IpfsId(Fakes.peer(3), addresses, ""), new TreeMap<>());
        assertThat(value.ipfsAddresses())
                .containsExactly(
                        Multiaddr.parse("/ip4/192.168.1.2/tcp/4001"), Multiaddr.parse("/dns4/example.com/tcp/4001"));
    }

    @Test
    void oddPingValuesSayNothingAndNothingFails() {
        for (String odd : List.of("", "{", "[]", "{\"peer_name\":1}", "{\"ipfs_id\":\"x\"}", "{\"a\":{}}", "\"")) {
            assertThat(PingValue.parse(odd)).isEqualTo(PingValue.UNKNOWN);
        }
        assertThat(PingValue.parse("{ \"peer_name\" : \"a\\u0041\\n\\\"\" , \"later\" : [\"x\"] }")
                        .peername())
                .isEqualTo("aA\n\"");
        PingValue odd = new PingValue("<a&b> \\ \" \n", null, List.of(), new TreeMap<>(), Map.of(), "public at \"x\"");
        assertThat(PingValue.parse(odd.toJson())).isEqualTo(odd);
        assertThat(PingValue.UNKNOWN.toJson()).isEqualTo("{}");
    }
}
