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
package org.pinion.maintenance.scrub;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.maintenance.scrub.ResumableWalk.Step;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.spi.ipfsconnector.internal.StoredBlock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies one pin at a time, block by block. A call that fails because the node is unavailable can be repeated. Used by
 * the scrub's job.
 */
final class PinVerifier {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.scrub");

    /** What reading a block counts as at least. */
    static final int MIN_BLOCK_COST = 64 << 10;

    private static final int MAX_REMEMBERED = 8192;

    private final ScrubServices services;
    private final ScrubRows rows;
    private final ScrubProgress progress;
    private final DamageRepair repair;

    /** Blocks that were verified lately, least recently used first, so that a shared sub-DAG is not read repeatedly. */
    private Set<Step> recent = BoundedMap.newSet(MAX_REMEMBERED);

    private @Nullable ResumableWalk walk;
    private long cost;
    private boolean unpinned;

    PinVerifier(ScrubServices services, ScrubRows rows, ScrubProgress progress, DamageRepair repair) {
        this.services = services;
        this.rows = rows;
        this.progress = progress;
        this.repair = repair;
        walk = rows.walk().orElse(null);
    }

    /** The unfinished walk, if there is one. */
    @Nullable
    ResumableWalk walk() {
        return walk;
    }

    /** Begins to verify a pin, unless the node does not hold it. */
    void begin(Pin pin) {
        if (pin.type() != PinType.META) {
            services.node()
                    .pinnedDepth(pin)
                    .ifPresent(depth -> walk = new ResumableWalk(pin.cid(), depth, services.now()));
        }
    }

    /** Forgets which blocks were verified, so that they are read again. */
    void forgetBlocks() {
        recent = BoundedMap.newSet(MAX_REMEMBERED);
    }

    /** Verifies the next block of the walk, or ends it. Returns the bytes to pace. */
    long verifyNext(ResumableWalk current) {
        cost = 0;
        try {
            Step block = current.peek(ancestor -> links(current, ancestor));
            if (block == null || unpinned) {
                finish(current);
            } else {
                remember(current.lastSibling());
                List<Cid> links =
                        recent.contains(block) || isVerifiedInPass(current, block) ? List.of() : links(current, block);
                if (links.size() > 1 && isShareable(current, block)) {
                    rows.putEntered(block.cid(), current);
                }
                current.advance(block, links);
                remember(block);
            }
        } catch (ClusterException failure) {
            if (failure.code().retryable()) {
                throw failure;
            }
            skip(current, failure.getMessage());
        } catch (IllegalArgumentException undecodable) {
            skip(current, "the links of a block cannot be decoded: " + undecodable.getMessage());
        }
        return cost;
    }

    /** A pin that is verified again after a repair is read whole. */
    private boolean isShareable(ResumableWalk current, Step block) {
        return isOfPass(current)
                && block.depth() < 0
                && block.cid().codec() != Cid.RAW
                && !block.equals(current.root());
    }

    private boolean isOfPass(ResumableWalk current) {
        return progress.running && Objects.equals(current.root().cid(), progress.position);
    }

    /** The versions of a folder are far apart in a pass, so {@link #recent} has forgotten what they share. */
    private boolean isVerifiedInPass(ResumableWalk current, Step block) {
        Instant began = progress.started;
        return began != null && isShareable(current, block) && rows.isVerifiedBelow(block.cid(), began);
    }

    private void remember(@Nullable Step block) {
        // Raw blocks have no sub-DAG, and would only displace those that have one.
        if (block != null && block.cid().codec() != Cid.RAW) {
            recent.remove(block);
            recent.add(block);
        }
    }

    /** Verifies a block and returns the links to follow. */
    private List<Cid> links(ResumableWalk current, Step block) {
        Multihash hash = block.cid().multihash();
        byte[] data = hash.code() == Multihash.IDENTITY ? hash.digest() : unpinned ? null : read(current, block.cid());
        if (data == null) {
            current.markIncomplete();
            return List.of();
        }
        return block.depth() == 0 ? List.of() : DagLinks.of(block.cid(), data);
    }

    private byte @Nullable [] read(ResumableWalk current, Cid block) {
        IpfsScrub node = services.node();
        StoredBlock stored = node.readStored(block);
        byte[] data = stored.data() == null ? readDamaged(current.root(), block, stored) : stored.data();
        progress.blocks.incrementAndGet();
        progress.bytes.addAndGet(data == null ? 0 : data.length);
        cost += Math.max(data == null ? 0 : data.length, MIN_BLOCK_COST);
        return data;
    }

    /** A block is damaged only if its pin is held after it was read, because unpinned blocks may be collected. */
    private byte @Nullable [] readDamaged(Step root, Cid block, StoredBlock stored) {
        Optional<Pin> pin = services.held(root.cid(), root.depth());
        if (pin.isPresent() && stored.isMissing()) {
            // The content may have been unpinned, collected and pinned again.
            byte[] data = services.node().readStored(block).data();
            if (data != null) {
                return data;
            }
            pin = services.held(root.cid(), root.depth());
        }
        unpinned = pin.isEmpty();
        boolean repaired = pin.isPresent() && repair.found(pin.get(), root, block);
        return repaired ? services.node().readStored(block).data() : null;
    }

    private void finish(ResumableWalk current) {
        if (current.isComplete()) {
            rows.putVerified(current.root().cid(), current.started());
        } else {
            // The next pin may skip only sub-DAGs that are known to be intact.
            forgetBlocks();
        }
        if (!unpinned && isOfPass(current)) {
            progress.pins.incrementAndGet();
        }
        unpinned = false;
        walk = null;
    }

    private void skip(ResumableWalk current, String reason) {
        progress.skipReason = "pin " + current.root().cid() + " could not be verified: " + reason;
        if (progress.skipped.incrementAndGet() == 1) {
            LOG.warn("{}", progress.skipReason);
        }
        forgetBlocks();
        unpinned = false;
        walk = null;
    }
}
