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
import org.pinion.ipld.multiformats.PeerId;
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

    /** Asks a peer's tracker whether it keeps unpinned copies for a trash, which it also does while the trash is stopped. */
    public static final Query<Query.Empty, Expected> EXPECTED =
            new Query<>("trash.expected", Query.Empty.class, Expected.class, Duration.ofSeconds(5));

    /** Asks for the CIDs that match a filter. */
    public static final Query<Find, Matches> FIND =
            new Query<>("trash.find", Find.class, Matches.class, Duration.ofMinutes(1));

    /** Asks for the entries of CIDs. */
    public static final Query<Lookup, Entries> LOOKUP =
            new Query<>("trash.lookup", Lookup.class, Entries.class, Duration.ofMinutes(1));

    /** Releases entries. */
    public static final Query<Release, Released> EMPTY =
            new Query<>("trash.empty", Release.class, Released.class, Duration.ofHours(1));

    /** Asks why a peer would keep the content of CIDs through a garbage collection. */
    public static final Query<Lookup, Keepers> KEEPERS =
            new Query<>("trash.keepers", Lookup.class, Keepers.class, Duration.ofMinutes(10));

    /** Asks a leaving peer to pass those copies of a page of its trash on that only it has. */
    public static final Query<HandOver, HandedOver> HAND_OVER =
            new Query<>("trash.hand-over", HandOver.class, HandedOver.class, Duration.ofMinutes(1));

    /** Asks a peer that stays which copies of a page of its trash only an unreachable leaving peer may have. */
    public static final Query<HandOver, HandedOver> ONLY_COPIES =
            new Query<>("trash.only-copies", HandOver.class, HandedOver.class, Duration.ofMinutes(1));

    /** Asks a peer to take entries into its trash, and to fetch those that are {@link Entry#held}. */
    public static final Query<Adopt, Adopted> ADOPT =
            new Query<>("trash.adopt", Adopt.class, Adopted.class, Duration.ofSeconds(15));

    /** Asks an embedded node for free space on behalf of a repair, which its trash has to give up if necessary. */
    public static final Query<RepairSpace, Freed> GIVE_WAY =
            new Query<>("trash.give-way", RepairSpace.class, Freed.class, Duration.ofMinutes(10));

    private TrashProtocol() {}

    /** Whether a peer is meant to have a trash. */
    public record Expected(boolean trash) {}

    /** The CIDs that a peer keeps. */
    public record Keepers(List<Keeper> kept) {}

    /** Why a peer keeps a CID. With {@code behind}, the unpin has not arrived there, or has only just. */
    public record Keeper(Cid cid, String reason, boolean behind) {}

    /** The entries {@code after} a CID, and the {@code takers} that stay in the cluster and are online. */
    public record HandOver(
            PeerId leaving,
            List<PeerId> takers,
            @DocumentField(optional = true) @Nullable Cid after) {}

    /**
     * The entries of a page that still depend on the leaving peer.
     *
     * @param copying those that a taker is fetching
     * @param blocked those that no taker gets
     * @param last where the next page begins; null at the end
     */
    public record HandedOver(
            List<Cid> copying,
            List<Cid> blocked,
            @DocumentField(optional = true) @Nullable Cid last) {}

    /** The entries of a leaving peer, for the {@code taker} that is asked. */
    public record Adopt(long now, PeerId taker, List<Entry> entries) {}

    /** The entries whose copies have not arrived yet, those that will not, and why one of these has failed. */
    public record Adopted(List<Cid> fetching, List<Cid> failed, String error) {}

    /** How much of the node's capacity has to be free. */
    public record RepairSpace(long freeBytes) {}

    /** Whether that much is free now. */
    public record Freed(boolean enough) {}

    /** The retention in milliseconds, and the {@code kinds} of claims that this peer lists by their labels. */
    public record Info(long retention, List<String> kinds) {}

    /**
     * Selects the {@code latest} unpins, or else the CIDs {@code after} one. Pins whose owners are all of
     * the kinds in {@code withoutKinds} do not count.
     */
    public record Find(
            long now,
            long since,
            long until,
            String name,
            boolean wholeName,
            boolean latest,
            int limit,

            @DocumentField(optional = true) @Nullable Cid after,
            List<String> withoutKinds) {}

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
