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
package org.pinion.api.kuborpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.KuboCodecs;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.RunningNode;

/** The path arguments of commands. */
class PathArgumentTest {
    private static final String HELLO = RunningNode.HELLO;

    @Test
    void pathsBeginWithACidOfAKnownNamespace() {
        assertThat(PathArgument.parse("/ipfs/" + HELLO + "/a//b/").names()).containsExactly("a", "b");
        assertThat(PathArgument.parse(HELLO).root()).isEqualTo(Cid.parse(HELLO));
        assertThat(PathArgument.parse("ipns://example.org/a")).hasToString("/ipns/example.org/a");
        for (String bad : List.of("", "/", "/ipfs/", "bad", "/ipfs/bad", "/x/" + HELLO)) {
            assertThatThrownBy(() -> PathArgument.parse(bad)).isInstanceOf(KuboApiException.class);
        }
        assertThatThrownBy(() -> PathArgument.parse("x".repeat(20_000))).hasMessageContaining("characters");
    }

    @Test
    void aPathMayGoOnInsideADagCborBlock() throws IOException {
        Cid hello = Cid.parse(HELLO);
        byte[] cbor = KuboCodecs.encode(Cid.DAG_CBOR, Map.of("a", List.of(1, hello)));
        Cid root = Cid.v1(Cid.DAG_CBOR, Multihash.sha256(cbor));
        assertThat(PathArgument.resolve(PathArgument.parse(root + "/a/1"), cid -> cbor))
                .isEqualTo(hello);
        assertThat(PathArgument.follow(PathArgument.parse(root + "/a/0"), cid -> cbor)
                        .remainder())
                .containsExactly("a", "0");
        assertThatThrownBy(() -> PathArgument.follow(PathArgument.parse(root + "/b"), cid -> cbor))
                .hasMessage("key not found: \"b\"");
    }

    @Test
    void anIpldPathFollowsTheFieldsOfDagPbAndMayEndInsideIt() throws IOException {
        byte[] node = DagPb.encode(new PbNode(List.of(new PbLink(Cid.parse(HELLO), "a", 3)), null));
        String root = "/ipld/" + Cid.v0(Multihash.sha256(node));
        assertThat(PathArgument.resolve(PathArgument.parse(root + "/Links/0/Hash"), cid -> node))
                .isEqualTo(Cid.parse(HELLO));
        assertThat(PathArgument.follow(PathArgument.parse(root + "/Links/0"), cid -> node)
                        .remainder())
                .containsExactly("Links", "0");
        assertThatThrownBy(() -> PathArgument.resolve(PathArgument.parse(root + "/a"), cid -> node))
                .hasMessageStartingWith("no link named \"a\"");
    }
}
