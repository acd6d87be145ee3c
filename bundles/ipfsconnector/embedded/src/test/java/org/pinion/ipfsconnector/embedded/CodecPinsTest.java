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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockCodec;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.RepoGc;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodeBlocks.Keep;
import org.pinion.spi.ipfsnode.NodeIntegrity;
import org.pinion.spi.pintracker.PinErrors;

/** Pinning, garbage collection and repair with every codec, and with a codec that comes and goes. */
class CodecPinsTest {
    private static final long PRIVATE_USE = 0x300001;
    private static final Cid EMPTY_DIRECTORY = Cid.parse("QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn");

    @TempDir
    Path folder;

    private final TestNetwork network = new TestNetwork();
    private final FaultyStore store = new FaultyStore();
    private final Block leaf = block(Cid.RAW, new byte[] {1, 2, 3});
    private final Block added = block(PRIVATE_USE, leaf.cid().bytes());
    private final Block garbage = block(Cid.RAW, new byte[] {4});
    private final List<CodecRegistry.Registration> registrations = new ArrayList<>();
    private TestNode node;
    private TestNode holder;

    /** A third party's codec whose blocks are one CID. */
    private record OneLink(long code, String name, boolean broken) implements BlockCodec {
        @Override
        public Object decode(byte[] block) {
            if (broken) {
                throw new IllegalStateException("a bug");
            }
            return Cid.ofBytes(block);
        }

        @Override
        public byte[] encode(Object value) {
            return ((Cid) value).bytes();
        }
    }

    @BeforeEach
    void start() {
        node = new TestNode(network, folder.resolve("a"), Map.of("pin.timeout", "20s"), store);
        holder = new TestNode(network, folder.resolve("b"), Map.of());
    }

    @AfterEach
    void close() {
        uninstall();
        node.close();
        holder.close();
    }

    private void install(boolean broken) {
        registrations.add(CodecRegistry.register(new OneLink(PRIVATE_USE, "one-link", broken)));
    }

    private void uninstall() {
        registrations.forEach(CodecRegistry.Registration::close);
    }

    private void connect() {
        node.ipfs.connect(holder.ipfs.id().join().addresses()).join();
    }

    private static Block block(long codec, byte[] data) {
        long hash = codec == CodecRegistry.GIT_RAW ? Multihash.SHA1 : Multihash.SHA2_256;
        return new Block(Cid.v1(codec, Hashes.sum(hash, data)), data);
    }

    private static Block encoded(long codec, Object value) {
        return block(codec, CodecRegistry.require(codec).encode(value));
    }

    private static void put(TestNode into, Block... blocks) {
        try (Keep keep = into.ipfs.keep()) {
            into.ipfs.put(List.of(blocks), keep);
        }
    }

    @Test
    void aDagOfEveryCodecIsFetchedKeptAndRepaired() {
        Block blob = block(CodecRegistry.GIT_RAW, "blob 1\0x".getBytes(StandardCharsets.UTF_8));
        Block tree = encoded(CodecRegistry.GIT_RAW, Map.of("x", Map.of("mode", "100644", "hash", blob.cid())));
        Block jws = encoded(CodecRegistry.DAG_JOSE, Map.of("payload", tree.cid().bytes(), "signature", "AQ"));
        Block json = encoded(CodecRegistry.JSON, List.of(1));
        Block cbor = encoded(CodecRegistry.CBOR, List.of(2));
        Block dagJson = encoded(CodecRegistry.DAG_JSON, Map.of("a", List.of(jws.cid(), json.cid(), cbor.cid())));
        Block root = encoded(Cid.DAG_CBOR, Map.of("b", dagJson.cid()));
        Block[] all = {blob, tree, jws, json, cbor, dagJson, root};
        put(holder, all);
        put(node, garbage);
        connect();

        node.pin(root.cid());
        assertThat(node.collect()).containsExactly(garbage.cid());
        assertThat(node.hasAll(List.of(all))).isTrue();
        assertThat(node.ipfs
                        .resolve("/ipfs/" + root.cid() + "/b/a/0/link/x/hash")
                        .join())
                .isEqualTo(blob.cid());

        store.damage(blob, FaultyStore.Fault.WRONG_BYTES);
        assertThat(node.ipfs.get(blob.cid())).isNull();
        awaitBlock(blob);
    }

