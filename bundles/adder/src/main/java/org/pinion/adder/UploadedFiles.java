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
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.common.upload.UploadRecord;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;

/** Verifies the files whose DAGs a client has built: every hash, every link and every size. For one thread. */
final class UploadedFiles {
    /** Far more than the links of all levels of a file. */
    private static final int MAX_UNLINKED = 100_000;

    /** How many of a file's most recently used leaves a reference may name although the holders have not confirmed them yet. */
    static final int REPEATABLE_LEAVES = 256;

    private final Session session;
    private final ReferencedBlocks references;

    UploadedFiles(Session session, Part<IpfsBlocks> network, @Nullable RestrictedUploader uploader) {
        this.session = session;
        references = new ReferencedBlocks(session, network, uploader);
    }

    /**
     * Reads the records of one file. Its references are verified by {@link #complete} at the latest.
     *
     * @throws IllegalArgumentException if they are not one DAG in post-order
     */
    DagRoot read(InputStream content) throws IOException {
        Deque<DagRoot> unlinked = new ArrayDeque<>();
        Map<Cid, Long> sentLeaves = new BoundedMap<>(REPEATABLE_LEAVES, true);
        for (UploadRecord record = UploadRecord.read(content); record != null; record = UploadRecord.read(content)) {
            Block block = record.block();
            long bytes = record.bytes();
            if (record.cid().codec() != Cid.RAW && record.cid().codec() != Cid.DAG_PB) {
                throw new IllegalArgumentException(record.cid() + " is not a block of a file");
            } else if (block == null && Objects.equals(sentLeaves.get(record.cid()), bytes)) {
                session.reuse(record.cid(), (int) bytes);
            } else if (block == null) {
                references.add(record.cid(), bytes);
            } else if (!block.cid().multihash().matches(block.data())) {
                throw new IllegalArgumentException("the data of block " + block.cid() + " does not match its hash");
            } else {
                bytes = link(block, unlinked);
                session.put(block, bytes);
                if (bytes == block.data().length) {
                    sentLeaves.put(block.cid(), bytes);
                }
            }
            unlinked.push(new DagRoot(record.cid(), bytes, 0));
            if (unlinked.size() > MAX_UNLINKED) {
                throw new IllegalArgumentException("a file has more than " + MAX_UNLINKED + " blocks without a parent");
            }
        }
        if (unlinked.size() != 1) {
            throw new IllegalArgumentException("a file has " + unlinked.size() + " roots instead of one");
        }
        return unlinked.pop();
    }

    /** Takes a block's children off the stack, and returns its cumulative size. */
    private static long link(Block block, Deque<DagRoot> unlinked) {
        List<PbLink> links = ReferencedBlocks.links(block);
        for (int i = links.size() - 1; i >= 0; i--) {
            PbLink link = links.get(i);
            Multihash hash = link.cid().multihash();
            DagRoot child = hash.code() == Multihash.IDENTITY
                    ? new DagRoot(link.cid(), link(new Block(link.cid(), hash.digest()), unlinked), 0)
                    : unlinked.poll();
            if (child == null || !child.cid().equals(link.cid()) || child.cumulativeBytes() != link.tsize()) {
                throw new IllegalArgumentException("block " + block.cid() + " links to " + link.cid()
                        + ", which does not precede it with a size of " + link.tsize());
            }
        }
        return block.data().length + links.stream().mapToLong(PbLink::tsize).sum();
    }

    /** Returns when the holders have, or have been sent, every block of the files so far. */
    void complete() throws IOException {
        references.complete();
    }
}
