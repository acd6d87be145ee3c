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

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.table.TableReader;

/**
 * Reads the claims of one kind. A claim is live if it has a row and no end, because a restore or a returning peer can bring the row of one
 * that has ended. Any thread; reads block, and fail with {@code UNAVAILABLE} while the claims of an earlier release are being converted.
 */
public class ClaimReader {
    final String kind;
    final String prefix;
    final ClaimTable.Order order;
    private final TableReader<ClaimRow> live;
    private final TableReader<String> places;
    private final TableReader<ClaimRow> ends;
    private final Runnable awaitConversion;

    ClaimReader(
            String kind,
            ClaimTable.Order order,
            TableReader<ClaimRow> live,
            TableReader<String> places,
            TableReader<ClaimRow> ends,
            Runnable awaitConversion) {
        this.kind = kind;
        prefix = kind + "/";
        this.order = order;
        this.live = live;
        this.places = places;
        this.ends = ends;
        this.awaitConversion = awaitConversion;
    }

    TableReader<ClaimRow> liveRows() {
        awaitConversion.run();
        return live;
    }

    TableReader<String> placeRows() {
        awaitConversion.run();
        return places;
    }

    private TableReader<ClaimRow> endRows() {
        awaitConversion.run();
        return ends;
    }

    /** The row at a place, even if its claim has ended. */
    public Optional<ClaimRow> at(String place) {
        return liveRows().get(prefix + place);
    }

    /** The rows whose places begin with a text, from a place on, including those of claims that have ended. */
    public Cursor<ClaimRow> rows(String start, String fromPlace) {
        return liveRows().entries(prefix + start, prefix + fromPlace).map(Map.Entry::getValue);
    }

    /** The places of {@link #rows}, and those of unreadable rows. */
    public Cursor<String> places(String start, String fromPlace) {
        return liveRows().keys(prefix + start, prefix + fromPlace).map(key -> key.substring(prefix.length()));
    }

    /** Where the claim with a {@linkplain ClaimTable#keyOf key} has its row, even if it has ended. */
    public Optional<String> placeOf(String key) {
        int idAt = key.indexOf('/') + 1;
        return switch (order) {
            case CID -> Optional.of(key).filter(place -> liveRows().contains(prefix + place));
            case CID_AND_USER ->
                places(key.substring(0, idAt), "")
                        .filter(place -> place.endsWith("/" + key.substring(idAt)))
                        .take(1)
                        .stream()
                        .findFirst();
            case PLACE -> placeRows().get(prefix + key);
        };
    }

    /** The claim with a key, with its end if it has one. */
    public Optional<ClaimRow> find(String key) {
        // The commit of an end deletes the row, so this order of reads misses neither.
        Optional<ClaimRow> row = placeOf(key).flatMap(this::at);
        return end(key).or(() -> row);
    }

    /** Whether the claim with a key has an end. */
    public boolean hasEnded(String key) {
        return endRows().contains(prefix + key);
    }

    /** Whether any claim with a CID has an end. */
    public boolean hasEnds(Cid cid) {
        return !endRows().keys(prefix + ClaimTable.keyOf(cid, "")).take(1).isEmpty();
    }

    /** The ended claim with a key. */
    public Optional<ClaimRow> end(String key) {
        return endRows().get(prefix + key);
    }

    /** The ended claims whose keys begin with a text, from a key on. */
    public Cursor<ClaimRow> ends(String start, String fromKey) {
        return endRows().entries(prefix + start, prefix + fromKey).map(Map.Entry::getValue);
    }

    /** The live claims with a CID, from an ID on if the order is {@link ClaimTable.Order#PLACE}. */
    public Cursor<ClaimRow> withCid(Cid cid, String fromId) {
        String start = ClaimTable.keyOf(cid, "");
        Cursor<ClaimRow> all = order == ClaimTable.Order.PLACE
                ? Cursors.present(
                        placeRows().entries(prefix + start, prefix + start + fromId), place -> at(place.getValue()))
                : rows(start, "");
        return all.filter(row -> !hasEnded(row.claim().key()));
    }

    /** The live claims with the CID and the group of one. Only for the order {@link ClaimTable.Order#PLACE}. */
    public Cursor<ClaimRow> groupOf(ClaimRow row) {
        String key = row.claim().key();
        return Cursors.present(
                        placeRows().entries(prefix + key.substring(0, key.lastIndexOf('-') + 1), ""),
                        place -> at(place.getValue()))
                .filter(other -> !hasEnded(other.claim().key()));
    }

    /** The live claims that a pin lists: the oldest first, or else the first of each group. */
    public List<ClaimRow> owners(Cid cid) {
        List<ClaimRow> owners = new ArrayList<>();
        if (order == ClaimTable.Order.PLACE) {
            // Most content has one owner, and reading a second row is cheaper than a seek that finds nothing.
            for (List<ClaimRow> next = withCid(cid, "").take(2); !next.isEmpty(); ) {
                ClaimRow row = next.get(0);
                owners.add(row);
                String id = row.claim().id().id();
                String behind = row.group().isEmpty() ? id + " " : id.substring(0, id.lastIndexOf('-')) + ".";
                next = next.size() == 1 ? List.of() : withCid(cid, behind).take(2);
            }
        } else {
            withCid(cid, "").forEach(owners::add);
            owners.sort(Comparator.comparing((ClaimRow row) -> row.claim().began())
                    .thenComparing(row -> row.claim().id().id()));
        }
        owners.removeIf(row -> row.claim().type() == Claim.Type.EMPTY);
        return owners;
    }
}
