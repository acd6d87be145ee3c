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
package org.pinion.consensus.crdt.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.crdt.TestPeer;
import org.pinion.ipld.multiformats.PeerId;

class CrdtSettingsTest {
    private static final String PEER = "12D3KooWK99VoVxNE7XzyBwXEzW7xhK7Gpv85r9F3V3fyKSUKPH5";

    @Test
    void everyKeyIsRead() {
        Map<String, Object> properties = new HashMap<>();
        properties.put("cluster.name", "other");
        properties.put("trusted.peers", new String[] {PEER});
        properties.put("batching.max.batch.size", 10L);
        properties.put("batching.max.batch.age", "1m30s");
        properties.put("batching.max.queue.size", 20);
        properties.put("repair.interval", "0s");
        properties.put("rebroadcast.interval", "10s");
        properties.put("peerset.metric", "tag:x");
        properties.put("datastore.namespace", "/d");
        properties.put("compaction.interval", "2h");

        assertThat(CrdtSettings.of(properties))
                .isEqualTo(new CrdtSettings(
                        "other",
                        false,
                        Set.of(PeerId.parse(PEER)),
                        10,
                        Duration.ofSeconds(90),
                        20,
                        Duration.ZERO,
                        Duration.ofSeconds(10),
                        "tag:x",
                        Duration.ofHours(2)));
        assertThat(CrdtSettings.of(properties).isBatching()).isTrue();
    }

    @Test
    void aStarAnywhereTrustsEverybody() {
        assertThat(TestPeer.settings(Map.of("trusted.peers", new String[] {PEER, "*"})))
                .returns(true, CrdtSettings::trustAll)
                .returns(Set.of(), CrdtSettings::trustedPeers);
    }

    @Test
    void batchingNeedsASizeAndAnAge() {
        assertThat(TestPeer.settings(Map.of("batching.max.batch.size", 10)).isBatching())
                .isFalse();
        assertThat(TestPeer.settings(Map.of("batching.max.batch.age", "1s")).isBatching())
                .isFalse();
    }
}
