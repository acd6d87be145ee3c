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
package org.pinion.buckets;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.StoredObject;
import org.pinion.common.FolderMemory;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockSink;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.unixfs.DirectoryTree;
import org.pinion.ipld.dag.unixfs.FileImporter;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** Builds files from parts and folders from objects. Only the new inner nodes are stored, here; the holders fetch them. Thread-safe; blocks. */
final class DagAssembly {
    private static final ImportOptions OPTIONS =
            ImportOptions.DEFAULT.withCids(1, "sha2-256").withRawLeaves(true);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int BATCH_BYTES = 1 << 20;
    private static final int MAX_NAMED_KEYS = 5;

    private final Part<IpfsBlocks> blocks;
    private final Executors executors;

    /** {@code skipped} counts the objects whose keys are no paths. */
    record Folder(DagRoot root, long objects, long skipped) {}

    DagAssembly(Parts parts, Executors executors) {
        blocks = parts.of(IpfsBlocks.class);
        this.executors = executors;
    }

    /** The CID equals that of one add if all parts but the last are multiples of the chunk size. */
    DagRoot file(List<ObjectContent> parts, Runnable heartbeat) {
        Deque<DagRoot> pending = new ArrayDeque<>();
        parts.stream()
                .filter(part -> part.size() > 0)
                .forEach(part -> pending.add(new DagRoot(part.cid(), part.dagBytes(), part.size())));
        if (pending.isEmpty()) {
            return new DagRoot(ObjectContent.EMPTY, 0, 0);
        }
        Iterator<DagRoot> leaves = new Iterator<>() {
            @Override
            public boolean hasNext() {
                return !pending.isEmpty();
            }

            @Override
            public DagRoot next() {
                while (pending.element().cid().codec() != Cid.RAW) {
                    heartbeat.run();
                    List<PbLink> links = links(pending.pop().cid());
                    for (int i = links.size() - 1; i >= 0; i--) {
                        // The size of a link to a raw leaf is that of its content.
                        pending.push(new DagRoot(
                                links.get(i).cid(),
                                links.get(i).tsize(),
                                links.get(i).tsize()));
                    }
                }
                return pending.pop();
            }
        };
        try (Batches nodes = new Batches()) {
            return FileImporter.join(leaves, OPTIONS, nodes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<PbLink> links(Cid node) {
        byte[] data = Waits.awaitOrCancel(blocks.get().getBlock(node), TIMEOUT, "fetching block " + node);
        if (!node.multihash().matches(data)) {
            throw new ClusterException(
                    ErrorCode.STORAGE, "block " + node + " does not match its hash; upload its part again");
        }
        return DagPb.decode(data).links();
    }

    /** {@code objects} passes all objects to its argument, sorted by key. */
    Folder folder(Consumer<Consumer<StoredObject>> objects, boolean skipsUnfit) {
        DirectoryTree tree = new DirectoryTree(OPTIONS);
        AtomicLong count = new AtomicLong();
        AtomicLong unfit = new AtomicLong();
        List<String> named = new ArrayList<>();
        try (FolderMemory memory = new FolderMemory(executors.memory());
                Batches nodes = new Batches()) {
            objects.accept(object -> {
                memory.add(object.key());
                if (place(object, tree)) {
                    count.incrementAndGet();
                } else if (unfit.incrementAndGet() <= MAX_NAMED_KEYS) {
                    named.add("\"" + object.key() + "\"");
                }
            });
            if (unfit.get() > 0 && !skipsUnfit) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        unfit + " keys cannot be paths of a folder, such as " + String.join(", ", named)
                                + "; rename them, or leave them out with --skip-invalid");
            }
            // Empty objects have no pin, so nobody may have their block.
            store(List.of(new Block(ObjectContent.EMPTY, new byte[0])));
            return new Folder(tree.build(nodes, (path, folder) -> {}), count.get(), unfit.get());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean place(StoredObject object, DirectoryTree tree) {
        String key = object.key();
        ObjectContent content = object.content();
        try {
            if (key.endsWith("/") && content.size() == 0) {
                tree.putDirectory(key.substring(0, key.length() - 1));
            } else {
                tree.put(key, new DagRoot(content.cid(), content.dagBytes(), content.size()));
            }
            return true;
        } catch (IllegalArgumentException noPath) {
            return false;
        }
    }

    private void store(List<Block> some) {
        Waits.await(blocks.get().putBlocks(Cursor.of(some)), TIMEOUT, "storing " + some.size() + " blocks");
    }

    private final class Batches implements BlockSink, AutoCloseable {
        private final List<Block> batch = new ArrayList<>();
        private int bytes;

        @Override
        public void put(Block block, long cumulativeBytes) {
            batch.add(block);
            bytes += block.data().length;
            if (bytes >= BATCH_BYTES) {
                close();
            }
        }

        /** Stores what it has collected. */
        @Override
        public void close() {
            List<Block> full = List.copyOf(batch);
            batch.clear();
            bytes = 0;
            if (!full.isEmpty()) {
                store(full);
            }
        }
    }
}
