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
package org.pinion.ipld.dag.unixfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.multiformats.Cid;

class JoinedLeavesTest {
    @Test
    void joiningTheLeavesOfAFileGivesItsRoot() throws IOException {
        ImportOptions options = ImportOptions.DEFAULT
                .withCids(1, "sha2-256")
                .withRawLeaves(true)
                .withChunker("size-10")
                .withMaxLinks(3);
        for (int size = 1; size < 300; size += 7) {
            byte[] content = new byte[size];
            new Random(size).nextBytes(content);
            List<DagRoot> leaves = new ArrayList<>();
            DagRoot added = FileImporter.addFile(new ByteArrayInputStream(content), options, (block, bytes) -> {
                if (block.cid().codec() == Cid.RAW) {
                    leaves.add(new DagRoot(block.cid(), bytes, bytes));
                }
            });
            assertThat(FileImporter.join(leaves.iterator(), options, (block, bytes) -> {}))
                    .isEqualTo(added);
        }
    }
}
