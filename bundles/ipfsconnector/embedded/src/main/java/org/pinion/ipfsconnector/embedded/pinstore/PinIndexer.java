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

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/**
 * The background work on the index of one repository: it lists the blocks of pins that have no list, counts the pins if their totals are
 * unknown, and deletes the lists of large removed pins. {@link #step} is for one thread.
 */
public final class PinIndexer {
    /** A step ends with the pin at which it has passed this many pins and blocks. */
    private static final int STEP_SIZE = 4096;

    private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(2), Duration.ofHours(1));
    private static final Duration FULL_DISK_RETRY = Duration.ofMinutes(1);

    private final Blockstore blocks;
    private final PinStore pins;
    private final PinHealth health;
    private final BlockIndex index;

    private @Nullable Cid position;
    /** Whether this pass has skipped unreadable pin records, so that it has to be repeated from the saved position. */
    private boolean skipped;

    private boolean inPass;
    private long retries;
    private long passed;

    public PinIndexer(Blockstore blocks, PinStore pins, PinHealth health) {
        this.blocks = blocks;
        this.pins = pins;
        this.health = health;
        index = pins.index();
        position = index.builtUpTo();
    }

    /** Runs a listener whenever {@link #step} has work, and at once if it has some now. */
    public void onWork(Runnable listener) {
        pins.onIndexWork(listener);
        if (!isDone() || pins.lists().hasOrphans()) {
            listener.run();
        }
    }

    private boolean isDone() {
        return index.isComplete() && pins.tally().get().isPresent();
    }

    /** What {@code jobs} shows. */
    public String progress() {
        if (!index.isBuilt()) {
            return ReportTexts.pins(passed) + " indexed since the start";
        }
        return index.unlisted(() -> {}).take(1).stream()
                .findFirst()
                .map(root -> "cannot read all links of pin " + root)
                .orElse("");
    }

    /** Does the next piece of work. An exception from {@code check}, which runs often, ends it. */
    public Next step(Runnable check) {
        boolean areOrphansDeleted = pins.lists().deleteOrphans(check);
        if (!inPass && pins.tally().get().isEmpty()) {
            pins.tally()
                    .recount(() -> pins.list().map(root -> {
                        check.run();
                        return root;
                    }));
        }
        if (index.isBuilt()) {
            index.unlisted(() -> {}).forEach(cid -> retry(cid, check));
        } else {
            inPass = buildSome(check);
        }
        if (inPass) {
            return Next.NOW;
        }
        retries = isDone() ? 0 : retries + 1;
        if (retries > 0) {
            return Next.after(RETRIES.after(retries));
        }
        return areOrphansDeleted ? Next.IDLE : Next.after(FULL_DISK_RETRY);
    }

    /** Returns whether the pass goes on. */
    private boolean buildSome(Runnable check) {
        AtomicLong work = new AtomicLong();
        Cid last = null;
        try (Cursor<Root> roots = pins.list(position, () -> skipped = true)) {
            for (Root root = roots.next(); root != null && last == null; root = roots.next()) {
                list(root, () -> {
                    check.run();
                    work.incrementAndGet();
                });
                passed++;
                last = work.get() >= STEP_SIZE ? root.cid() : null;
            }
        }
        boolean more = last != null;
        if (!skipped) {
            index.saveProgress(last);
        }
        position = more ? last : index.builtUpTo();
        skipped &= more;
        return more;
    }

    private void retry(Cid cid, Runnable check) {
        Integer depth = pins.depth(cid);
        // The trial walk keeps a pin that stays unreadable from writing pages again and again.
        if (depth != null
                && new PinScan(blocks, block -> check.run())
                                .skippingRawBlocks()
                                .scan(new Root(cid, depth))
                                .opaque()
                        == null) {
            list(new Root(cid, depth), check);
        }
    }

    private void list(Root root, Runnable check) {
        if (index.hasList(root.cid())) {
            save(root, null, check);
        } else if (root.depth() != PinStore.ALL || !listWithSubtrees(root, check)) {
            listFlat(root, check);
        }
    }

    private boolean listWithSubtrees(Root root, Runnable check) {
        NodeRows.Entry entry = blocks.entry(root.cid().multihash());
        if (entry == null || !entry.mayLink(root.cid())) {
            return false;
        }
        check.run();
        BooleanSupplier checking = () -> {
            check.run();
            return false;
        };
        try (HeldBlocks held = blocks.holds().open();
                BlockLists.Draft list =
                        new SubtreeLister(blocks, pins.lists(), held, Purpose.CONTENT).list(root, checking)) {
            if (list != null) {
                save(root, list, check);
            }
            return list != null;
        }
    }

    private void listFlat(Root root, Runnable check) {
        try (BlockLists.Draft list = pins.lists().draft(root, Purpose.CONTENT)) {
            PinScan scan = new PinScan(blocks, block -> {
                check.run();
                list.addIfAbsent(block);
            });
            save(root, health.scan(scan.skippingRawBlocks(), root).opaque() == null ? list : null, check);
        }
    }

    /** {@code list} is null if the pin was not walked to its end. */
    private void save(Root root, BlockLists.@Nullable Draft list, Runnable check) {
        Cid cid = root.cid();
        pins.locked(cid, () -> {
            check.run();
            if (!Objects.equals(pins.depth(cid), root.depth())) {
                return;
            }
            WriteBatch batch = new WriteBatch(Purpose.CONTENT);
            boolean hasList = index.hasList(cid);
            if (list != null && !hasList) {
                list.stage(batch);
            }
            index.stageUnlisted(batch, cid, list == null && !hasList);
            if (!batch.isEmpty()) {
                blocks.datastore().write(batch, Durability.LATER);
            }
        });
    }
}
