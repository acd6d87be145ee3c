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
package org.pinion.ipfsconnector.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipfsconnector.embedded.peers.PreferredPeers;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostSettings;

/** What is wanted before anybody is there who has it. */
class FetchTest {
    @TempDir
    Path folder;

    private final TestNetwork network = new TestNetwork();

    private TestNode node(String name) {
        return new TestNode(network, folder.resolve(name), Map.of());
    }

    @Test
    void aPinThatFindsNobodyGetsItsBlocksFromTheNodeThatComesNext() throws Exception {
        List<Block> blocks = TestNode.deepFile(30, 20_000);
        try (TestNode wants = node("wants");
                TestNode empty = node("empty");
                TestNode has = node("has")) {
            CompletableFuture<Void> pin = wants.ipfs.pin(
                    TestNode.recursive(blocks.get(blocks.size() - 1).cid()));
            has.put(blocks);
            wants.ipfs.connect(empty.ipfs.id().join().addresses()).join();
            assertThat(pin).isNotDone();

            has.ipfs.connect(wants.ipfs.id().join().addresses()).join();

            pin.join();
            assertThat(wants.hasAll(blocks)).isTrue();
        }
    }

    @Test
    void aNodeThatWasAwayWhenItWasToBeMetIsMetWhilePinsWait() throws Exception {
        List<Block> blocks = TestNode.deepFile(31, 20_000);
        List<Multiaddr> addresses;
        try (TestNode early = node("has")) {
            addresses = early.ipfs.id().join().addresses();
        }
        try (TestNode wants = node("wants")) {
            wants.ipfs.connect(addresses).join();
            CompletableFuture<Void> pin = wants.ipfs.pin(
                    TestNode.recursive(blocks.get(blocks.size() - 1).cid()));
            try (TestNode has = node("has")) {
                has.put(blocks);

                pin.join();
                assertThat(wants.hasAll(blocks)).isTrue();
            }
        }
    }

    @Test
    void noMoreMembersAreDialledThanAreKept() throws Exception {
        List<Multiaddr> members = new ArrayList<>();
        for (int i = 0; i < PreferredPeers.MAX_MEMBERS + 50; i++) {
            Host member = network.open(HostSettings.of(PrivateKey.generate(KeyType.ED25519)));
            members.add(Multiaddr.parse("/ip4/127.0.0.1/tcp/" + (1000 + i)).withPeerId(member.id()));
        }
        try (TestNode node = node("one")) {
            node.ipfs.connect(members).join();
            assertThat(node.ipfs.swarmPeers().join()).hasSize(PreferredPeers.MAX_MEMBERS);
        }
    }
}
