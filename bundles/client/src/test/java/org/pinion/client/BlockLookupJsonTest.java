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
package org.pinion.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.content.BlockLookup;
import org.pinion.json.model.content.FoundBlocks;

class BlockLookupJsonTest {
    private static final Cid BLOCK = Cid.v1(Cid.RAW, Multihash.sha256(new byte[1]));
    private static final PeerId PEER = PeerId.parse("QmS6soca3Nn3yQTaKfibWQJGdh2D8xe9Yp5zd8nbBLAwrU");

    @Test
    void aRequestHasTheJsonOfItsDocument() {
        for (BlockLookup request : List.of(
                new BlockLookup("", List.of(), List.of()),
                new BlockLookup("a\"b", List.of(PEER), List.of(BLOCK, BLOCK), true))) {
            assertThat(BlockLookupJson.write(request)).isEqualTo(Documents.toJson(request));
        }
    }

    @Test
    void aResponseIsReadAsThePeerWroteIt() throws IOException {
        FoundBlocks found = new FoundBlocks(
                List.of(new FoundBlocks.Result(true, List.of(BLOCK)), new FoundBlocks.Result(false, List.of())),
                List.of(new FoundBlocks.Holder(PEER, 3)),
                7);

        assertThat(read(Documents.toJson(found))).isEqualTo(found);
    }

    @Test
    void theDocumentsHaveNoFieldsBeyondThoseThatAreWrittenAndRead() {
        assertThat(Stream.of(BlockLookup.class, FoundBlocks.class, FoundBlocks.Result.class, FoundBlocks.Holder.class)
                        .flatMap(type -> Stream.of(type.getRecordComponents()))
                        .map(RecordComponent::getName))
                .containsExactly(
                        "upload",
                        "peers",
                        "blocks",
                        "verify",
                        "blocks",
                        "peers",
                        "repeatableLeaves",
                        "present",
                        "links",
                        "peer",
                        "blocks");
    }

    private static FoundBlocks read(byte[] json) throws IOException {
        JsonIn in = new JsonIn(new ByteArrayInputStream(json), new Offsets());
        assertThat(in.next()).isTrue();
        return BlockLookupJson.read(in);
    }
}
