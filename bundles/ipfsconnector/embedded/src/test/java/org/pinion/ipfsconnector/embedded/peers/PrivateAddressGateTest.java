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
package org.pinion.ipfsconnector.embedded.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;

class PrivateAddressGateTest {
    private static final PeerId PEER = PeerId.parse("12D3KooWBynerVFHXKFnHDpsR8MSxuiLKF6yCCoHxEm8UqpaTUXj");
    private static final PeerId OTHER = PeerId.parse("QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN");
    private static final Multiaddr NUMBER = Multiaddr.parse("/ip4/10.0.0.5/tcp/4001");
    private static final Multiaddr NAME = Multiaddr.parse("/dns4/example.com/tcp/4001");

    private boolean isPublic;
    private final PrivateAddressGate gate = new PrivateAddressGate(() -> isPublic);

    private boolean allows(PeerId peer, Multiaddr address, String ip) throws Exception {
        return gate.allows(peer, address, InetAddress.getByName(ip));
    }

    @Test
    void publicMachinesAreDialled() throws Exception {
        for (boolean now : List.of(true, false)) {
            isPublic = now;
            assertThat(allows(PEER, Multiaddr.parse("/ip4/8.8.8.8/tcp/1"), "8.8.8.8"))
                    .isTrue();
            assertThat(allows(PEER, NAME, "2606:4700::1111")).isTrue();
        }
    }

    @Test
    void untrustedDnsNamesNeverLeadToPrivateAddresses() throws Exception {
        for (String ip : List.of("10.0.0.5", "127.0.0.1", "169.254.169.254", "::1", "fd00::1", "::ffff:10.0.0.5")) {
            assertThat(allows(PEER, NAME, ip)).as(ip).isFalse();
        }
        gate.allow(PEER, List.of(NUMBER));
        assertThat(allows(PEER, NAME, "10.0.0.5")).isFalse();
        gate.allow(PEER, List.of(NAME.withPeerId(PEER)));
        assertThat(allows(PEER, NAME, "10.0.0.5")).isTrue();
    }

    @Test
    void aPublicNodeDialsOnlyPrivateMachinesThatWereNamed() throws Exception {
        assertThat(allows(PEER, NUMBER, "10.0.0.5")).isTrue();
        isPublic = true;
        assertThat(allows(PEER, NUMBER, "10.0.0.5")).isFalse();
        gate.allow(PEER, List.of());
        assertThat(allows(PEER, NUMBER, "10.0.0.5")).isTrue();
        assertThat(allows(OTHER, NUMBER, "10.0.0.5")).isFalse();
        gate.allow(OTHER, List.of(NUMBER));
        assertThat(allows(OTHER, NUMBER, "10.0.0.5")).isTrue();
    }
}
