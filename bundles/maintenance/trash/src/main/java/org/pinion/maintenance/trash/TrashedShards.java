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
package org.pinion.maintenance.trash;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.state.internal.PinState;

/** Finds the parts of sharded pins in the trash. For one thread at a time; blocks. */
record TrashedShards(ClusterTrash cluster, PinState state, NodeCopies copies) {
    /**
     * The parts of a sharded pin that are not in the pin set.
     *
     * @param found those in the trash: the cluster DAG first, then the shards
     * @param missing the shards that are not in the trash either
     */
    record ShardedParts(List<TrashedPin> found, int missing) {}

    /**
     * The parts of a meta pin. A part that is still in the pin set, because other content shares it, is left out.
     *
     * @throws ClusterException if its cluster DAG, which lists the shards, is gone
     */
    ShardedParts parts(Pin meta) {
        Cid dag = meta.reference();
        List<TrashedPin> found = new ArrayList<>();
        if (dag != null && !state.contains(dag)) {
            found.addAll(cluster.lookup(List.of(dag)).values());
        }
        if (dag == null || (found.isEmpty() && !state.contains(dag))) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "the list of its shards is no longer in the trash");
        }
        List<Cid> shards = DagLinks.of(dag, copies.block(dag)).stream()
                .distinct()
                .filter(shard -> !state.contains(shard))
                .toList();
        Collection<TrashedPin> trashed = cluster.lookup(shards).values();
        found.addAll(trashed);
        return new ShardedParts(found, shards.size() - trashed.size());
    }
}
