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
package org.pinion.names.publisher.pins;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.publisher.store.NameLookup;
import org.pinion.names.publisher.store.NameStore;
import org.pinion.names.publisher.store.PublishAttempt;
import org.pinion.names.publisher.store.VersionHistory;
import org.pinion.names.publisher.store.VersionIndex;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;

/** Presents the versions of names, or those of followed names, as owners of pins. Thread-safe. */
public final class VersionSource implements OwnerSource {
    private final String kind;
    private final NameStore store;
    private final NameLookup lookup;
    private final LongSupplier nanos;

    /** When this peer first saw each unfinished attempt. */
    private final Map<String, Long> seenNanos = new ConcurrentHashMap<>();

    /** Reads a store that has been loaded. */
    public VersionSource(String kind, NameStore store, NameLookup lookup, LongSupplier nanos) {
        this.nanos = nanos;
        this.kind = kind;
        this.store = store;
        this.lookup = lookup;
    }

    @Override
    public String kind() {
        return kind;
    }

    @Override
    public boolean mayOwn(Cid cid) {
        return !lookup.versions().owners(cid).isEmpty();
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        return lookup.versions().owners(cid).stream()
                .filter(owner -> owner.id().kind().equals(kind))
                .toList();
    }

    @Override
    public boolean hasEnded(Cid cid, String id) {
        return lookup.versions().hasEnded(cid, new OwnerId(kind, id));
    }

    @Override
    public void end(Cid cid, List<String> ids) {
        throw new IllegalStateException("every version is protected, so no unpin can end " + ids);
    }

    /** Gives up the attempts whose peer has died. That peer's clock may be behind, so each also gets its whole time by this peer's. */
    @Override
    public void expire(Instant now, Predicate<Cid> cids) {
        Set<String> unfinished = new HashSet<>();
        for (VersionHistory history : kind.equals(VersionIndex.NAME) ? store.all() : List.<VersionHistory>of()) {
            for (PublishAttempt attempt : history.unfinished()) {
                unfinished.add(attempt.id());
                long watchedNanos =
                        nanos.getAsLong() - seenNanos.computeIfAbsent(attempt.id(), id -> nanos.getAsLong());
                if (!attempt.isRunning(now)
                        && attempt.started().plusNanos(watchedNanos).isAfter(attempt.deadline())
                        && cids.test(attempt.cid())) {
                    store.put(history.name(), attempt.failed(PublishAttempt.INTERRUPTED, now));
                }
            }
        }
        seenNanos.keySet().retainAll(unfinished);
    }

    /** A restore never switches a name. A version returns only if its name still keeps the CID, or is itself yet to be restored. */
    @Override
    public boolean restore(Cid cid, List<String> ids, @Nullable Instant now) {
        List<String> keeping = lookup.versions().owners(cid).stream()
                .map(PinOwner::label)
                .filter(name -> store.get(name).kept().contains(cid))
                .toList();
        return ids.stream()
                .map(VersionIndex::nameOf)
                .allMatch(name -> name.isEmpty()
                        ? !keeping.isEmpty() || store.all().isEmpty()
                        : keeping.contains(name) || store.get(name).isEmpty());
    }
}
