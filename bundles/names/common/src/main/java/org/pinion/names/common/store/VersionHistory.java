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
package org.pinion.names.common.store;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/**
 * Everything that the records say about one name: a site such as {@code blog}, a followed name such as {@code /ipns/example.org}, or the
 * name of a pin. Peers with the same records derive the same live version. Immutable.
 */
public final class VersionHistory {
    private static final long SEQUENCES_PER_MILLISECOND = 1000;
    private static final Comparator<NameVersion> NEWEST_FIRST = Comparator.comparingLong(NameVersion::sequence)
            .thenComparing(NameVersion::id)
            .reversed();

    private final String name;
    private final @Nullable NameHead head;
    private final List<NameVersion> allVersions;
    private final List<NameVersion> versions;
    private final List<NameVersion> latestVersions;
    private final List<NameVersion> keptVersions;
    private final Map<String, VersionEnd> ends = new TreeMap<>();
    private final Map<String, Instant> displacedAt;
    private final List<NameRow> unsettled = new ArrayList<>();
    private final List<PublishAttempt> attempts;
    private final List<NameKey> keys;
    private final String failure;
    private final Map<PeerId, IpnsRecord> records = new HashMap<>();
    private final Map<String, VersionDetails> detailsById;

    VersionHistory(String name, Collection<NameRow> rows) {
        this.name = name;
        NameHead storedHead = select(rows, NameHead.class).findFirst().orElse(null);
        select(rows, VersionEnd.class).forEach(end -> ends.put(end.id(), end));
        List<NameVersion> stored =
                select(rows, NameVersion.class).sorted(NEWEST_FIRST).toList();
        VersionReplay replay = new VersionReplay(counting(stored, storedHead), ends);
        this.versions = replay.versions();
        this.head = storedHead == null || !isFollow() ? storedHead : inheriting(storedHead, versions);
        this.allVersions = replaced(stored, versions);
        this.latestVersions = replay.latest(policy().map(VersionPolicy::limit).orElse(0));
        this.displacedAt = replay.displacedAt();
        findUnsettled(stored, storedHead, replay);
        this.keptVersions = latestVersions.stream()
                .filter(version -> !ends.containsKey(version.id()))
                .toList();
        this.attempts = select(rows, PublishAttempt.class)
                .sorted(PublishAttempt.OLDEST_FIRST.reversed())
                .toList();
        this.keys = select(rows, NameKey.class).sorted(NameKey.PRIMARY_FIRST).toList();
        this.failure = select(rows, NameRow.FollowFailure.class)
                .map(NameRow.FollowFailure::text)
                .findFirst()
                .orElse("");
        this.detailsById = completeDetails(versions);
        for (NameKey key : keys) {
            versions.stream()
                    .flatMap(version -> record(version, key).stream())
                    .findFirst()
                    .ifPresent(record -> records.put(key.ipnsName(), record));
        }
    }

    private static <T> Stream<T> select(Collection<NameRow> rows, Class<T> kind) {
        return rows.stream().filter(kind::isInstance).map(kind::cast);
    }

    /** One side of a partition can switch a follow to an older record after the other side has seen a newer one. */
    private static List<NameVersion> counting(List<NameVersion> stored, @Nullable NameHead head) {
        List<NameVersion> afterRemoval = stored.stream()
                .filter(version -> head == null || (!head.stopped() && version.sequence() > head.since()))
                .toList();
        return afterRemoval.stream()
                .filter(version -> version.source().equals(SourceSequences.NONE)
                        || afterRemoval.stream()
                                .noneMatch(other -> other.sequence() < version.sequence()
                                        && version.source().isBehind(other.source())))
                .toList();
    }

    private static NameHead inheriting(NameHead stored, List<NameVersion> newestFirst) {
        return newestFirst.stream()
                .filter(version -> !version.policy().inheritance().isPending())
                .findFirst()
                .map(stored::inheritingFrom)
                .orElse(stored);
    }

    private static List<NameVersion> replaced(List<NameVersion> stored, List<NameVersion> resolved) {
        Map<String, NameVersion> byId = new HashMap<>();
        resolved.forEach(version -> byId.put(version.id(), version));
        return stored.stream()
                .map(version -> byId.getOrDefault(version.id(), version))
                .toList();
    }

    /** The versions of a follow have the policy of its head, which a peer that was cut off may not have known. */
    private void findUnsettled(List<NameVersion> stored, @Nullable NameHead storedHead, VersionReplay replay) {
        NameHead followed =
                head != null && isFollowed() ? head.withPolicy(head.policy().pending(false)) : null;
        if (followed != null && !followed.equals(storedHead)) {
            unsettled.add(followed);
        }
        for (int i = stored.size() - 1; i >= 0; i--) {
            NameVersion version = allVersions.get(i);
            boolean isPending = version.policy().inheritance().isPending();
            if (isPending && !isFollow() && versions.contains(version)) {
                unsettled.addAll(replay.settled(version));
            } else if (isPending) {
                unsettled.add(version.withPolicy(
                        followed != null ? followed.policy() : version.policy().pending(false)));
            } else if (!version.equals(stored.get(i))) {
                unsettled.add(version);
            }
        }
    }

