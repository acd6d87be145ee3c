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

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/**
 * Decides which versions a switch releases. Removed versions do not count, an incomplete or shrunk version spares the newest complete one,
 * and one that has or may have shrunk also the last good one. The result is stored as a limit and as ends, so that every release derives the same versions from the rows. Immutable.
 *
 * @spec bundles/names/common/README.md "Which versions stay"
 */
public final class ReleasePlan {
    /** The most versions between the live one and the complete one that is spared. The other places are slack for the pruning. */
    public static final int MAX_BETWEEN = VersionPolicy.MAX_KEEP - 6;

    private final List<NameVersion> others;
    private final List<NameVersion> staying = new ArrayList<>();
    private final List<NameVersion> released = new ArrayList<>();
    private final @Nullable NameVersion spared;
    private final int limit;

    /**
     * Plans a switch to {@code next}, which is null while its CID is unknown.
     *
     * @param latest the versions that hold a place, newest first
     */
    ReleasePlan(List<NameVersion> latest, Set<String> ended, @Nullable Cid next, int keep, VersionNotes notes) {
        others = latest.stream()
                .filter(version -> next == null || !version.cid().equals(next))
                .toList();
        List<NameVersion> kept =
                others.stream().filter(version -> !ended.contains(version.id())).toList();
        int good = notes.isSuspect() ? lastGood(kept) : -1;
        int complete = Math.max(good, notes.isComplete() ? -1 : newestSound(kept));
        for (int i = 0; i < kept.size(); i++) {
            boolean stays = i == good || i == complete || (i < keep - 1 && (i < MAX_BETWEEN || i > complete));
            (stays ? staying : released).add(kept.get(i));
        }
        spared = complete < 0 ? null : kept.get(complete);
        int needed = staying.isEmpty() ? 1 : placesFor(staying.get(staying.size() - 1));
        // The limit of an incomplete version displaces nothing, because this peer may not know the newest complete one.
        limit = notes.isComplete() ? Math.min(VersionPolicy.MAX_KEEP, Math.max(keep, needed)) : VersionPolicy.MAX_KEEP;
    }

    /** The index of the live version if it lacks no files, and else that of the complete one which it spares; -1 if there is none. */
    public static int newestComplete(List<NameVersion> newestFirst) {
        return newestFirst.isEmpty() || newestFirst.get(0).notes().isIncomplete() ? newestSound(newestFirst) : 0;
    }

    /** The index of the newest version that is complete and has not shrunk; -1 if there is none. */
    public static int newestSound(List<NameVersion> newestFirst) {
        return IntStream.range(0, newestFirst.size())
                .filter(i -> newestFirst.get(i).notes().isComplete())
                .findFirst()
                .orElse(-1);
    }

    /** The index of the newest version that is known not to have shrunk. Once a user has removed that, the largest takes its place. -1 if there is none. */
    public static int lastGood(List<NameVersion> newestFirst) {
        return IntStream.range(0, newestFirst.size())
                .filter(i -> !newestFirst.get(i).notes().isSuspect())
                .findFirst()
                .orElseGet(() -> IntStream.range(0, newestFirst.size())
                        .boxed()
                        .max(Comparator.comparingLong(
                                i -> newestFirst.get(i).notes().bytes()))
                        .orElse(-1));
    }

    private int placesFor(NameVersion version) {
        return others.indexOf(version) + 2;
    }

    /** The kept versions that the switch releases, newest first. */
    public List<NameVersion> released() {
        return Collections.unmodifiableList(released);
    }

    /** Refuses the switch if the limit of the rows would displace the newest complete version. */
    void checkSparesComplete() {
        if (spared != null && placesFor(spared) > limit) {
            throw new HttpStatusException(
                    409,
                    "this version is incomplete or has shrunk, and would displace the newest complete one, "
                            + spared.cid()
                            + ", because " + (limit - 1) + " versions have followed that; add a complete version,"
                            + " or try again when all members are online and have pruned the history");
        }
    }

    /** The version with its limit, followed by the ends of the released versions that this limit does not displace. */
    List<NameRow> rows(NameVersion version) {
        List<NameRow> rows =
                new ArrayList<>(List.of(version.withPolicy(version.policy().withPlaces(limit))));
        released.stream()
                .filter(older -> placesFor(older) <= limit)
                .forEach(older -> rows.add(new VersionEnd(older.id(), version.time(), VersionEnd.Cause.REPLACED)));
        return rows;
    }
}
