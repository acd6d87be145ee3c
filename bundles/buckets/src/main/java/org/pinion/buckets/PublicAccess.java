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
package org.pinion.buckets;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.SettingRow.Kind;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.common.migration.TypedPrefixes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.part.Part;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.PrivacyMarks;
import org.pinion.spi.privacy.PublicBuckets;
import org.pinion.toolkit.table.Commit;

/**
 * Decides what anybody may read in a bucket, and changes that. Thread-safe; methods block.
 *
 * @spec bundles/buckets/README.md "Public reading"
 */
record PublicAccess(BucketSettings settings, Part<LocalPrivacy> privacy, Part<AuditLog> audit)
        implements PublicBuckets {
    private static final String ANY_GRANT = "any";

    /** What an administrator lets be public in a bucket of a private cluster. */
    enum Allowance {
        NONE,
        /** What is open now, which the bucket's user can only narrow. */
        PRESENT,
        /** Whatever the bucket's user opens. */
        ANY
    }

    /**
     * What a command or a request changes.
     *
     * @param grants the new ones of each origin that is replaced
     * @param allowance the new one; null if no administrator sets it
     */
    record Change(
            Map<PublicGrant.Origin, List<PublicGrant>> grants,
            @Nullable Allowance allowance) {}

    /** The grants that count now. */
    List<PublicGrant> grants(BucketReader reader, BucketRow row) {
        List<PublicGrant> stored = storedAfter(reader, row, Map.of());
        return stored.isEmpty() || allowance(reader, row) != Allowance.NONE || isClusterPublic(reader)
                ? stored
                : List.of();
    }

    /** Those of them that concern some keys. */
    List<PublicGrant> grants(BucketReader reader, BucketRow row, KeyScope scope) {
        return grants(reader, row).stream()
                .filter(grant -> scope.overlaps(grant.prefix()))
                .toList();
    }

    private static List<PublicGrant> stored(BucketReader reader, BucketRow row, PublicGrant.Origin origin) {
        return find(reader, row, Kind.of(origin)).stream()
                .flatMap(setting -> setting.grants().stream())
                .map(grant -> new PublicGrant(
                        prefixOf(reader, row, grant),
                        grant.reading() && origin != PublicGrant.Origin.ACL,
                        grant.listing(),
                        origin))
                .toList();
    }

    private static List<PublicGrant> storedAfter(
            BucketReader reader, BucketRow row, Map<PublicGrant.Origin, List<PublicGrant>> replaced) {
        return Stream.of(PublicGrant.Origin.values())
                .flatMap(origin ->
                        Objects.requireNonNullElseGet(replaced.get(origin), () -> stored(reader, row, origin)).stream())
                .toList();
    }

    private static String prefixOf(BucketReader reader, BucketRow row, SettingRow.Grant grant) {
        return grant.literal() != null || !grant.reading()
                ? grant.prefix()
                : TypedPrefixes.ofGrant(
                        grant.prefix(),
                        row.bucket().name(),
                        BucketSettings.note(reader, row, "s3-policy").orElse(""));
    }

    private static Optional<SettingRow> find(BucketReader reader, BucketRow row, Kind kind) {
        return reader.settings().get(kind.start(row.id())).filter(setting -> setting.appliesTo(row));
    }

    static Allowance allowance(BucketReader reader, BucketRow row) {
        return find(reader, row, Kind.ALLOWANCE)
                .map(setting -> ANY_GRANT.equals(setting.note()) ? Allowance.ANY : Allowance.PRESENT)
                .orElse(Allowance.NONE);
    }

    /** The allowance that a change leaves. One for the present grants ends when they do, or when the change opens more. */
    private static Allowance allowanceAfter(BucketReader reader, BucketRow row, Change change) {
        Allowance before = allowance(reader, row);
        if (change.allowance() != null || before != Allowance.PRESENT) {
            return Objects.requireNonNullElse(change.allowance(), before);
        }
        List<PublicGrant> present = storedAfter(reader, row, Map.of());
        List<PublicGrant> next = storedAfter(reader, row, change.grants());
        boolean narrows =
                readable(present).covers(readable(next)) && listable(present).covers(listable(next));
        return narrows && !next.isEmpty() ? Allowance.PRESENT : Allowance.NONE;
    }

    /** The records may have a mark that this peer has yet to adopt. A cluster with a swarm key is not public either. */
    boolean isClusterPublic(BucketReader reader) {
        LocalPrivacy own = privacy.now();
        return own != null
                && own.ofContent().isPublic()
                && own.marks()
                        .adopting(PrivacyMarks.ofRecords(reader.privacy().keys(""))
                                .live())
                        .live()
                        .isEmpty();
    }

    static KeyScope readable(List<PublicGrant> grants) {
        return KeyScope.of(grants.stream().filter(PublicGrant::allowsReading).map(PublicGrant::prefix));
    }

    static KeyScope listable(List<PublicGrant> grants) {
        return KeyScope.of(grants.stream().filter(PublicGrant::allowsListing).map(PublicGrant::prefix));
    }

    /** For people, such as {@code read media/*; list media/*}. Empty if the grants open nothing. */
    static String describe(List<PublicGrant> grants) {
        return Stream.of(Map.entry("read ", readable(grants)), Map.entry("list ", listable(grants)))
                .filter(right -> !right.getValue().isEmpty())
                .map(right -> right.getKey() + right.getValue().text())
                .collect(Collectors.joining("; "));
    }

    /** Throws unless the change is valid, and the caller may make it. */
    void check(BucketReader reader, BucketRow row, BucketRights rights, Change change) {
        rights.requireWholeBucket(Role.OWN, "changing what is public");
        if (change.allowance() != null) {
            BucketCatalog.require(rights.caller(), Role.ADMIN, "allowing or disallowing public reading");
        }
        if (change.grants().values().stream().allMatch(List::isEmpty)) {
            return;
        }
        int count = storedAfter(reader, row, change.grants()).size();
        if (count > PublicGrant.MAX_GRANTS) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the bucket would have " + count + " public grants, and the limit is " + PublicGrant.MAX_GRANTS
                            + "; use a common prefix");
        }
        change.grants().forEach((origin, grants) -> checkGrants(row, origin, grants));
        if (allowanceAfter(reader, row, change) == Allowance.NONE && !isClusterPublic(reader)) {
            throw new BucketException(
                    BucketException.Reason.ACCESS_DENIED,
                    "this cluster is private, so an administrator has to allow public reading first, with"
                            + " \"ipfs-cluster-ctl buckets set --allow-public " + rights.bucket() + "\"");
        }
    }

    private static void checkGrants(BucketRow row, PublicGrant.Origin origin, List<PublicGrant> grants) {
        for (PublicGrant grant : grants) {
            KeyCodec.checkPrefix(grant.prefix());
            if (grant.origin() != origin || !(grant.allowsReading() || grant.allowsListing())) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "the grant of \"" + grant.prefix() + "\" must have the origin " + origin
                                + ", and allow reading or listing");
            }
            if (origin == PublicGrant.Origin.ACL && grant.allowsReading()) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "a bucket's ACL can only allow listing; open objects with the origin POLICY");
            }
        }
        toRow(row, grants).requireFit("the public prefixes");
    }

    private static SettingRow toRow(BucketRow row, List<PublicGrant> grants) {
        return SettingRow.of(
                row,
                grants.stream()
                        .map(grant -> new SettingRow.Grant(
                                grant.prefix(), grant.allowsReading(), grant.allowsListing(), true))
                        .toList(),
                List.of());
    }

    /** Checks a change, makes it in one commit, and records it in the audit log. */
    void change(BucketReader reader, BucketRow row, BucketRights rights, Change change) {
        check(reader, row, rights, change);
        Commit commit = settings.begin(reader, row);
        List<String> acts = new ArrayList<>();
        Allowance allowance = allowanceAfter(reader, row, change);
        if (change.allowance() != null || allowance != allowance(reader, row)) {
            replace(
                    commit,
                    reader,
                    row,
                    Kind.ALLOWANCE,
                    switch (allowance) {
                        case NONE -> null;
                        case PRESENT -> toRow(row, List.of());
                        case ANY -> SettingRow.ofNote(row, ANY_GRANT);
                    });
            if (allowance != Allowance.PRESENT) {
                acts.add(allowance == Allowance.ANY ? "public reading is allowed" : "public reading is disallowed");
            }
        }
        new TreeMap<>(change.grants()).forEach((origin, grants) -> {
            replace(commit, reader, row, Kind.of(origin), grants.isEmpty() ? null : toRow(row, grants));
            if (!grants.isEmpty() || !stored(reader, row, origin).isEmpty()) {
                acts.add((origin == PublicGrant.Origin.ACL ? "the ACL" : "the policy")
                        + (grants.isEmpty() ? " opens nothing" : " lets anybody " + describe(grants)));
            }
        });
        // A commit that fails may still take effect.
        int status = 503;
        try {
            VersionCommits.commit(commit);
            status = 200;
        } finally {
            record(rights, status, acts);
        }
    }

    private void replace(Commit commit, BucketReader reader, BucketRow row, Kind kind, @Nullable SettingRow setting) {
        settings.addRemoval(commit, reader, row, kind);
        if (setting != null) {
            commit.put(settings.tables().settings(), kind.start(row.id()), setting);
        }
    }

    private void record(BucketRights rights, int status, List<String> acts) {
        AuditLog log = audit.now();
        if (log != null && !acts.isEmpty()) {
            log.record(new AuditEntry(
                    rights.caller(),
                    "local",
                    "buckets",
                    AuditLog.PUBLIC_ACCESS_CHANGED,
                    rights.bucket(),
                    status,
                    String.join("; ", acts)));
        }
    }

    @Override
    public Map<String, String> describeAll() {
        BucketReader local = settings.tables().local();
        List<String> keys = local.settings()
                .scan("")
                .filter(setting -> !setting.grants().isEmpty())
                .map(SettingRow::bucket)
                .take(2 * BucketCatalog.MAX_ROWS);
        Map<String, String> all = new TreeMap<>();
        keys.stream()
                .distinct()
                .flatMap(key -> local.buckets().get(key).stream())
                .forEach(row -> {
                    String text = describe(grants(local, row));
                    if (!text.isEmpty()) {
                        all.merge(row.bucket().name(), text, (one, other) -> one + "; " + other);
                    }
                });
        return all;
    }
}
