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
package org.pinion.spi.ipfsconnector.internal;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;

/** Counts what {@link IpfsBlocks#putBlocks} gets, under the reference's names. Any thread. */
public final class BlockCounts implements FigureSource {
    private final LongAdder requests = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final LongAdder blocks = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    /** Counts from zero. */
    public BlockCounts() {}

    /** Counts a request and the blocks that are taken from it; {@link BlocksMadeHere} stay such. */
    public Cursor<Block> count(Cursor<Block> given) {
        requests.increment();
        class Counted implements Cursor<Block> {
            @Override
            public @Nullable Block next() {
                Block next = given.next();
                if (next != null) {
                    blocks.increment();
                    bytes.add(next.data().length);
                }
                return next;
            }

            @Override
            public void close() {
                given.close();
            }
        }
        class CountedHere extends Counted implements BlocksMadeHere {}
        return given instanceof BlocksMadeHere ? new CountedHere() : new Counted();
    }

    /** A request came to an end; null = a good one. */
    public void ended(@Nullable Throwable failure) {
        if (failure != null) {
            failures.increment();
        }
    }

    @Override
    public List<Figure> figures() {
        return List.of(
                Figure.counter("ipfscluster_blocks_put", "Requests to store blocks", requests.sum()),
                Figure.counter("ipfscluster_blocks_put_errors", "Requests to store blocks that failed", failures.sum()),
                Figure.counter("ipfscluster_blocks_added", "Blocks given to the IPFS node", blocks.sum()),
                Figure.counter(
                        "ipfscluster_blocks_added_size", "Bytes of the blocks given to the IPFS node", bytes.sum()));
    }
}
