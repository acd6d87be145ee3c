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
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.job.internal.Schedule;

/** Ends the claims of one kind whose time is over. Its schedule has the key of each live claim with an expiry. Any thread; blocks. */
final class ClaimExpiry {
    private static final Column<String, Integer> EXPIRIES =
            Schedule.declare("claims/{kind}/expiry/", "when the claims of a record expire");

    private static final int AT_ONCE = 1_000;

    private final KindLedger ledger;
    private final Schedule schedule;
    private final Part<Datastore> store;
    private final Part<PinOwners> pins;

    ClaimExpiry(KindLedger ledger) {
        this.ledger = ledger;
        schedule = new Schedule(ledger.parts(), EXPIRIES.with(ledger.name()));
        store = ledger.parts().of(Datastore.class);
        pins = ledger.parts().of(PinOwners.class);
    }

    private static Optional<Instant> expiryOf(Claim claim) {
        return Optional.ofNullable(PinTerms.of(claim.owner().terms()).end());
    }

    /** Stages the entries for the claims of a key. The live ones come last, because one may share its entry with an ended one. */
    void index(WriteBatch batch, String key, List<Claim> claims) {
        claims.stream()
                .sorted(Comparator.comparing(Claim::isLive))
                .forEach(claim -> expiryOf(claim)
                        .map(time -> new Schedule.Entry(time, key, 0))
                        .ifPresent(entry -> {
                            if (claim.isLive()) {
                                schedule.add(batch, entry);
                            } else {
                                schedule.remove(batch, entry);
                            }
                        }));
    }

    /** The cluster asks for expired owners only once it has been told of an owner, which after a restart may never happen otherwise. */
    void announceDueBy(Instant time) {
        for (Schedule.Entry entry : schedule.due(time, 1)) {
            ledger.records()
                    .read(entry.task())
                    .claims()
                    .forEach(claim -> pins.get().changed(claim.cid()));
        }
    }

    /** As {@link org.pinion.spi.owner.OwnerSource#expire}. */
    void endBefore(Instant now, Predicate<Cid> cids) {
        WriteBatch done = new WriteBatch(Purpose.MAKING_ROOM);
        CommitBatch ends = new CommitBatch(ledger.parts(), RecordCommit.Durability.LOCAL);
        Set<Cid> ended = new LinkedHashSet<>();
        for (Schedule.Entry entry : schedule.due(now, AT_ONCE)) {
            List<Claim> due = ledger.records().read(entry.task()).claims().stream()
                    .filter(claim -> claim.isLive()
                            && expiryOf(claim)
                                    .filter(time ->
                                            time.getEpochSecond() == entry.due().getEpochSecond())
                                    .isPresent())
                    .toList();
            if (due.isEmpty()) {
                schedule.remove(done, entry);
            }
            for (Claim claim : due) {
                if (expiryOf(claim).orElseThrow().isBefore(now) && cids.test(claim.cid())) {
                    ledger.end(ends, claim.cid(), claim.id().id(), ClaimEnd.Reason.EXPIRED);
                    ended.add(claim.cid());
                }
            }
        }
        ends.flush();
        ended.forEach(pins.get()::changed);
        if (!done.isEmpty()) {
            store.get().write(done, Datastore.Durability.LATER);
        }
    }
}
