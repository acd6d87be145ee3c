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
package org.pinion.access.requests;

import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinTerms;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.ClaimSummary;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.claim.UndoRules;
import org.pinion.toolkit.job.internal.Dormant;

/** The rules of the claims of the kind {@code request}. Any thread. */
final class RequestKind implements ClaimKind {
    private static final Traits TRAITS = new Traits(OwnerMarks.REQUEST, true, false, true);

    private final RequestServices services;
    private final RequestChanges changes;

    private final Dormant<RequestUndo> undo;

    RequestKind(RequestServices services, RequestChanges changes) {
        this.services = services;
        this.changes = changes;

        undo = new Dormant<>(() -> new RequestUndo(services, changes));
    }

    @Override
    public Traits traits() {
        return TRAITS;
    }

    @Override
    public Optional<ClaimTable> table() {
        return Optional.of(services.records().table());
    }

    /** A version of a request begins when it is made, and one that was refused cannot return. */
    @Override
    public Claim present(ClaimRow row) {
        Claim stored = row.claim();
        ClaimEnd end = stored.end();
        boolean wasRefused = stored.type() == Claim.Type.EMPTY && !stored.isLive();
        return new Claim(
                stored.owner(),
                stored.cid(),
                wasRefused ? Claim.Type.INTERNAL : stored.type(),
                stored.key(),
                stored.user(),
                stored.label(),
                "",
                stored.bytes(),
                Instant.EPOCH.plusNanos(Request.versionOf(stored.key())),
                end == null
                        ? null
                        : new ClaimEnd(end.time(), wasRefused ? ClaimEnd.Reason.FAILED : reasonOf(stored, end)));
    }

    private static ClaimEnd.Reason reasonOf(Claim stored, ClaimEnd end) {
        Instant expiry = PinTerms.of(stored.owner().terms()).end();
        boolean hasExpired = expiry != null && !expiry.isAfter(end.time());
        return hasExpired && end.reason() == ClaimEnd.Reason.UNKNOWN ? ClaimEnd.Reason.EXPIRED : end.reason();
    }

    @Override
    public Optional<Cursor<Claim>> live(ClaimSelector selector) {
        services.indexer().refreshExactly();
        return Optional.of(services.rows()
                .paged(selector.user())
                .filter(request -> request.isVisible()
                        && request.holdsPin()
                        && !services.records().hasEnded(request.cid(), request.version()))
                .map(request -> present(RequestRecords.toRow(request)))
                .filter(selector::matches));
    }

    @Override
    public Optional<Cursor<Claim>> live(Cid cid, Caller caller) {
        ClaimTable table = services.records().table();
        return Optional.of(table.rows(Request.prefix(cid, caller.user()), "")
                .filter(row -> !table.hasEnded(row.claim().key()))
                .map(this::present));
    }

    @Override
    public boolean opens(Claim claim, Caller caller) {
        RequestRecords records = services.records();
        return claim.user().equals(caller.user())
                && records.get(Request.keyOf(claim.cid(), claim.user(), Request.versionOf(claim.key())))
                        .or(() -> records.table().end(claim.key()).flatMap(RequestRecords::restorable))
                        .filter(request -> !request.isBlind())
                        .isPresent();
    }

    @Override
    public Optional<UndoRules> undo() {
        return Optional.of(undo.get());
    }

    @Override
    public boolean edit(Cid cid, String id, PinOptions terms) {
        return !UserPinset.hasReservedMetadata(terms) && changes.edit(cid, HexFormat.fromHexDigitsToLong(id), terms);
    }

    @Override
    public Optional<List<ClaimSummary>> summarize(String user) {
        services.indexer().refreshExactly();
        Usage usage = services.indexer().usage(user);
        return Optional.of(usage.pins() == 0 ? List.of() : List.of(new ClaimSummary("", usage.pins(), usage.bytes())));
    }

    @Override
    public List<String> handOver(String from, String to) {
        new RequestSweeps(services, changes).handOver(from, to);
        return List.of();
    }
}
