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
package org.pinion.ipld.dag.path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.Cid;

/** The syntax of content paths. */
class IpfsPathTest {
    private static final String CID = "QmZULkCELmmk5XNfCgTnCyFgAVxBRBXyDHGGMVoLFLiXEN";

    @ParameterizedTest
    @CsvSource({
        "CID,/ipfs/CID,true",
        "/ipfs/CID/,/ipfs/CID,true",
        "/ipld/CID,/ipld/CID,true",
        "CID/a//b/,/ipfs/CID/a/b,false",
        "/ipfs/CID/../.,/ipfs/CID/../.,false",
        "/ipns/CID,/ipns/CID,false",
        "/ipns/example.org/a,/ipns/example.org/a,false"
    })
    void aPathHasANamespaceARootAndNames(String text, String canonical, boolean bare) {
        IpfsPath path = IpfsPath.parse(text.replace("CID", CID));

        assertThat(path).hasToString(canonical.replace("CID", CID));
        assertThat(path.bareCid().orElse(null)).isEqualTo(bare ? Cid.parse(CID) : null);
    }

    @ParameterizedTest
    @CsvSource({
        "'',path does not have enough components,false",
        "/,path does not have enough components,false",
        "/ipns/,path does not have enough components,false",
        "bad,path does not have enough components,true",
        "bad/a,invalid cid,true",
        "/ipld/bad,invalid cid,true",
        "/http/x,'unknown namespace: \"http\"',false"
    })
    void anInvalidPathIsRefusedWithItsReason(String text, String reason, boolean hasCidError) {
        assertThatExceptionOfType(InvalidPathException.class)
                .isThrownBy(() -> IpfsPath.parse(text))
                .withMessageStartingWith("invalid path \"%s\": %s", text, reason)
                .matches(e -> e.cidError().isPresent() == hasCidError);
    }

    @Test
    void dotSegmentsAreResolvedOnRequest() {
        assertThat(IpfsPath.parseNormalized("/ipfs/bad/../" + CID + "/./a")).hasToString("/ipfs/" + CID + "/a");
        assertThatThrownBy(() -> IpfsPath.parseNormalized("ipfs/" + CID)).isInstanceOf(InvalidPathException.class);
        assertThat(IpfsPath.normalize("a//b/../c/")).isEqualTo("/a/c/");
        assertThat(IpfsPath.normalize("/../a/../")).isEqualTo("/");
    }
}