    private void awaitBlock(Block block) {
        Await.until(
                "the block is repaired",
                Duration.ofSeconds(30),
                () -> Arrays.equals(node.ipfs.get(block.cid()), block.data()) ? "" : "not yet",
                () -> node.ipfs.problems().toString());
    }

    @Test
    void anUnknownCodecFailsThePinWithoutWaitingForItsBlock() {
        Block root = encoded(Cid.DAG_CBOR, List.of(added.cid()));
        put(node, root);
        assertThatThrownBy(() -> node.pin(root.cid())).satisfies(failure -> {
            assertThat(PinErrors.text(failure))
                    .startsWith("unknown codec 0x300001")
                    .contains(added.cid() + ";");
            assertThat(PinErrors.isPermanent(PinErrors.text(failure))).isTrue();
        });

        install(false);
        put(node, added, leaf);
        node.pin(root.cid());
    }

    @Test
    void aMalformedBlockFailsThePinPermanently() {
        Block root = block(CodecRegistry.DAG_JSON, new byte[] {'{'});
        put(node, root);
        assertThatThrownBy(() -> node.pin(root.cid()))
                .matches(failure -> PinErrors.isPermanent(PinErrors.text(failure)));
    }

    private void pinAndUninstall() {
        install(false);
        put(node, leaf, added, garbage);
        node.pin(added.cid());
        uninstall();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingIsCollectedWhileTheCodecOfAPinIsMissingOrBroken(boolean broken) {
        pinAndUninstall();
        if (broken) {
            install(true);
        }

        try (Cursor<RepoGc.Removed> results = node.ipfs.collectGarbage()) {
            assertThat(results.next().error())
                    .contains(added.cid().toString(), broken ? "a bug" : "unknown codec 0x300001");
            assertThat(results.next()).isNull();
        }
        assertThatThrownBy(() -> node.ipfs.remove(leaf.cid())).hasMessageContaining("was kept because");
        assertThat(node.hasAll(List.of(leaf, added, garbage))).isTrue();
        assertThat(node.ipfs.problems()).singleElement().asString().contains("ipfs-codec-missing");

        uninstall();
        install(false);
        assertThat(node.collect()).containsExactly(garbage.cid());
        assertThat(node.ipfs.problems()).isEmpty();
    }

    @Test
    void aPinWhoseCodecIsMissingIsNeitherVerifiedNorVouchedForAfterDamage() {
        pinAndUninstall();
        List<Cid> reported = new ArrayList<>();
        NodeIntegrity.Report report = new NodeIntegrity.Report() {
            @Override
            public void progress() {}

            @Override
            public void block(Cid cid, boolean intact) {}

            @Override
            public void pin(Cid root, List<Cid> damaged) {
                reported.add(root);
            }
        };
        assertThatThrownBy(() -> node.ipfs.verifyPins(report)).hasMessageContaining("not checked");
        assertThat(reported).isEmpty();

        store.damage(leaf, FaultyStore.Fault.WRONG_BYTES);
        assertThat(node.ipfs.get(leaf.cid())).isNull();
        assertThatThrownBy(() ->
                        node.ipfs.pinStatus(TestNode.recursive(added.cid())).join())
                .hasMessageContaining("unknown codec");

        install(false);
        assertThat(node.ipfs.pinStatus(TestNode.recursive(added.cid())).join()).isEqualTo(IpfsPinStatus.UNPINNED);
    }

    @Test
    void theEmptyDirectoryIsAlwaysThereAndIsStoredOncePinned() {
        assertThat(node.ipfs.getBlock(EMPTY_DIRECTORY.toV1()).join()).containsExactly(0x0a, 2, 8, 1);
        node.ipfs.remove(EMPTY_DIRECTORY);
        assertThat(node.ipfs.contains(EMPTY_DIRECTORY)).isTrue();
        assertThat(node.ipfs.count()).isZero();

        node.pin(EMPTY_DIRECTORY);
        assertThat(node.collect()).isEmpty();
        assertThat(node.ipfs.count()).isEqualTo(1);
        assertThat(node.ipfs.problems()).isEmpty();
    }

    @Test
    void anIpldPathFollowsTheFieldsOfDagPb() {
        Block directory = block(Cid.DAG_PB, DagPb.encode(new PbNode(List.of(new PbLink(leaf.cid(), "a", 3)), null)));
        put(node, directory);
        assertThat(node.ipfs
                        .resolve("/ipld/" + directory.cid() + "/Links/0/Hash")
                        .join())
                .isEqualTo(leaf.cid());
    }
}
