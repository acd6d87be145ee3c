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
package org.pinion.itests.testkit.crowd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.libp2p.api.Registration;

/**
 * What an IPFS node has to master in a crowd. A subclass says which node runs: Pinion's, or Kubo as the control that
 * shows the scenarios to be fair. Deadlines only bound the waits; speed is compared in the benchmarks.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit calls startCrowd first
public abstract class CrowdScenarios {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final int LEAVES = 400;

    private Path folder;
    private Crowd crowd;
    private CrowdPeer peering;

    /** A DHT client for the scenarios that can share one. */
    private CrowdNode client;

    /** Starts the node under test. */
    protected abstract CrowdNode start(Path folder, NodeSetup setup) throws IOException;

    /** How many of the 20 closest servers must hold each provider record, so that it outlives their churn. */
    protected int requiredRecordHolders() {
        return 10;
    }

    /** How long the node may take to provide a file. */
    protected Duration providingDeadline() {
        return DEADLINE.multipliedBy(2);
    }

    @BeforeAll
    void startCrowd(@TempDir Path temporary) throws IOException {
        folder = temporary;
        crowd = new Crowd(Crowd.USUAL_SIZE, 36);
        peering = crowd.newClient();
        List<Multiaddr> bootstrap = List.of(crowd.servers().get(0).address());
        client = start(
                folder.resolve("client"), new NodeSetup("dhtclient", bootstrap, List.of(peering.address()), List.of()));
        client.awaitJoined();
    }

    @AfterAll
    void closeCrowd() throws IOException {
        if (client != null) {
            client.close();
        }
        crowd.close();
    }

    @Test
    void pinsFromOneProviderWhileEightyOtherConnectionsAreOpen() throws IOException {
        Map<String, Content> contents = contents("among eighty", 20);
        List<CrowdPeer> unannounced = new ArrayList<>();
        boolean announced = false;
        for (Content content : contents.values()) {
            // Every other provider is connected but has no record, as another member of a cluster may be.
            announced = !announced;
            if (announced) {
                crowd.provide(crowd.newClient(), content);
            } else {
                unannounced.add(crowd.newClient().holding(content));
            }
        }
        dialFrom(crowd.servers().subList(0, 80), client);
        // These come last, because the node may trim an idle connection after its grace period, and could not find them
        // again.
        dialFrom(unannounced, client);

        assertPins(client, contents);
    }

    @Test
    void findsTheOneLivingProviderAmongAHundredDeadOnes() throws IOException {
        Map<String, Content> contents = contents("among the dead", 4);
        crowd.addDeadProviders(
                100, contents.values().stream().map(Content::root).toList());
        for (Content content : contents.values()) {
            crowd.provide(crowd.newClient(), content);
        }

        assertPins(client, contents);
    }

    @Test
    void looksUpAProviderThatChangedItsPort() throws IOException {
        Map<String, Content> contents = contents("moved", 5);
        for (Content content : contents.values()) {
            crowd.provideAtStaleAddress(crowd.newClient(), content);
        }

        assertPins(client, contents);
    }

    @Test
    void theRootAndAllBlocksOfAnAddedFileBecomeFindable() {
        assertFindable(client, client.add(LEAVES, 1));
    }

    @Test
    void providesAllBlocksDespiteAnOutageOfTenSeconds() throws InterruptedException {
        CrowdNode.AddedFile file = client.add(LEAVES, 2);
        Registration outage = crowd.cutOff(client.id());
        try {
            assertThat(file.findableLeaves(crowd, client.id()))
                    .as("blocks provided before the outage")
                    .isLessThan(LEAVES);
            Thread.sleep(10_000); // the length of the outage
        } finally {
            outage.close();
        }

        assertFindable(client, file);
    }

    @Test
    void aFloodOfConnectionsCutsNeitherAPeeringNorADownload() throws IOException {
        PeerId node = client.id();
        Await.until("the peering is up", DEADLINE, () -> peering.isConnectedTo(node) ? "" : "it is not", client::log);
        int cutsBefore = peering.disconnectionsFrom(node);
        CrowdPeer idle = crowd.newClient();
        dialFrom(List.of(idle), client);
        // The download outlasts the grace period of 20 s, so that its connection is old enough to be trimmed.
        CrowdPeer provider = crowd.newClient(Duration.ofMillis(250));
        Content download = Content.chain("a slow download", 100);
        crowd.provide(provider, download);
        CompletableFuture<String> pinned = client.pin(download.root(), DEADLINE.multipliedBy(2));

        List<CrowdPeer> flood = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            flood.add(crowd.newClient());
        }
        dialFrom(flood, client);
        Await.until(
                "the download has ended",
                DEADLINE.multipliedBy(2),
                () -> {
                    // Trimmed peers return, which keeps the node above its high-water mark.
                    if (client.connections() < 100) {
                        dialFrom(flood, client);
                    }
                    return pinned.isDone() ? "" : "it runs";
                },
                client::log);

        assertThat(pinned.join()).isEmpty();
        assertThat(provider.disconnectionsFrom(node)).as("cuts of the download").isZero();
        Await.until(
                "idle connections are trimmed",
                DEADLINE,
                () -> flood.stream().anyMatch(peer -> peer.disconnectionsFrom(node) > 0)
                                || idle.disconnectionsFrom(node) > 0
                        ? ""
                        : client.connections() + " connections",
                client::log);
        assertThat(peering.disconnectionsFrom(node)).as("cuts of the peering").isEqualTo(cutsBefore);
    }

    @Test
    void asksADelegatedRouterAgainSoonAfterItFailed() throws Exception {
        Map<String, Content> contents = contents("delegated", 10);
        CrowdPeer provider = crowd.newClient();
        contents.values().forEach(provider::holding);
        try (FailingRouter router = new FailingRouter(provider);
                CrowdNode node = start(
                        folder.resolve("delegated"),
                        new NodeSetup("delegated", List.of(), List.of(), List.of(router.uri())))) {
            router.setAvailable(false);
            CompletableFuture.allOf(contents.values().stream()
                            .map(content -> node.pin(content.root(), Duration.ofSeconds(5)))
                            .toArray(CompletableFuture[]::new))
                    .join();
            assertThat(router.failures()).isPositive();
            router.setAvailable(true);

            assertPins(node, contents);
        }
    }

    @Test
    void rejoinsThroughSavedPeersWhenTheBootstrapPeerIsDead() throws IOException {
        CrowdPeer bootstrap = crowd.newBootstrapPeer();
        try (CrowdNode node =
                start(folder.resolve("restart"), NodeSetup.dhtClient(bootstrap)).awaitJoined()) {
            Map<String, Content> before = contents("before the restart", 1);
            before.values().forEach(content -> crowd.provide(crowd.servers().get(1), content));
            assertPins(node, before);
            assertFindable(node, node.add(LEAVES, 3));
            bootstrap.close();

            node.restart();

            Map<String, Content> after = contents("after the restart", 1);
            for (Content content : after.values()) {
                crowd.provide(crowd.newClient(), content);
            }
            assertPins(node.awaitJoined(), after);
        }
    }

    @Test
    void asADhtServerKeepsRecordsOfEverybodyAcrossARestart() throws Exception {
        NodeSetup setup =
                new NodeSetup("dhtserver", List.of(crowd.servers().get(0).address()), List.of(), List.of());
        try (CrowdNode node = start(folder.resolve("server"), setup).awaitJoined()) {
            DhtClient provider = new DhtClient(crowd.newClient(), node.address());
            dialFrom(crowd.servers(), node);
            // A dial completes before the node has registered its connection.
            Await.until(
                    "the node has a connection to every server",
                    Duration.ofSeconds(30),
                    () -> node.connections() >= crowd.servers().size() ? "" : node.connections() + " connections",
                    node::log);
            List<Multihash> keys = IntStream.range(0, 70_000)
                    .mapToObj(i -> Content.of("key " + i).root().multihash())
                    .toList();
            PrivateKey name = crowd.newKey();
            Cid value = Content.of("a site").root();
            byte[] record = IpnsRecords.signed(name, value, 2);

            provider.addProvider(keys);
            provider.putValue(IpnsRecords.key(name), record);
            for (byte[] refused :
                    List.of(IpnsRecords.signed(name, value, 1), IpnsRecords.signed(crowd.newKey(), value, 3))) {
                assertThatException().isThrownBy(() -> provider.putValue(IpnsRecords.key(name), refused));
            }
            node.restart();

            DhtClient seeker = new DhtClient(crowd.newClient(), node.address());
            for (int i = keys.size() - 1; i >= 0; i -= 997) {
                assertThat(seeker.providers(keys.get(i)))
                        .as("providers of key %d", i)
                        .containsExactly(provider.id());
            }
            assertThat(seeker.getValue(IpnsRecords.key(name))).isEqualTo(record);
        }
    }

    private static Map<String, Content> contents(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> prefix + " " + i)
                .collect(Collectors.toMap(text -> text, Content::of));
    }

    /** Pins all at once and reads the bytes back. */
    private static void assertPins(CrowdNode node, Map<String, Content> contents) {
        List<CompletableFuture<String>> pins = contents.values().stream()
                .map(content -> node.pin(content.root(), DEADLINE))
                .toList();
        assertThat(pins.stream()
                        .map(CompletableFuture::join)
                        .filter(error -> !error.isEmpty())
                        .toList())
                .as(() -> "errors of " + pins.size() + " pins\n" + node.log())
                .isEmpty();
        contents.forEach(
                (text, content) -> assertThat(node.storedText(content.root())).isEqualTo(text));
    }

    private void assertFindable(CrowdNode provider, CrowdNode.AddedFile file) {
        PeerId node = provider.id();
        Await.until(
                "the root and all leaves are findable",
                providingDeadline(),
                () -> {
                    Predicate<Multihash> provided =
                            block -> crowd.recordHolders(block, node) >= requiredRecordHolders();
                    boolean root = provided.test(file.root().multihash());
                    long leaves = file.leaves().stream().filter(provided).count();
                    return root && leaves == LEAVES ? "" : leaves + " of " + LEAVES + " leaves; the root: " + root;
                },
                () -> provider.post("provide/stat").body() + provider.log());
    }

    private static void dialFrom(List<CrowdPeer> peers, CrowdNode node) {
        Multiaddr address = node.address();
        peers.forEach(peer -> peer.dial(address).join());
    }
}
