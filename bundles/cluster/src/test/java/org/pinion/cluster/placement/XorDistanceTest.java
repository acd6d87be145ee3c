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
package org.pinion.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.ReferenceVectors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

class XorDistanceTest {
    @Test
    void distancesAreThoseOfTheReference() throws IOException {
        JsonNode vector = ReferenceVectors.of("distance").get(0);
        String name = vector.path("name").asText();
        Cid cid = Cid.parse(name.substring(name.lastIndexOf(' ') + 1));
        PeerId closest = PeerId.parse(vector.path("decoded").path("closest").asText());
        List<PeerId> all = new ArrayList<>();
        vector.path("decoded").path("distances").properties().forEach(entry -> {
            PeerId peer = PeerId.parse(entry.getKey());
            all.add(peer);
            assertThat(HexFormat.of().formatHex(XorDistance.between(peer, cid)))
                    .isEqualTo(entry.getValue().asText());
        });
        assertThat(all).hasSize(3);
        for (PeerId peer : all) {
            assertThat(XorDistance.isClosest(cid, peer, all)).isEqualTo(peer.equals(closest));
        }
    }
}
