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
package org.pinion.consensus.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;

class PeerChannelTest {
    @Test
    void callToASilentPeerTimesOutAndTheNextOneOpensANewStream() {
        AtomicInteger streams = new AtomicInteger();
        Host silent = (Host) Proxy.newProxyInstance(
                Host.class.getClassLoader(), new Class<?>[] {Host.class}, (proxy, method, arguments) -> {
                    streams.incrementAndGet();
                    return new CompletableFuture<>();
                });
        PeerChannel channel = new PeerChannel(
                silent, PeerId.ofBytes(Multihash.sha256(new byte[0]).bytes()));

        for (int call = 1; call <= 2; call++) {
            assertThatThrownBy(() -> channel.call(RequestType.APPEND, new byte[0], Duration.ofMillis(5)))
                    .hasMessageContaining("APPEND was not answered within 5 ms");
            assertThat(streams).hasValue(call);
        }
    }
}
