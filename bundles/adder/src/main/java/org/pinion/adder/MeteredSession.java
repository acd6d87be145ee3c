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
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.denylist.Denylist;

/**
 * Counts the distinct bytes of each root of an add, and stops the add before any peer gets a block that is blocked or
 * would exceed the limit. For one thread.
 */
final class MeteredSession implements Session {
    private final Session session;

    /** Null if nothing is blocked. */
    private final @Nullable Denylist denylist;

    private final SizeLimit limit;
    private final IntConsumer received;
    private final @Nullable RestrictedUploader uploader;
    private final Map<Cid, Long> sizes = new HashMap<>();
    private CidSet seen = new CidSet();
    private long bytes;
    private int rootsMade;
    private boolean exact;

    MeteredSession(
            Session session,
            Denylist denylist,
            SizeLimit limit,
            AddParams params,
            IntConsumer received,
            @Nullable RestrictedUploader uploader) {
        this.uploader = uploader;
        this.session = session;
        this.denylist = denylist.isEmpty() ? null : denylist;
        this.received = received;
        this.limit = limit;
        // An archive can have more or fewer blocks than its root reaches, and inlined blocks do not pass a session.
        exact = !params.format().equals("car") && params.inlineLimitBytes() <= 0;
    }

    @Override
    public void put(Block block, long cumulativeBytes) throws IOException {
        count(block.cid(), block.data().length);
        session.put(block, cumulativeBytes);
        if (uploader != null) {
            uploader.received(block);
        }
    }

    @Override
    public List<Optional<RemoteLeases.Location>> locate(List<Cid> blocks) {
        List<Optional<RemoteLeases.Location>> locations = session.locate(blocks);
        exact &= locations.stream().flatMap(Optional::stream).noneMatch(RemoteLeases.Location::isCompleteAtAllHolders);
        return locations;
    }

    @Override
    public void reuse(Cid cid, int blockBytes) {
        count(cid, blockBytes);
        session.reuse(cid, blockBytes);
    }

    private void count(Cid cid, int blockBytes) {
        if (denylist != null) {
            denylist.check(cid);
        }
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
        session.root(cid);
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

    @Override
    public void keepAlive() {
        session.keepAlive();
    }

    @Override
    public List<PeerId> allocations() {
        return session.allocations();
    }

    @Override
    public List<PeerId> holders() {
        return session.holders();
    }

    @Override
    public boolean takesTreeBlocks() {
        return session.takesTreeBlocks();
    }

    @Override
    public void finish(List<Cid> roots) throws IOException {
        session.finish(roots);
    }

    @Override
    public void close() {
        session.close();
    }
}
