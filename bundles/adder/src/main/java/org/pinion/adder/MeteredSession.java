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
package org.pinion.adder;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.capacity.SizeLimit;

/** Counts the distinct bytes of each root of an add, and stops the add before a block would exceed the limit. For one thread. */
final class MeteredSession extends ForwardingSession {
    private final SizeLimit limit;
    private final IntConsumer received;
    private final Map<Cid, Long> sizes = new HashMap<>();
    private CidSet seen = new CidSet();
    private long bytes;
    private int rootsMade;
    private boolean exact;

    MeteredSession(Session session, SizeLimit limit, AddParams params, IntConsumer received) {
        super(session);
        this.received = received;
        this.limit = limit;
        // An archive can have more or fewer blocks than its root reaches, and inlined blocks do not pass a session.
        exact = !params.format().equals("car") && params.inlineLimitBytes() <= 0;
    }

    @Override
    public void put(Block block, long cumulativeBytes) throws IOException {
        count(block.cid(), block.data().length);
        super.put(block, cumulativeBytes);
    }

    @Override
    public List<Optional<RemoteLeases.Location>> locate(List<Cid> blocks) {
        List<Optional<RemoteLeases.Location>> locations = super.locate(blocks);
        exact &= locations.stream().flatMap(Optional::stream).noneMatch(RemoteLeases.Location::isCompleteAtAllHolders);
        return locations;
    }

    @Override
    public void reuse(Cid cid, int blockBytes) {
        count(cid, blockBytes);
        super.reuse(cid, blockBytes);
    }

    private void count(Cid cid, int blockBytes) {
        boolean full = seen.isFull();
        exact &= !full;
        if (full ? !seen.contains(cid) : seen.add(cid)) {
            bytes += blockBytes;
            limit.check("the added content", bytes);
            received.accept(blockBytes);
        }
    }

    @Override
    public void root(Cid cid) throws IOException {
        super.root(cid);
        sizes.put(cid, bytes);
        rootsMade++;
        seen = new CidSet();
        bytes = 0;
    }

    /** The size of each root once all are made; empty if the holders have to measure them. */
    Map<Cid, Long> sizes(List<Cid> roots) {
        // A folder that got more entries after its root was made has its blocks in several counts.
        return exact && rootsMade == roots.size() ? sizes : Map.of();
    }
}
