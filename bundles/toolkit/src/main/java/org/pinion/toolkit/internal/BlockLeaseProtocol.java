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
package org.pinion.toolkit.internal;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.query.Query;

/**
 * The queries by which an add finds the blocks that a peer's embedded node has, and protects them from garbage collection.
 *
 * @spec bundles/adder/README.md "Leases"
 */
public final class BlockLeaseProtocol {
    /** How long an add may protect blocks without pinning them, however active it is. */
    public static final Duration MAX_ADD_AGE = Duration.ofDays(7);

    /** Adds the blocks that the node has to a lease, which it renews. A block that is known to be damaged is absent. */
    public static final Query<Retain, Retained> RETAIN =
            new Query<>("blocks.retain", Retain.class, Retained.class, Duration.ofSeconds(30));

    /** Ends a lease. */
    public static final Query<End, Query.Empty> END =
            new Query<>("blocks.end", End.class, Query.Empty.class, Duration.ofMinutes(2));

    private BlockLeaseProtocol() {}

    /** Throws {@code TIMEOUT} if an add has run for longer than {@link #MAX_ADD_AGE}. */
    public static void checkAddAge(long ageNanos) {
        if (ageNanos > MAX_ADD_AGE.toNanos()) {
            throw new ClusterException(
                    ErrorCode.TIMEOUT,
                    "the add has reached the limit of " + MAX_ADD_AGE.toDays()
                            + " days; run it again to resume it, or add the content in parts");
        }
    }

    /**
     * The name and the limits of a lease.
     *
     * @param id empty to protect nothing
     * @param owner whose limits apply; empty for a running add, which meters itself
     * @param maxBytes how much all leases of the owner may protect on one node
     */
    public record Terms(String id, String owner, long maxBytes) {}

    /**
     * The request of {@link #RETAIN}.
     *
     * @param verify whether the node reads its copies of leaves instead of answering from its index
     * @param subtrees whether the node may report and protect a complete subtree as a whole
     */
    public record Retain(
            Terms lease,
            List<Cid> blocks,
            @DocumentField(optional = true) boolean verify,
            @DocumentField(optional = true) boolean subtrees) {}

    /**
     * The results for the first blocks of the request, at least for one.
     *
     * @param instance changes if the lease was lost; 0 while it has no block
     */
    public record Retained(long instance, List<Stored> blocks) {}

    /**
     * A block of the node.
     *
     * @param bytes its size; negative if it is absent, damaged or cannot be protected
     * @param data only if it may have links, and is not reported as a subtree
     * @param subtreeBytes its cumulative size if all blocks below it are stored and protected too; otherwise 0
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Stored(
            int bytes,
            @DocumentField(optional = true) byte @Nullable [] data,
            @DocumentField(optional = true) long subtreeBytes) {
        /** A block that has to be sent. */
        public static final Stored ABSENT = new Stored(-1, null, 0);
    }

    /** With roots, the node makes the blocks durable and keeps them for the pins of these roots; it fails unless it has that instance. */
    public record End(Terms lease, long instance, List<Cid> roots) {}
}
