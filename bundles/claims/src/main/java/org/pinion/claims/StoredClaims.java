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
package org.pinion.claims;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.table.Commit;

/** Reads and ends the claims in the {@link ClaimTable} of a kind, by that kind's rules. Thread-safe. */
record StoredClaims(ClaimKind kind, ClaimTable table) implements ClaimRecords {
    private static final int PAGE = 500;

    @Override
    public List<Source> sources() {
        return table.sources();
    }

    @Override
    public Group read(String key) {
        ClaimRow row = table.find(key).orElse(null);
        if (row == null) {
            return Group.NONE;
        }
        Claim claim = kind.present(row);
        // A restore or a concurrent change can bring the row of a claim that has ended.
        boolean hasLeftover = !claim.isLive() && table.placeOf(key).isPresent();
        // A claim can give up its pin and stay, as a refused request does.
        boolean mayBeListed = claim.type() == Claim.Type.EMPTY && kind.traits().isPin();
        return new Group(
                List.of(claim), hasLeftover ? Instant.EPOCH : null, mayBeListed ? List.of(claim.cid()) : List.of());
    }

    @Override
    public boolean mayOwn(Cid cid) {
        return table.mayHaveRows();
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        return !table.hasRows()
                ? List.of()
                : table.owners(cid).stream()
                        .map(row -> kind.present(row).owner())
                        .toList();
    }

    @Override
    public Optional<Claim> find(Cid cid, String id) {
        return table.find(ClaimTable.keyOf(cid, id)).map(kind::present);
    }

    @Override
    public Cursor<Claim> live(ClaimSelector selector) {
        return kind.live(selector)
                .orElseGet(() -> Cursors.<ClaimRow>paged(last -> table.rows(
                                        "", last.map(row -> row.place() + " ").orElse(""))
                                .take(PAGE))
                        .filter(row -> !table.hasEnded(row.claim().key()))
                        .map(kind::present)
                        .filter(claim -> claim.type() != Claim.Type.INTERNAL && selector.matches(claim)));
    }

    @Override
    public void end(Commit commit, Cid cid, String id, ClaimEnd end) {
        table.find(ClaimTable.keyOf(cid, id))
                .ifPresentOrElse(
                        row -> table.end(commit, row, end),
                        () -> table.changeEnd(
                                commit,
                                ClaimRow.unknown(new OwnerId(kind.traits().name(), id), cid)
                                        .withEnd(end)));
    }

    @Override
    public void prune(Commit commit, String key, Instant now, Instant oldestKept) {
        table.end(key).ifPresent(ended -> {
            if (ended.claim().endedAt().isBefore(oldestKept)) {
                table.forget(commit, ended);
            } else {
                table.removeLeftovers(commit, ended);
            }
        });
    }
}