    private static Map<String, VersionDetails> completeDetails(List<NameVersion> newestFirst) {
        Map<String, VersionDetails> byId = new HashMap<>();
        VersionDetails inherited = new VersionDetails(1, NameOptions.OFF);
        for (int i = newestFirst.size() - 1; i >= 0; i--) {
            NameVersion version = newestFirst.get(i);
            VersionDetails stored = version.details();
            VersionDetails details = stored == null ? inherited : stored;
            byId.put(version.id(), details);
            inherited = new VersionDetails(Math.max(inherited.number(), details.number() + 1), details.options());
        }
        return byId;
    }

    private static Optional<IpnsRecord> record(NameVersion version, NameKey key) {
        try {
            return Optional.ofNullable(version.records().get(key.text()))
                    .map(bytes -> IpnsRecord.verify(key.ipnsName(), bytes, Instant.MIN));
        } catch (IllegalArgumentException invalid) {
            // The live version is then signed again, as if it had no record.
            return Optional.empty();
        }
    }

    /** The name as the keys of its records have it. */
    public String name() {
        return name;
    }

    /** The name that a version or an attempt with this policy gives to its pin. */
    public String pinName(VersionPolicy policy) {
        return policy.terms().name().isEmpty() ? name : policy.terms().name();
    }

    /** Whether it is a foreign name that is or was followed. */
    public boolean isFollow() {
        return name.startsWith("/");
    }

    /** Whether it is a foreign name that is followed now. */
    public boolean isFollowed() {
        return isFollow() && head != null && !head.stopped();
    }

    /** The last removal, follow or unfollow. */
    public Optional<NameHead> head() {
        return Optional.ofNullable(head);
    }

    /** The versions since the name was last removed, newest first. */
    public List<NameVersion> versions() {
        return versions;
    }

    /** Whether one of {@link #allVersions} is among the {@link #versions}. */
    public boolean counts(NameVersion version) {
        return detailsById.containsKey(version.id());
    }

    /** Also the versions that no longer count, newest first. */
    public List<NameVersion> allVersions() {
        return allVersions;
    }

    /** The current version, which is the newest one that is kept. */
    public Optional<NameVersion> live() {
        return keptVersions.stream().findFirst();
    }

    /** The policy that is in effect; empty before the first version of a name of the cluster. */
    public Optional<VersionPolicy> policy() {
        return isFollow() && head != null
                ? Optional.of(head.policy())
                : versions.stream().findFirst().map(NameVersion::policy);
    }

    /** The details of one of the {@link #versions}. One that has none stored gets the next number and its predecessor's options. */
    public VersionDetails details(NameVersion version) {
        return Objects.requireNonNull(detailsById.get(version.id()));
    }

    /** The options that are in effect, or those of a new name. */
    public NameOptions options() {
        return live().map(live -> details(live).options()).orElse(NameOptions.OF_NEW_NAME);
    }

    /** The number of the next version. */
    public long nextNumber() {
        return detailsById.values().stream()
                        .mapToLong(VersionDetails::number)
                        .max()
                        .orElse(0)
                + 1;
    }

    /** The CIDs of the versions that stay pinned, newest first. */
    public List<Cid> kept() {
        return keptVersions.stream().map(NameVersion::cid).toList();
    }

    /** The latest version of each CID that stays pinned, newest first. */
    public List<NameVersion> keptVersions() {
        return keptVersions;
    }

    /** How many of {@link #allVersions} are not kept. */
    public int releasedCount() {
        return allVersions.size() - keptVersions.size();
    }

    /** The kept versions, and those among them that have ended. Without the latter, a released version would return. */
    public List<NameVersion> latestVersions() {
        return latestVersions;
    }

    /** What a switch releases. {@code next} is null while the new content is unknown. */
    public ReleasePlan plan(@Nullable Cid next, int keep, VersionNotes notes) {
        return new ReleasePlan(latestVersions, ends.keySet(), next, keep, notes);
    }

    /** The newest version, if it is kept and its size has yet to be compared with that of the last good one. */
    public Optional<NameVersion> uncompared() {
        return live().filter(live -> live.notes().size() == VersionNotes.Size.UNKNOWN && live.equals(versions.get(0)));
    }

