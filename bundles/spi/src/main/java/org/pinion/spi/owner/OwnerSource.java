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
package org.pinion.spi.owner;

import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;

/**
 * Registered as a service, it adds a kind of owner. The source stores each owner in a cluster record of its own, and then calls {@link
 * PinOwners#claim}. It registers only when it can read its records; while it is absent, its owners keep their pins. Any thread that may
 * block.
 */
public interface OwnerSource {
    /** A lower-case word, such as {@code request}. Constant. */
    String kind();

    /** False if {@link #owners} is certainly empty. Never blocks. */
    default boolean mayOwn(Cid cid) {
        return true;
    }

    /** The owners of a CID that have not ended, oldest first. The result depends on the records alone, and never on the clock. */
    List<PinOwner> owners(Cid cid);

    /** Whether a record shows that an owner has ended. A missing record does not, because it may not have arrived yet. */
    boolean hasEnded(Cid cid, String id);

    /**
     * Whether {@link #end} can end an owner of which this peer has no record. If not, an operator's unpin is refused while the pin lists one.
     */
    default boolean endsWithPin() {
        return false;
    }

    /** Durably ends owners without a {@link PinOwner#protection}, because an operator has removed their pin. */
    void end(Cid cid, List<String> ids);

    /** Ends the owners of the given CIDs whose time was over before {@code now}. Called about once a second. */
    default void expire(Instant now, Predicate<Cid> cids) {}

    /**
     * Brings back the owners of a pin from a backup or from the trash, under new IDs if they have ended. It is safe to repeat.
     *
     * @param now owners that expired before it stay ended; null brings them back without an expiry
     * @return false if one cannot come back, in which case the operator becomes an owner in its place
     */
    default boolean restore(Cid cid, List<String> ids, @Nullable Instant now) {
        return ids.stream().noneMatch(id -> hasEnded(cid, id));
    }

    /** As {@link #restore(Cid, List, Instant)}, which it calls by default, but it can also name what does not return. */
    default OwnerRestore.Result restore(OwnerRestore saved) {
        return OwnerRestore.Result.of(saved.isDryRun() || restore(saved.cid(), saved.ids(), saved.expiredBefore()));
    }

    /** Gives an owner other terms on an administrator's behalf, and returns false if this kind does not allow that. */
    default boolean edit(Cid cid, String id, PinOptions terms) {
        return false;
    }
}
