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
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** Paths through a dag-pb node that links to a dag-cbor block, which links to a block that is not stored. */
class PathResolverTest {
    private final Cid leaf = Cid.v1(Cid.RAW, Multihash.sha256(new byte[1]));
    private final byte[] cborBytes = DagCbor.encode(Map.of("list", List.of(1, leaf)));
    private final Cid cbor = Cid.v1(Cid.DAG_CBOR, Multihash.sha256(cborBytes));
    private final byte[] rootBytes = DagPb.encode(new PbNode(List.of(new PbLink(cbor, "a", 3)), null));
    private final Cid root = Cid.v0(Multihash.sha256(rootBytes));
    private final PathResolver resolver = new PathResolver(cid -> cid.equals(root) ? rootBytes : cborBytes);

    @Test
    void aPathCrossesCodecsAndListsItsBlocks() throws IOException {
        assertThat(resolver.resolve(IpfsPath.parse(root + "/a/list/1")))
                .isEqualTo(new ResolvedPath(List.of(root, cbor, leaf), List.of()));
    }

    @Test
    void aPathMayEndInsideABlockUnlessALinkIsRequired() throws IOException {
        IpfsPath path = IpfsPath.parse(root + "/a/list/0");

        assertThat(resolver.resolve(path)).isEqualTo(new ResolvedPath(List.of(root, cbor), List.of("list", "0")));
        assertThatThrownBy(() -> resolver.resolveLink(path)).hasMessageContaining("ends inside the block " + cbor);
    }

    @Test
    void anIpldPathFollowsTheFieldsOfDagPb() throws IOException {
        assertThat(resolver.resolveLink(IpfsPath.parse("/ipld/" + root + "/Links/0/Hash")))
                .isEqualTo(cbor);
        assertMissing("/ipld/" + root + "/a", "a", root, false);
    }

    @Test
    void aMissingNameIsReportedWithItsBlock() {
        assertMissing(root + "/b", "b", root, false);
        assertMissing(root + "/a/b", "b", cbor, true);
        assertMissing(root + "/a/b/c", "b", cbor, false);
        assertMissing(root + "/a/list/1/b", "b", leaf, false);
    }

    private void assertMissing(String path, String name, Cid block, boolean lastKey) {
        assertThatExceptionOfType(NoSuchEntryException.class)
                .isThrownBy(() -> resolver.resolve(IpfsPath.parse(path)))
                .withMessage("no link named \"%s\" under %s", name, block)
                .matches(e -> e.isLastKey() == lastKey);
    }
}