    /** When newer versions displaced a version, or one of them got its content; empty if neither has happened. */
    public Optional<Instant> displacedAt(NameVersion version) {
        return Optional.ofNullable(displacedAt.get(version.id()));
    }

    /** A new version with the settings that it inherits from this history. */
    public NameVersion complete(NameVersion next) {
        return live().isPresent() ? next.inheritingFrom(versions.get(0)) : next;
    }

    /**
     * The rows that are pending or lack what they inherit, as they have to be stored. Only a peer that has caught up may write them, because
     * that releases the versions which pending rows have spared.
     */
    public List<NameRow> unsettled() {
        return Collections.unmodifiableList(unsettled);
    }

    /** The recorded ends by their IDs. */
    public Map<String, VersionEnd> ends() {
        return Collections.unmodifiableMap(ends);
    }

    /** The CIDs of all its versions and attempts. */
    public List<Cid> cids() {
        return Stream.concat(
                        allVersions.stream().map(NameVersion::cid),
                        attempts.stream().map(PublishAttempt::cid))
                .distinct()
                .toList();
    }

    /**
     * The version with a label such as {@code v2}.
     *
     * @throws HttpStatusException 409 if peers have given that label to different content
     */
    public Optional<NameVersion> labelled(String label) {
        List<NameVersion> found = versions.stream()
                .filter(version -> details(version).label().equals(label))
                .toList();
        List<Cid> candidates = found.stream().map(NameVersion::cid).distinct().toList();
        if (candidates.size() > 1) {
            throw new HttpStatusException(
                    409, "several peers published " + label + " concurrently; give one of the CIDs " + candidates);
        }
        return found.stream().findFirst();
    }

    /** The version that a rollback restores. After a rollback it is an earlier one, so that repeating it goes further back. */
    public Optional<NameVersion> previous() {
        return live().flatMap(live -> versions.stream()
                .filter(version ->
                        version.sequence() < live.origin() && !version.cid().equals(live.cid()))
                .findFirst());
    }

    /** As {@link #previous}, but a version that was removed is passed over if an older one is kept. */
    public Optional<NameVersion> previousKept() {
        return previous()
                .map(previous -> versions.stream()
                        .dropWhile(version -> !version.equals(previous))
                        .filter(version -> kept().indexOf(version.cid()) > 0)
                        .findFirst()
                        .orElse(previous));
    }

    /** The running and the failed attempts, newest first. */
    public List<PublishAttempt> attempts() {
        return attempts;
    }

    /** The attempts that still need their pins, newest first. */
    public List<PublishAttempt> running(Instant now) {
        return attempts.stream()
                .filter(attempt ->
                        attempt.isRunning(now) && !hasSucceeded(attempt) && !ends.containsKey(attempt.claimId()))
                .filter(attempt -> !isFollow() || head == null || !head.stopped())
                .toList();
    }

    /** The attempts whose end is not recorded, whatever their deadline. */
    public List<PublishAttempt> unfinished() {
        return running(Instant.MIN);
    }

    /** Whether the attempt has become a version. */
    public boolean hasSucceeded(PublishAttempt attempt) {
        return allVersions.stream().anyMatch(version -> version.id().equals(attempt.id()));
    }

    /** The keys, the primary one first. All of them sign the live version, so every address that was handed out keeps working. */
    public List<NameKey> keys() {
        return keys;
    }

    /** The newest record of each key, which may have expired. */
    public Map<PeerId, IpnsRecord> records() {
        return Collections.unmodifiableMap(records);
    }

    /** Why a follow is not up to date; empty if it is. */
    public String failure() {
        return failure;
    }

    /** Whether the name has no record. */
    public boolean isEmpty() {
        return head == null
                && allVersions.isEmpty()
                && attempts.isEmpty()
                && keys.isEmpty()
                && ends.isEmpty()
                && failure.isEmpty();
    }

    /** The highest sequence that is known to have been used. */
    public long lastSequence() {
        long last = Math.max(
                head == null ? 0 : head.since(),
                allVersions.isEmpty() ? 0 : allVersions.get(0).sequence());
        return Math.max(
                last, keys.stream().mapToLong(NameKey::lastSequence).max().orElse(0));
    }

    /**
     * A sequence above all known ones. It follows the clock, so that the later publish wins after a partition, and a restored
     * backup reuses none. Its last three digits depend on the peer, so that peers that cannot see each other choose different ones.
     */
    public long nextSequence(Instant now, PeerId peer) {
        long millis = Math.max(now.toEpochMilli(), lastSequence() / SEQUENCES_PER_MILLISECOND + 1);
        return millis * SEQUENCES_PER_MILLISECOND
                + Math.floorMod(Arrays.hashCode(peer.bytes()), SEQUENCES_PER_MILLISECOND);
    }
}
