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

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.pinstore.NodeIndexRows.ListHead;
import org.pinion.ipfsconnector.embedded.pinstore.NodeIndexRows.SubtreeHead;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/**
 * Writes, reads and deletes the block lists of pins and subtrees, and with them the rows that lead from a block to its lists. The head of a
 * pin's list is written and deleted in the batch of the pin record. Only a list of more than one page needs other writes. Thread-safe.
 */
final class BlockLists {
    static final int PAGE_BLOCKS = 1024;
    private static final int MAX_HEADLESS_LISTS = 100_000;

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
        private final Set<ListedBlock> tail = new TreeSet<>(Comparator.comparing(ListedBlock::cid));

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
            append(new ListedBlock(block.toV1(), -1, false));
        }

        private void append(ListedBlock block) {
            tail.add(block);
            if (tail.size() == PAGE_BLOCKS) {
                drafts.add(id);
                WriteBatch batch = new WriteBatch(purpose)
                        .mark(NodeIndexRows.ORPHANS, id)
                        .put(NodeIndexRows.PAGES, Map.entry(id, pages++), NodeIndexRows.encodePage(tail));
                putMembers(batch);
                datastore.write(batch, Durability.LATER);
                tail.clear();
            }
        }

        void addIfAbsent(Cid block) {
            if (!isInPage(block)) {
                add(block);
            }
        }

        /** Also lists an inline block, because it counts towards the size of a pin. */
        void addIfAbsent(ListedBlock block) {
            if (!isInPage(block.cid())) {
                append(block);
            }
        }

        private boolean isInPage(Cid block) {
            return pages > 0 && datastore.contains(Space.NODE, NodeIndexRows.member(block, id));
        }

        ListHead head() {
            return new ListHead(id, pages, List.copyOf(tail));
        }

        private void putMembers(WriteBatch batch) {
            byte[] pin = NodeIndexRows.encodeRoot(root);
            tail.stream()
                    .filter(block -> !block.isInline())
                    .forEach(block -> batch.put(Space.NODE, NodeIndexRows.member(block.cid(), id), pin));
        }

        /** Adds the changes that make this the list of its pin. */
        void stage(WriteBatch batch) {
            if (pages > 0 || !tail.isEmpty()) {
                stage(batch, NodeIndexRows.HEADS.key(root.cid()), head().encode());
            }
        }

        private void stage(WriteBatch batch, byte[] key, byte[] head) {
            if (pages > 0) {
                batch.delete(NodeIndexRows.ORPHANS, id);
            }
            putMembers(batch);
            batch.put(Space.NODE, key, head);
        }

        /** Makes this the list of its subtree, unless another pin has just written one. Returns the ID of the list that counts. */
        long commitSubtree(int levels, long declaredBytes) {
            WriteBatch batch = new WriteBatch(purpose);
            stage(
                    batch,
                    NodeIndexRows.SUBTREES.key(root.cid()),
                    new SubtreeHead(levels, declaredBytes, head()).encode());
            synchronized (BlockLists.this) {
                SubtreeHead other = subtree(root.cid());
                if (other != null) {
                    return other.list().id();
                }
                datastore.write(batch, Durability.LATER);
                return id;
            }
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
            byte[] value = root.codec() == Cid.RAW ? null : NodeIndexRows.HEADS.get(datastore, root);
            return value == null ? null : ListHead.read(ByteBuffer.wrap(value));
        } catch (CorruptDataException corrupt) {
            return null;
        }
    }

    /**
     * The list of the subtree below a block; null if it has none.
     *
     * @throws CorruptDataException if that is unknown
     */
    @Nullable
    SubtreeHead subtree(Cid root) {
        byte[] value = NodeIndexRows.SUBTREES.get(datastore, root);
        return value == null ? null : SubtreeHead.decode(value);
    }

    /** As {@link #subtree}, but null for an unreadable list too. */
    @Nullable
    SubtreeHead readableSubtree(Cid root) {
        try {
            return subtree(root);
        } catch (CorruptDataException corrupt) {
            return null;
        }
    }

    /** Visits the entries of a list, and those of each nested subtree for which the visitor returns true. Returns whether all were readable. */
    boolean forEachNested(ListHead head, Predicate<ListedBlock> visitor) {
        AtomicBoolean readable = new AtomicBoolean(true);
        return forEachEntry(head, block -> {
                    if (visitor.test(block) && block.isSubtree() && !forEachBelow(block.cid(), visitor)) {
                        readable.set(false);
                    }
                })
                && readable.get();
    }

    /** The same for the list of a subtree. */
    boolean forEachBelow(Cid root, Predicate<ListedBlock> visitor) {
        SubtreeHead subtree = readableSubtree(root);
        return subtree != null && forEachNested(subtree.list(), visitor);
    }

    /** Visits the entries of one list, and returns whether that was all of them. */
    boolean forEachEntry(ListHead head, Consumer<ListedBlock> visitor) {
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
        stageDeletions(batch, NodeIndexRows.HEADS.key(root), head);
        if (head.pages() > 0) {
            batch.mark(NodeIndexRows.ORPHANS, head.id());
        }
    }

    private static WriteBatch stageDeletions(WriteBatch batch, byte[] key, ListHead head) {
        head.tail().forEach(block -> batch.delete(Space.NODE, NodeIndexRows.member(block.cid(), head.id())));
        return batch.delete(Space.NODE, key);
    }

    /**
     * Deletes the list of a subtree in one write. A full disk needs its reserve to delete the blocks, so there the rows of the blocks are left to
     * {@link #deleteOrphans}.
     */
    void deleteSubtree(Cid root, ListHead head) {
        if (datastore.availableBytes() == 0 && deleteOnlyHead(root, head)) {
            return;
        }
        WriteBatch batch = stageDeletions(new WriteBatch(), NodeIndexRows.SUBTREES.key(root), head);
        if (head.pages() > 0) {
            NodeIndexRows.scan(datastore, NodeIndexRows.pages(head.id()), () -> {})
                    .forEach(page -> stagePageDeletion(batch, head.id(), page));
        }
        datastore.write(batch, Durability.LATER);
    }

    private boolean deleteOnlyHead(Cid root, ListHead head) {
        try {
            datastore.write(
                    new WriteBatch(Purpose.MAKING_ROOM)
                            .delete(NodeIndexRows.SUBTREES, root)
                            .put(NodeIndexRows.ORPHANS, head.id(), NodeIndexRows.HEAD_DELETED),
                    Durability.LATER);
        } catch (ClusterException refused) {
            if (refused.code() != ErrorCode.STORAGE) {
                throw refused;
            }
            // A write that has only deletions may go further into the reserve.
            return false;
        }
        onOrphan.run();
        return true;
    }

    boolean hasOrphans() {
        return !NodeIndexRows.scan(datastore, NodeIndexRows.ORPHANS.prefix(), () -> {})
                .take(1)
                .isEmpty();
    }

    /**
     * Deletes the rows of removed pins and subtrees, and of abandoned drafts. An exception from {@code check} ends that.
     *
     * @return false if some remain for a later call, because the disk is full or they are many
     */
    boolean deleteOrphans(Runnable check) {
        Set<Long> headless = new HashSet<>();
        NodeIndexRows.scan(datastore, NodeIndexRows.ORPHANS.prefix(), () -> {}).forEach(row -> {
            long id = NodeIndexRows.ORPHANS.keyOf(row.key());
            if (Arrays.equals(row.value(), NodeIndexRows.HEAD_DELETED)) {
                if (headless.size() < MAX_HEADLESS_LISTS) {
                    headless.add(id);
                }
            } else if (!drafts.contains(id) && datastore.contains(Space.NODE, row.key())) {
                // In this order, because a draft may have become a pin's list since the scan began.
                deleteOrphan(id, check);
            }
        });
        if (!headless.isEmpty() && !deleteMembers(headless, check)) {
            return false;
        }
        headless.forEach(id -> deleteOrphan(id, check));
        return headless.size() < MAX_HEADLESS_LISTS;
    }

    private void deleteOrphan(long id, Runnable check) {
        deletePages(id, check);
        datastore.write(new WriteBatch().delete(NodeIndexRows.ORPHANS, id), Durability.LATER);
    }

    /** Scans the rows of all blocks, because only the heads named those of these lists. Returns false if the disk is full. */
    private boolean deleteMembers(Set<Long> ids, Runnable check) {
        try (Cursor<Datastore.Row> members = NodeIndexRows.scan(datastore, NodeIndexRows.MEMBERS.prefix(), () -> {})) {
            while (datastore.availableBytes() > 0) {
                check.run();
                WriteBatch batch = new WriteBatch();
                for (int i = 0; i < PAGE_BLOCKS; i++) {
                    Datastore.Row row = members.next();
                    if (row == null) {
                        writeUnlessEmpty(batch);
                        return true;
                    }
                    if (ids.contains(NodeIndexRows.idOfMember(row.key()))) {
                        batch.delete(Space.NODE, row.key());
                    }
                }
                writeUnlessEmpty(batch);
            }
            return false;
        }
    }

    private void writeUnlessEmpty(WriteBatch batch) {
        if (!batch.changes().isEmpty()) {
            datastore.write(batch, Durability.LATER);
        }
    }

    void deletePages(long id, Runnable check) {
        NodeIndexRows.scan(datastore, NodeIndexRows.pages(id), () -> {}).forEach(page -> {
            check.run();
            datastore.write(stagePageDeletion(new WriteBatch(), id, page), Durability.LATER);
        });
    }

    private static WriteBatch stagePageDeletion(WriteBatch batch, long id, Datastore.Row page) {
        return stageDeletions(batch, page.key(), new ListHead(id, 0, NodeIndexRows.decodePage(page.value())));
    }
}
