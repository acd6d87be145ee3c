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
package org.pinion.ipfsconnector.ipfshttp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pinion.config.TestSection;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.RecordedKubo;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.flow.Cursor;

/** Which request takes which blocks. {@link RealKuboTest} shows that Kubo stores what is imported. */
class CarImportTest {
    private static final String IMPORT = "dag/import?allow-big-block=true&pin-roots=false&stats=true";
    private static final String PUT = "block/put?allow-big-block=true&cid-codec=raw&mhlen=32&mhtype=sha2-256&pin=false";

    /** Two full groups of four, and one more block. */
    private final List<Block> blocks = megabyteBlocks(Cid.RAW, 9);

    private final ExecutorsComponent executors = new ExecutorsComponent();
    private final RecordedKubo kubo = new RecordedKubo();
    private final IpfsHttp ipfs;

    CarImportTest() throws IOException {
        ipfs = new IpfsHttp(
                new TestServices().context(),
                TestSection.of("ipfs_connector.ipfshttp", Map.of("node.multiaddress", kubo.address())),
                executors,
                Optional.empty());
    }

    @AfterEach
    void stop() throws IOException {
        ipfs.close();
        executors.close();
        kubo.close();
    }

    /** Blocks of random bytes, whatever the codec says. */
    static List<Block> megabyteBlocks(long codec, int count) {
        Random random = new Random(codec);
        List<Block> blocks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] data = new byte[1 << 20];
            random.nextBytes(data);
            blocks.add(new Block(Cid.v1(codec, Multihash.sha256(data)), data));
        }
        return blocks;
    }

    @Test
    void fullGroupsAreImportedAndTheLastBlockIsPutAfterThem() {
        kubo.on(IMPORT, "{\"Stats\":{\"BlockCount\":4,\"BlockBytesCount\":4194304}}");
        confirmPutsOf(blocks.subList(8, 9));
        store();
        assertThat(kubo.commands()).containsExactly(IMPORT, IMPORT, PUT);
    }

    @Test
    void nodeThatRefusesImportsGetsAllBlocksByBlockPutAndIsNotAskedAgain() {
        kubo.error(IMPORT, "access denied");
        confirmPutsOf(blocks);
        store();
        assertThat(kubo.commands()).containsExactlyInAnyOrder(IMPORT, IMPORT, PUT, PUT, PUT);

        kubo.commands().clear();
        store();
        assertThat(kubo.commands()).containsExactly(PUT, PUT, PUT);
    }

    @Test
    void importOfTooFewBlocksIsNoSuccess() {
        kubo.on(IMPORT, "{\"Stats\":{\"BlockCount\":3,\"BlockBytesCount\":3145728}}");
        confirmPutsOf(blocks.subList(8, 9));
        assertThatThrownBy(this::store).cause().hasMessageContaining("did not store 4 of 4");
    }

    private void confirmPutsOf(List<Block> stored) {
        kubo.on(
                PUT,
                stored.stream()
                        .map(block -> "{\"Key\":\"" + block.cid() + "\"}")
                        .toArray(String[]::new));
    }

    private void store() {
        ipfs.putBlocks(Cursor.of(blocks)).join();
    }
}
