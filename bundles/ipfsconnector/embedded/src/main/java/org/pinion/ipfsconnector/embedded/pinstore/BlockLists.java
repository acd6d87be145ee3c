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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.pinstore.NodeIndexRows.ListHead;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/**
 * Writes, reads and deletes the list of each pin's blocks, and with it the rows that lead from a block to the pin. The head of a list
 * is written and deleted in the batch of the pin record. Only a list of more than one page needs other writes. Thread-safe.
 */
final class BlockLists {
    static final int PAGE_BLOCKS = 1024;

    private final Datastore datastore;
    private final Runnable onOrphan;
    /** The ids of the drafts that have written pages; bounded by the number of running pins. */
    private final Set<Long> drafts = ConcurrentHashMap.newKeySet();

    BlockLists(Datastore datastore, Runnable onOrphan) {
        this.datastore = datastore;
        this.onOrphan = onOrphan;
    }

    /** Whether a root is omitted from its list, because a lookup tries the pin records under these codecs. Most small pins then need no rows. */
    static boolean isImplied(Cid root) {
        return root.codec() == Cid.RAW || root.codec() == Cid.DAG_PB;
    }

    /** The purpose decides how far its pages may go into the reserve of the disk. */
    Draft draft(Root root, Purpose purpose) {
        return new Draft(root, purpose);
    }

    /** A list that is being written. For one thread; close it after the batch that it was staged in has been written. */
    final class Draft implements AutoCloseable {
        private final Root root;
        private final Purpose purpose;
        private final long id = ThreadLocalRandom.current().nextLong();
        /** Sorted, because the engines insert neighbouring keys faster. */
        private final Set<Cid> tail = new TreeSet<>();

        private int pages;

        private Draft(Root root, Purpose purpose) {
            this.purpose = purpose;
            this.root = root;
        }

        /** Adds a block that was not added before. */
        void add(Cid block) {
            boolean isRoot = block.codec() == root.cid().codec()
                    && block.multihash().equals(root.cid().multihash());
            if (block.multihash().code() == Multihash.IDENTITY || (isRoot && isImplied(block))) {
                return;
            }
            tail.add(block.toV1());
            if (tail.size() == PAGE_BLOCKS) {
                drafts.add(id);
                WriteBatch batch = new WriteBatch(purpose)
                        .put(Space.NODE, NodeIndexRows.orphan(id), NodeRows.NOTHING)
                        .put(Space.NODE, NodeIndexRows.page(id, pages++), NodeIndexRows.encodePage(tail));
                putMembers(batch);
                datastore.write(batch, Durability.LATER);
                tail.clear();
            }
        }

        void addIfAbsent(Cid block) {
            if (pages == 0 || !datastore.contains(Space.NODE, NodeIndexRows.member(block, id))) {
                add(block);
            }
        }

        private void putMembers(WriteBatch batch) {
            byte[] pin = NodeIndexRows.encodeRoot(root);
            tail.forEach(block -> batch.put(Space.NODE, NodeIndexRows.member(block, id), pin));
        }

        /** Adds the changes that make this the list of its pin. */
        void stage(WriteBatch batch) {
            if (pages > 0) {
                batch.delete(Space.NODE, NodeIndexRows.orphan(id));
            } else if (tail.isEmpty()) {
                return;
            }
            putMembers(batch);
            batch.put(Space.NODE, NodeIndexRows.head(root.cid()), new ListHead(id, pages, List.copyOf(tail)).encode());
        }

        @Override
        public void close() {
            if (pages > 0 && drafts.remove(id)) {
                onOrphan.run();
            }
        }
    }

    /** Null if the pin has no list, or an unreadable one. */
    @Nullable
    ListHead head(Cid root) {
        try {
            byte[] value = root.codec() == Cid.RAW ? null : datastore.get(Space.NODE, NodeIndexRows.head(root));
            return value == null ? null : ListHead.decode(value);
        } catch (CorruptDataException corrupt) {
            return null;
        }
    }

    /** Visits the listed blocks, and returns whether that was all of them. */
    boolean forEachBlock(ListHead head, Consumer<Cid> visitor) {
        head.tail().forEach(visitor);
        AtomicInteger pages = new AtomicInteger();
        if (head.pages() > 0) {
            NodeIndexRows.scan(datastore, NodeIndexRows.pages(head.id()), () -> {})
                    .forEach(page -> {
                        NodeIndexRows.decodePage(page.value()).forEach(visitor);
                        pages.incrementAndGet();
                    });
        }
        return pages.get() == head.pages();
    }

    /** Adds the changes that take a list from its pin. Its full pages are left to {@link #deleteOrphans}. */
    void stageRemoval(WriteBatch batch, Cid root, ListHead head) {
        batch.delete(Space.NODE, NodeIndexRows.head(root));
        head.tail().forEach(block -> batch.delete(Space.NODE, NodeIndexRows.member(block, head.id())));
        if (head.pages() > 0) {
            batch.put(Space.NODE, NodeIndexRows.orphan(head.id()), NodeRows.NOTHING);
        }
    }

    boolean hasOrphans() {
        return !NodeIndexRows.scan(datastore, NodeIndexRows.ORPHANS, () -> {})
                .take(1)
                .isEmpty();
    }

    /** Deletes the pages of removed pins and abandoned drafts. An exception from {@code check} ends that. */
    void deleteOrphans(Runnable check) {
        NodeIndexRows.scan(datastore, NodeIndexRows.ORPHANS, () -> {}).forEach(row -> {
            long id = NodeIndexRows.idOfOrphan(row.key());
            // In this order, because a draft may have become a pin's list since the scan began.
            if (!drafts.contains(id) && datastore.contains(Space.NODE, row.key())) {
                deletePages(id, check);
                datastore.write(new WriteBatch().delete(Space.NODE, row.key()), Durability.LATER);
            }
        });
    }

    void deletePages(long id, Runnable check) {
        NodeIndexRows.scan(datastore, NodeIndexRows.pages(id), () -> {}).forEach(page -> {
            check.run();
            WriteBatch batch = new WriteBatch().delete(Space.NODE, page.key());
            NodeIndexRows.decodePage(page.value())
                    .forEach(block -> batch.delete(Space.NODE, NodeIndexRows.member(block, id)));
            datastore.write(batch, Durability.LATER);
        });
    }
}
