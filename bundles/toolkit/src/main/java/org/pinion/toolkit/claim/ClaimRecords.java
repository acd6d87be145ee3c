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
package org.pinion.toolkit.claim;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.TableRows;

/**
 * Presents the tables of a feature as claims, for a feature whose rows do not say one by one whether they are live. Others use a {@link ClaimTable}. The ledger decides when claims are reviewed, expire
 * and are pruned, and makes the commits. A <em>key</em> names the claims that are read together, such as one object or all versions of a name.
 * All results come from this peer's records. Any thread; methods may block on the disk unless they say otherwise.
 */
public interface ClaimRecords {
    /** The tables whose changes concern these claims. Constant; never blocks. */
    List<Source> sources();

    /** The live and the ended claims with a key. */
    Group read(String key);

    /** As {@link OwnerSource#mayOwn}. Never blocks. */
    default boolean mayOwn(Cid cid) {
        return true;
    }

    /** As {@link OwnerSource#owners}. It is asked for every write of a pin, and may return one owner for several claims with equal terms. */
    List<PinOwner> owners(Cid cid);

    /**
     * The claim that a pin lists; empty if it has no record here. An end without a readable claim gives one of the type {@link
     * Claim.Type#INTERNAL}.
     */
    Optional<Claim> find(Cid cid, String id);

    /** The live claims that a selector matches, without internal ones. The cursor holds no snapshot, so it may be read slowly. */
    Cursor<Claim> live(ClaimSelector selector);

    /** Adds the end of a live claim to a commit, in at most ten writes. If {@link ClaimKind.Traits#endsWithPin}, it may have no record here. */
    void end(Commit commit, Cid cid, String id, ClaimEnd end);

    /**
     * Adds the deletion of the rows of a key that are no longer needed to a commit, in at most 200 writes. The ledger calls it when all pins of the
     * key agree with their owners, and either {@link Group#pruneAt} has passed or an end is before {@code oldestKept}.
     *
     * @param now the time on which the members agree
     * @param oldestKept ends from this time on have to stay, because the trash may still have their content
     */
    void prune(Commit commit, String key, Instant now, Instant oldestKept);

    /**
     * A table.
     * @param prefix what the keys of its relevant records begin with
     * @param keyOf gives the key of the claims that a record belongs to, also after its deletion; empty if there are none. Never blocks
     * @param endTimeOf gives the time of the end that a record has, if {@link ClaimRecords#read} leaves old ends out. The ledger keeps an end for a
     *     whole retention from its arrival, however slow its writer's clock was
     */
    record Source(
            TableRows<?> table,
            String prefix,
            Function<String, Optional<String>> keyOf,
            Function<String, Optional<Instant>> endTimeOf) {
        /** A table whose ends are all read. */
        public Source(TableRows<?> table, String prefix, Function<String, Optional<String>> keyOf) {
            this(table, prefix, keyOf, recordKey -> Optional.empty());
        }
    }

    /**
     * The claims with one key.
     *
     * @param pruneAt when {@link ClaimRecords#prune} has work other than the ends that have reached the retention; null if never
     * @param released further pins to review: those of claims that have ended without a time, whose rows only {@code pruneAt} has pruned
     */
    record Group(List<Claim> claims, @Nullable Instant pruneAt, List<Cid> released) {
        /** A key without records. */
        public static final Group NONE = new Group(List.of(), null);

        /** Copies the lists. */
        public Group {
            claims = List.copyOf(claims);
            released = List.copyOf(released);
        }

        /** A group whose ends all have a time. */
        public Group(List<Claim> claims, @Nullable Instant pruneAt) {
            this(claims, pruneAt, List.of());
        }
    }
}
