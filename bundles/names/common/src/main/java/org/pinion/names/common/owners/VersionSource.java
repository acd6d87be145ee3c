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
package org.pinion.names.common.owners;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.Namespace;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionEnd;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.spi.PinOptions;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;

/** Presents the kept versions and the running attempts of names as owners of pins. An owner's ID is {@code NAME/ID}. Thread-safe. */
public final class VersionSource implements OwnerSource {
    private final String kind;
    private final NameStore store;
    private final Executors executors;

    /** When this peer first saw each unfinished attempt. */
    private final Map<String, Long> seenNanos = new ConcurrentHashMap<>();

    /** Presents the names of a store that are owners of one kind. */
    public VersionSource(String kind, NameStore store, Executors executors) {
        this.kind = kind;
        this.store = store;
        this.executors = executors;
    }

    /** The owner for a {@link NameVersion#id} or a {@link PublishAttempt#claimId()}. */
    public static OwnerId ownerId(Namespace namespace, String name, String id) {
        return new OwnerId(namespace.ownerKind(name), name + "/" + id);
    }

    /** The name in an owner's ID; empty for {@link OwnerMarks#UNLISTED_VERSIONS}. */
    public static String nameOf(String ownerId) {
        return ownerId.substring(0, Math.max(0, ownerId.lastIndexOf('/')));
    }

    /** The ID of the version or the attempt in an owner's ID. */
    public static String recordOf(String ownerId) {
        return ownerId.substring(ownerId.lastIndexOf('/') + 1);
    }

    /** The owners of a CID among all names of a store. Never blocks. */
    public static List<PinOwner> owners(NameStore store, Cid cid) {
        return store.withCid(cid).stream()
                .flatMap(history -> owners(store.namespace(), history, cid))
                .toList();
    }

    private static Stream<PinOwner> owners(Namespace namespace, VersionHistory history, Cid cid) {
        String name = history.name();
        return Stream.concat(
                history.keptVersions().stream()
                        .filter(version -> version.cid().equals(cid))
                        .map(version -> owner(
                                ownerId(namespace, name, version.id()),
                                terms(history, version.policy()),
                                namespace.protection(name, false))),
                history.unfinished().stream()
                        .filter(attempt -> attempt.cid().equals(cid))
                        .map(attempt -> owner(
                                ownerId(namespace, name, attempt.claimId()),
                                terms(history, attempt.policy()),
                                namespace.protection(name, true))));
    }

    private static PinOwner owner(OwnerId id, PinOptions terms, String protection) {
        return new PinOwner(id, terms.name(), terms, protection);
    }

    private static PinOptions terms(VersionHistory history, VersionPolicy given) {
        VersionPolicy policy = history.isFollow() ? history.policy().orElse(given) : given;
        return policy.pinOptions().name(history.pinName(policy)).build();
    }

    @Override
    public String kind() {
        return kind;
    }

    @Override
    public boolean mayOwn(Cid cid) {
        return !store.withCid(cid).isEmpty() && !owners(store, cid).isEmpty();
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        return owners(store, cid).stream()
                .filter(owner -> owner.id().kind().equals(kind))
                .toList();
    }

    @Override
    public boolean hasEnded(Cid cid, String id) {
        if (new OwnerId(kind, id).equals(OwnerMarks.UNLISTED_VERSIONS)) {
            return !store.withCid(cid).isEmpty();
        }
        VersionHistory history = store.get(nameOf(id));
        return isRecorded(history, cid, recordOf(id))
                && owners(store.namespace(), history, cid)
                        .noneMatch(owner -> owner.id().id().equals(id));
    }

    private static boolean isRecorded(VersionHistory history, Cid cid, String id) {
        return history.ends().containsKey(id)
                || history.attempts().stream()
                        .anyMatch(attempt ->
                                attempt.cid().equals(cid) && attempt.claimId().equals(id))
                || history.allVersions().stream()
                        .filter(version -> version.cid().equals(cid))
                        .anyMatch(version -> version.id().equals(id)
                                || PublishAttempt.claimId(version.id()).equals(id));
    }

    @Override
    public void end(Cid cid, List<String> ids) {
        Instant now = executors.clock().instant();
        ids.forEach(id -> store.put(nameOf(id), new VersionEnd(recordOf(id), now, false)));
    }

    @Override
    public void expire(Instant now, Predicate<Cid> cids) {
        Set<String> unfinished = new HashSet<>();
        for (VersionHistory history : store.dueBefore(now)) {
            if (!store.namespace().ownerKind(history.name()).equals(kind)) {
                continue;
            }
            for (PublishAttempt attempt :
                    history.attempts().isEmpty() ? List.<PublishAttempt>of() : history.unfinished()) {
                unfinished.add(attempt.id());
                if (isOverdue(attempt, now) && cids.test(attempt.cid())) {
                    store.put(history.name(), attempt.failed(PublishAttempt.INTERRUPTED, now));
                }
            }
            for (NameVersion version : history.keptVersions()) {
                Instant expiry = version.policy().terms().expireAt();
                if (expiry != null && expiry.isBefore(now) && cids.test(version.cid())) {
                    store.put(history.name(), new VersionEnd(version.id(), now, false));
                }
            }
        }
        seenNanos.keySet().retainAll(unfinished);
    }

    /** The clock of the attempt's peer may be behind, so the attempt also gets its whole time by this peer's. */
    private boolean isOverdue(PublishAttempt attempt, Instant now) {
        long watchedNanos = executors.nanoTime() - seenNanos.computeIfAbsent(attempt.id(), id -> executors.nanoTime());
        return !attempt.isRunning(now)
                && attempt.started().plusNanos(watchedNanos).isAfter(attempt.deadline());
    }

    /**
     * A restore undoes the unpin of a version, but never a switch. A version therefore returns only if no newer one has displaced it, or
     * if its name is itself yet to be restored.
     */
    @Override
    public boolean restore(Cid cid, List<String> ids, @Nullable Instant now) {
        boolean all = true;
        for (String id : ids) {
            String name = nameOf(id);
            all &= name.isEmpty()
                    ? store.nameCount() == 0
                            || store.withCid(cid).stream()
                                    .anyMatch(history -> history.kept().contains(cid))
                    : restore(store.get(name), cid, now);
        }
        return all;
    }

    private boolean restore(VersionHistory history, Cid cid, @Nullable Instant now) {
        NameVersion version = history.latestVersions().stream()
                .filter(one -> one.cid().equals(cid))
                .findFirst()
                .orElse(null);
        if (version == null) {
            return history.isEmpty();
        }
        VersionPolicy policy = version.policy();
        if (now == null && policy.terms().expireAt() != null) {
            PinOptions lasting = policy.pinOptions().expireAt(null).build();
            store.put(history.name(), version.revived().withPolicy(policy.withTerms(lasting)));
        } else if (history.ends().containsKey(version.id())
                && (now == null || !version.pin().isExpired(now))) {
            store.put(history.name(), version.revived());
        }
        return true;
    }
}
