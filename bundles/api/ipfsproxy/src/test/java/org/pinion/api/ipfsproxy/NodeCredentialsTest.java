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
package org.pinion.api.ipfsproxy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.Multiaddr;

/** The peer's internal token must not reach another program. */
class NodeCredentialsTest {
    @ParameterizedTest
    @CsvSource({
        "/ip4/127.0.0.1/tcp/5001, /ip4/127.0.0.1/tcp/5001, true",
        "/ip4/127.0.0.1/tcp/5001, /ip4/0.0.0.0/tcp/5001, true",
        "/ip6/::1/tcp/5001, /ip6/::/tcp/5001, true",
        "/unix/run/node.sock, /unix/run/node.sock, true",
        "/ip4/127.0.0.1/tcp/5002, /ip4/127.0.0.1/tcp/5001, false",
        "/ip4/127.0.0.2/tcp/5001, /ip4/127.0.0.1/tcp/5001, false",
        "/ip4/192.0.2.1/tcp/5001, /ip4/0.0.0.0/tcp/5001, false",
        "/dns/kubo.example/tcp/5001, /ip4/0.0.0.0/tcp/5001, false",
        "/unix/run/kubo.sock, /unix/run/node.sock, false"
    })
    void onlyTheListenersOwnAddressIsThisPeersApi(String node, String listener, boolean same) {
        assertThat(NodeCredentials.reaches(NodeAddress.of(node, false), Multiaddr.parse(listener)))
                .isEqualTo(same);
    }
}
