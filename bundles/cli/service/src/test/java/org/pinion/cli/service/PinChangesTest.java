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
package org.pinion.cli.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

class PinChangesTest {
    private static final PeerId PEER = PeerId.parse("12D3KooWEUTSEtySywdffvqTTPEVTcLC1q8F9emsZDaVT57wPepU");
    private static final Pin PIN = Pin.of(
            Cid.parse("bafkqaaa"),
            PinOptions.builder()
                    .replication(1, 1)
                    .metadata(Map.of("allocations", "mine"))
                    .build());

    @Test
    void factorsAndPeersTakeThePlaceOfThoseOfEveryPin() {
        Pin changed = new PinChanges(2, 3, List.of(PEER), false).apply(PIN);
        assertThat(changed.allocations()).containsExactly(PEER);
        assertThat(changed.options())
                .isEqualTo(PIN.options().toBuilder().replication(2, 3).build());
        assertThat(new PinChanges(0, 3, List.of(), false).apply(PIN).options().replicationMin())
                .isEqualTo(1);
    }

    @Test
    void withoutChangesAPinStaysAsItIs() {
        assertThat(new PinChanges(0, 0, List.of(), false).isNone()).isTrue();
        assertThat(new PinChanges(0, 0, List.of(), false).apply(PIN)).isSameAs(PIN);
    }

    @Test
    void factorsThatDoNotAgreeWithThoseOfAPinAreRefused() {
        assertThatThrownBy(() -> new PinChanges(2, 0, List.of(), false).apply(PIN))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("replication_factor_min is larger than max");
    }
}
