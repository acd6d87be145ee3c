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
package org.pinion.maintenance.trash;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.ClaimHistory;
import org.pinion.toolkit.internal.TrashEntry;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.internal.TrashStore;
import org.pinion.toolkit.query.Queries;

/** Answers the queries of {@link TrashProtocol} from this peer's trash. */
final class TrashQueries {

    static final int MAX_FOUND = 1_000;

    /** A response has at most 1 MiB. */
    private static final int LOOKUP_BYTES = 256 << 10;

    /** The most matches of a filter that are sorted in memory. */
    private static final int MAX_SORTED = 10_000;

    private final InstantSource clock;
    private final LocalTrash trash;
    private final TrashReleaseJob releases;
    private final NodeCopies copies;

    private final Part<ClaimHistory> history;

    TrashQueries(InstantSource clock, Parts parts, LocalTrash trash, TrashReleaseJob releases, NodeCopies copies) {
        this.clock = clock;
        this.trash = trash;
        this.releases = releases;
        this.copies = copies;

        history = parts.of(ClaimHistory.class);
    }

    void answer(Queries queries) {
        queries.answer(
                TrashProtocol.INFO,
                (caller, request) ->
                        new TrashProtocol.Info(trash.retention().toMillis(), TrashScope.labelledKinds(history.now())));
        queries.answer(TrashProtocol.FIND, (caller, request) -> find(request));
        queries.answer(TrashProtocol.LOOKUP, (caller, request) -> lookup(request));
        queries.answer(TrashProtocol.EMPTY, (caller, request) -> empty(request));
        queries.answer(TrashProtocol.KEEPERS, (caller, request) -> keepers(request.cids()));
    }

    private TrashProtocol.Matches find(TrashProtocol.Find request) {
        long offset = request.now() - clock.millis();
        TrashFilter filter = TrashFilter.of(request, offset);
        long limit = Math.min(request.limit(), MAX_FOUND);
        List<TrashEntry> found = new ArrayList<>();
        boolean more = false;
        try (Cursor<TrashEntry> all =
                request.latest() ? entries(unpins(filter)) : candidates(filter, request.after())) {
            for (TrashEntry entry = all.next(); entry != null; entry = all.next()) {
                if (!entry.isWhole() || !filter.matches(entry.pin(), entry.unpinnedMillis()) || trash.isLive(entry)) {
                    continue;
                }
                more = found.size() >= limit;
                if (more) {
                    break;
                }
                found.add(entry);
            }
        }
        return new TrashProtocol.Matches(
                found.stream()
                        .map(entry -> new TrashProtocol.Match(entry.cid(), entry.unpinnedMillis() + offset))
                        .toList(),
                more);
    }

    /** The entries behind a CID in the order of their CIDs. Some of those that do not match a filter may be left out. */
    private Cursor<TrashEntry> candidates(TrashFilter filter, @Nullable Cid after) {
        if (filter.limitsTime()) {
            List<TrashProtocol.Match> few = unpins(filter).take(MAX_SORTED);
            if (few.size() < MAX_SORTED) {
                return entries(Cursor.of(few.stream()
                        .filter(unpin -> after == null || unpin.cid().compareTo(after) > 0)
                        .sorted(Comparator.comparing(TrashProtocol.Match::cid))
                        .toList()));
            }
        }
        return trash.store().list(after);
    }

    private Cursor<TrashProtocol.Match> unpins(TrashFilter filter) {
        return trash.store()
                .unpins(filter.wholeName() ? filter.name() : "", filter.sinceMillis(), filter.untilMillis());
    }

    private Cursor<TrashEntry> entries(Cursor<TrashProtocol.Match> unpins) {
        TrashStore store = trash.store();
        return Cursors.present(
                unpins,
                unpin -> Optional.ofNullable(store.get(unpin.cid()))
                        .filter(entry -> entry.unpinnedMillis() == unpin.unpinned()));
    }

    private TrashProtocol.Entries lookup(TrashProtocol.Lookup request) {
        long now = request.now();
        TrashStore store = trash.store();
        List<TrashProtocol.Entry> entries = new ArrayList<>();
        long bytes = 0;
        int done = 0;
        for (Cid cid : request.cids()) {
            if (bytes >= LOOKUP_BYTES) {
                break;
            }
            done++;
            TrashEntry entry = store.get(cid);
            if (entry != null && !trash.isLive(entry)) {
                TrashProtocol.Entry sent = trash.encode(entry, now, copies.isHeld(entry.pin()));
                bytes += sent.pin().length;
                entries.add(sent);
            }
        }
        return new TrashProtocol.Entries(entries, done);
    }

    private TrashProtocol.Keepers keepers(List<Cid> cids) {
        // Content passes from the pin set to the trash and then to the garbage, so it is looked for in that order.
        Set<Cid> behind = cids.stream().filter(trash::isPinned).collect(Collectors.toCollection(HashSet::new));
        cids.stream().filter(trash.store()::contains).forEach(behind::add);
        Map<Cid, String> kept = copies.keepers(cids);
        List<TrashProtocol.Keeper> keepers = new ArrayList<>();
        for (Cid cid : cids) {
            if (behind.contains(cid)) {
                keepers.add(new TrashProtocol.Keeper(
                        cid, "the unpin has not reached that peer in time; run this command again", true));
            } else if (kept.containsKey(cid)) {
                keepers.add(new TrashProtocol.Keeper(cid, kept.get(cid), false));
            }
        }
        return new TrashProtocol.Keepers(keepers);
    }

    private TrashProtocol.Released empty(TrashProtocol.Release request) {
        TrashProtocol.Released released = Waits.awaitOrCancel(
                request.all()
                        ? releases.empty()
                        : releases.empty(Objects.requireNonNullElse(request.cids(), List.of())),
                TrashReleaseJob.MAX_WAIT,
                "emptying the trash");
        // Also without a copy: the content may have left the trash earlier, and still be in a file.
        copies.erased();
        return released;
    }
}
