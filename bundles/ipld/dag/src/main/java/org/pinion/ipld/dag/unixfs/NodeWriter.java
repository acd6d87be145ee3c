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
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockSink;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;

/** Gives encoded nodes their CIDs and hands them to the sink; used by one thread. */
final class NodeWriter {
    private final ImportOptions options;
    private final BlockSink sink;
    private final long function;

    NodeWriter(ImportOptions options, BlockSink sink) {
        this.options = options;
        this.sink = sink;
        this.function = Hashes.code(options.hash()).orElseThrow();
    }

    /** Bytes below a node: encoded blocks of its children, and content of the file. */
    record Below(long blockBytes, long contentBytes) {}

    DagRoot put(long codec, byte[] encoded, Below below) throws IOException {
        return put(hash(codec, encoded), below);
    }

    DagRoot put(Block block, Below below) throws IOException {
        long cumulativeBytes = below.blockBytes() + block.data().length;
        if (!isInlined(block.data())) {
            sink.put(block, cumulativeBytes);
        }
        return new DagRoot(block.cid(), cumulativeBytes, below.contentBytes());
    }

    /** Any thread may call this. */
    Block hash(long codec, byte[] encoded) {
        if (isInlined(encoded)) {
            return new Block(Cid.v1(codec, Multihash.identity(encoded)), encoded);
        }
        Multihash hash = Hashes.sum(function, encoded);
        return new Block(
                options.cidVersion() == 0 && codec == Cid.DAG_PB ? Cid.v0(hash) : Cid.v1(codec, hash), encoded);
    }

    private boolean isInlined(byte[] encoded) {
        return options.inlineLimitBytes() > 0 && encoded.length <= options.inlineLimitBytes();
    }
}
