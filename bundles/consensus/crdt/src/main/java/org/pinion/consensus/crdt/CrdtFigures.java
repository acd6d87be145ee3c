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
package org.pinion.consensus.crdt;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.pinion.consensus.crdt.store.DagHeads;
import org.pinion.spi.observations.Figure;

/** Names and describes the CRDT's metrics. */
final class CrdtFigures {
    private CrdtFigures() {}

    static List<Figure> of(DagHeads heads, int missingNodes, LongAdder written, LongAdder merged) {
        return List.of(
                Figure.gauge("pinion_crdt_heads", "Heads of the CRDT's DAG", heads.size()),
                Figure.gauge("pinion_crdt_height", "Height of the CRDT's DAG", heads.highest()),
                Figure.gauge(
                        "pinion_crdt_missing_nodes",
                        "Nodes of the CRDT's DAG that others have and this peer fetches",
                        missingNodes),
                deltas("here", written),
                deltas("others", merged));
    }

    private static Figure deltas(String from, LongAdder count) {
        return Figure.counter("pinion_crdt_deltas", "Deltas merged into the pin set, by origin", count.sum())
                .with("from", from);
    }
}
