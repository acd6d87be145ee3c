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
package org.pinion.ipld.dag.unixfs;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.dag.HashPool;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.chunk.Chunk;
import org.pinion.ipld.dag.chunk.Chunker;
import org.pinion.ipld.dag.chunk.ChunkerSpec;
import org.pinion.ipld.dag.chunk.Frame;
import org.pinion.ipld.multiformats.Cid;

/** The leaves of one file, written one after another. Reads ahead, because layouts must know the end, and for the hash pool. */
final class Leaves {
    private final NodeWriter writer;
    private final @Nullable LeafFrame frame;
    private final Chunker chunker;
    private final HashPool pool;
    private final Deque<Leaf> ahead = new ArrayDeque<>();
    private boolean ended;

    private record Leaf(Chunk chunk, HashPool.Task<Block> block) {}

    Leaves(InputStream content, ImportOptions options, NodeWriter writer, HashPool pool) throws IOException {
        this.pool = pool;
        this.writer = writer;
        // a trickle leaf has the type RAW for historical reasons; a balanced one says FILE
        this.frame = options.rawLeaves()
                ? null
                : new LeafFrame(options.layout() == Layout.TRICKLE ? UnixFsType.RAW : UnixFsType.FILE);
        this.chunker = ChunkerSpec.parse(options.chunker()).open(content, frame == null ? Frame.NONE : frame);
        readAhead();
    }

    boolean hasNext() {
        return !ahead.isEmpty();
    }

    DagRoot next() throws IOException {
        DagRoot leaf = write(ahead.remove());
        readAhead();
        return leaf;
    }

    /** The first leaf; if it is the whole file, it gets the file's attributes, unless it is a bare chunk. */
    DagRoot first(FileAttributes attributes) throws IOException {
        if (attributes.isEmpty() || frame == null) {
            return next();
        }
        Leaf first = ahead.remove();
        readAhead();
        if (hasNext()) {
            return write(first);
        }
        Chunk chunk = first.chunk();
        byte[] content = Arrays.copyOfRange(chunk.array(), chunk.offset(), chunk.offset() + chunk.length());
        UnixFsNode message = UnixFsNode.leaf(content).withAttributes(attributes);
        return writer.put(
                Cid.DAG_PB,
                DagPb.encode(new PbNode(List.of(), message.encode())),
                new NodeWriter.Below(0, content.length));
    }

    private void readAhead() throws IOException {
        while (!ended
                && (ahead.isEmpty()
                        || ahead.size() < pool.window(ahead.getLast().chunk().length()))) {
            Chunk chunk = chunker.next();
            if (chunk == null) {
                ended = true;
            } else {
                ahead.add(new Leaf(chunk, pool.submit(chunk.length(), () -> hash(chunk))));
            }
        }
    }

    private Block hash(Chunk chunk) {
        return frame == null ? writer.hash(Cid.RAW, chunk.array()) : writer.hash(Cid.DAG_PB, frame.seal(chunk));
    }

    private DagRoot write(Leaf leaf) throws IOException {
        return writer.put(
                leaf.block().join(), new NodeWriter.Below(0, leaf.chunk().length()));
    }
}
