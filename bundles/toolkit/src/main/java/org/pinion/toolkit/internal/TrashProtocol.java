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
import org.pinion.toolkit.query.Query;

/**
 * The queries about a peer's trash, which a drain sends too. A request has the caller's clock in {@code now}. All times are
 * milliseconds since 1970 by that clock, so the peers' clocks need not agree.
 */
public final class TrashProtocol {
    /** Asks for the retention. */
    public static final Query<Query.Empty, Info> INFO =
            new Query<>("trash.info", Query.Empty.class, Info.class, Duration.ofSeconds(5));

    /** Asks for the CIDs that match a filter. */
    public static final Query<Find, Matches> FIND =
            new Query<>("trash.find", Find.class, Matches.class, Duration.ofMinutes(1));

    /** Asks for the entries of CIDs. */
    public static final Query<Lookup, Entries> LOOKUP =
            new Query<>("trash.lookup", Lookup.class, Entries.class, Duration.ofMinutes(1));

    /** Releases entries. */
    public static final Query<Release, Released> EMPTY =
            new Query<>("trash.empty", Release.class, Released.class, Duration.ofHours(1));

    /** Asks an embedded node for free space on behalf of a repair, which its trash has to give up if necessary. */
    public static final Query<RepairSpace, Freed> GIVE_WAY =
            new Query<>("trash.give-way", RepairSpace.class, Freed.class, Duration.ofMinutes(10));

    private TrashProtocol() {}

    /** How much of the node's capacity has to be free. */
    public record RepairSpace(long freeBytes) {}

    /** Whether that much is free now. */
    public record Freed(boolean enough) {}

    /** The retention in milliseconds, and the {@code kinds} of claims that this peer lists by their labels; null from a peer of 0.3.0. */
    public record Info(
            long retention,
            @DocumentField(optional = true) @Nullable List<String> kinds) {}

    /**
     * Selects the {@code latest} unpins, or else the CIDs {@code after} one. Shards count only with {@code shards}. Pins whose owners are all of
     * the kinds in {@code withoutKinds} do not count, except at a peer of 0.3.0.
     */
    public record Find(
            long now,
            long since,
            long until,
            String name,
            boolean wholeName,
            boolean latest,
            int limit,
            @DocumentField(optional = true) boolean shards,
            @DocumentField(optional = true) @Nullable Cid after,
            @DocumentField(optional = true) @Nullable List<String> withoutKinds) {}

    /** The first matches, and whether there are more. */
    public record Matches(List<Match> pins, boolean more) {}

    /** A CID and the time of its unpin. */
    public record Match(Cid cid, long unpinned) {}

    /** The CIDs to look up. */
    public record Lookup(long now, List<Cid> cids) {}

    /** The entries of the first {@code done} CIDs, which are as many as fit into a response. */
    public record Entries(List<Entry> entries, int done) {}

    /** An encoded pin in the trash, its size or -1, and whether the peer holds a copy. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Entry(byte[] pin, long unpinned, long expires, long bytes, boolean held) {}

    /** Releases all entries, or those of some CIDs. */
    public record Release(
            boolean all,
            @DocumentField(optional = true) @Nullable List<Cid> cids) {}

    /** The entries that were removed, and how many of them had a copy that was unpinned. */
    public record Released(long entries, long copies) {}
}
