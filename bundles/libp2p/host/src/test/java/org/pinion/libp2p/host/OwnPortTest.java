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
package org.pinion.libp2p.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.libp2p.host.TestHosts.await;
import static org.pinion.libp2p.host.TestHosts.settings;
import static org.pinion.libp2p.host.TestHosts.until;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;

/** Between two hosts at an address of this machine that is not loopback, where ports may be translated. */
class OwnPortTest {
    private final TestHosts hosts = new TestHosts();
    private Host one;
    private Host other;

    @BeforeEach
    void open() throws Exception {
        String here = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(ip -> ip instanceof Inet4Address && !ip.isLoopbackAddress())
                .map(InetAddress::getHostAddress)
                .findFirst()
                .orElse(null);
        Assumptions.assumeTrue(here != null, "skipped: this machine has no address but loopback");
        one = hosts.open(settings().withListen(List.of(Multiaddr.parse("/ip4/0.0.0.0/tcp/0"))));
        other = hosts.open(settings().withListen(List.of(Multiaddr.parse("/ip4/" + here + "/tcp/0"))));
    }

    @AfterEach
    void close() {
        hosts.close();
    }

    private static String port(Multiaddr address) {
        return address.value("tcp").orElseThrow();
    }

    @Test
    void othersSeeThePortOnWhichWeListenAndASecondDialTakesAnotherOne() throws Exception {
        String listening = port(one.listenAddresses().get(0));

        Connection first = await(one.connect(other.id(), other.listenAddresses()));

        assertThat(port(first.localAddress())).isEqualTo(listening);
        until(() -> !other.connections().isEmpty());
        assertThat(other.connections())
                .singleElement()
                .satisfies(seen -> assertThat(port(seen.remoteAddress())).isEqualTo(listening));

        first.close();
        // the port is still bound to the connection that was, as long as the system keeps it
        Connection second = await(one.connect(other.id(), other.listenAddresses()));
        assertThat(second.isOpen()).isTrue();
        until(() -> other.connections().stream()
                .anyMatch(seen -> port(seen.remoteAddress()).equals(port(second.localAddress()))));
        assertThat(await(other.connect(one.id(), List.of())).isOpen()).isTrue();
    }

    @Test
    void bothSidesMayDialAtOnce() {
        // more from one address would come too fast for a host
        for (int i = 0; i < 4; i++) {
            CompletionStage<Connection> there = one.connect(other.id(), other.listenAddresses());
            List<Multiaddr> back = one.addresses().stream()
                    .filter(address -> !address.value("ip4").orElseThrow().startsWith("127."))
                    .toList();
            CompletionStage<Connection> here = other.connect(one.id(), back);

            assertThat(await(there).isOpen()).isTrue();
            assertThat(await(here).remotePeer()).isEqualTo(one.id());
            one.disconnect(other.id());
            other.disconnect(one.id());
        }
    }
}
