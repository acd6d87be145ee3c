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
package org.pinion.ipfsconnector.embedded.pinning;

import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.pinstore.PinHealth;
import org.pinion.ipfsconnector.embedded.pinstore.PinScan;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Repairs damaged pins by fetching their blocks again. Runs on worker threads, one for each pin. */
final class PinRepair {
    /** The first round fetches the known damaged blocks, later ones those that reading the whole pin revealed. */
    private static final int MAX_ROUNDS = 4;

    private final Blockstore blocks;
    private final PinStore pins;
    private final PinHealth health;
    private final WalkFactory walks;
    private final Map<PinWalk, Cid> running = new ConcurrentHashMap<>();

    /** Prepares a walk that fetches what is missing. */
    interface WalkFactory {
        PinWalk create(HeldBlocks held, PinWalk.Watch watch, BooleanSupplier cancelled);
    }

    PinRepair(Blockstore blocks, PinStore pins, PinHealth health, WalkFactory walks) {
        this.blocks = blocks;
        this.pins = pins;
        this.health = health;
        this.walks = walks;
    }

    /**
     * Returns when the pin is complete or removed, or the repair is cancelled. After corruption, every block of the pin is read
     * before it counts as complete, because that seldom affects only one.
     *
     * @param started receives each walk before it runs
     * @throws ClusterException as {@link PinWalk#run}; {@code STORAGE} if the pin keeps getting damaged
     */
    void run(Cid cid, PinWalk.Watch watch, BooleanSupplier cancelled, Consumer<PinWalk> started)
            throws InterruptedException {
        BooleanSupplier over =
                () -> cancelled.getAsBoolean() || !blocks.damage().hasPin(cid);
        for (int round = 0; !over.getAsBoolean(); round++) {
            Integer depth = pins.depth(cid);
            if (depth == null) {
                health.forgetIfUnpinned(cid);
                return;
            }
            if (round == MAX_ROUNDS) {
                throw new ClusterException(
                        ErrorCode.STORAGE,
                        "pin " + cid + " is still damaged after it was fetched " + MAX_ROUNDS
                                + " times; check this disk");
            }
            try (HeldBlocks held = blocks.holds().open()) {
                held.markAsRepair();
                // a disk that returns may bring the blocks for which the walk is waiting
                long disks = blocks.damage().disks().revision();
                PinWalk walk = walks.create(
                        held,
                        watch,
                        () -> over.getAsBoolean() || blocks.damage().disks().revision() != disks);
                started.accept(walk);
                running.put(walk, cid);
                try {
                    walk.run(cid, depth);
                    verify(new Root(cid, depth), walk, over);
                } finally {
                    running.remove(walk);
                    if (depth.equals(pins.depth(cid))) {
                        held.handOver();
                    }
                }
            }
        }
    }

    private void verify(Root root, PinWalk walk, BooleanSupplier over) {
        long epoch = blocks.damage().epoch();
        PinScan scan = new PinScan(blocks, block -> {
            walk.progress();
            if (over.getAsBoolean()) {
                throw new CancellationException();
            }
        });
        try {
            PinScan.Result result =
                    scan.readingAll(blocks.damage().suggestsCorruption()).scan(root);
            if (result.damaged().isEmpty() && result.codecFault() == null) {
                blocks.sync();
                health.repaired(root, epoch);
            }
        } catch (CancellationException cancelled) {
            // the caller's loop ends on the same condition
        }
    }

    boolean isRunning(Cid cid) {
        return running.containsValue(cid);
    }

    /** Wakes the repairs of a pin so that they notice its removal. */
    void wake(Cid cid) {
        running.forEach((walk, root) -> {
            if (root.equals(cid)) {
                walk.wake();
            }
        });
    }
}
