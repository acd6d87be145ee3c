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

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.owner.NotRestored;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.internal.ContentWait;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.internal.RetainedContent;
import org.pinion.toolkit.internal.StorageRule;

/** Finds out for an import whether a member has a complete copy of content, pinned or in its trash, and whether that is stored. For one thread; blocks. */
final class ContentCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Parts parts;
    private final InstantSource clock;

    /** What each of the contents lacks that had a copy but were not stored at the last look. */
    private final Map<Cid, String> shortfalls = new HashMap<>();

    private final ContentWait copies = ContentWait.forCopies();

    /** What the members have of a CID. */
    enum Found {
        COMPLETE(""),
        GONE("no member has its content; add or pin that again, and repeat the import"),
        PENDING("no member has a complete copy of its content yet; repeat the import when it is pinned"),
        UNKNOWN("no member is known to have its content, and not all could be asked; repeat the import when they can");

        private final String reason;

        Found(String reason) {
            this.reason = reason;
        }

        String reason() {
            return reason;
        }
    }

    ContentCheck(KindLedger ledger) {
        parts = ledger.parts();
        clock = ledger.executors().clock();
    }

    Optional<Pin> pinOf(Cid cid) {
        return parts.of(PinState.class).get().get(cid);
    }

    /** Why content of the last claims that has a complete copy is not stored; empty if it is. */
    Optional<String> shortfall(Cid cid) {
        return Optional.ofNullable(shortfalls.get(cid));
    }

    /** As {@link #findSettled}, but it waits for the first and the further copies as long as some of them are completed. */
    Map<Cid, Found> await(List<Claim> claims) {
        Map<Cid, Found> found = findSettled(claims);
        return copies.await(
                () -> {
                    found.putAll(find(pending(claims, found)));
                    return found;
                },
                latest -> pending(claims, latest).stream()
                        .map(claim -> Map.entry(claim.cid(), latest.getOrDefault(claim.cid(), Found.UNKNOWN)))
                        .toList(),
                Duration.ZERO);
    }

    /** Only a pin gets further copies. */
    private List<Claim> pending(List<Claim> claims, Map<Cid, Found> found) {
        return claims.stream()
                .filter(claim -> found.get(claim.cid()) == Found.PENDING
                        || (shortfalls.containsKey(claim.cid())
                                && pinOf(claim.cid()).isPresent()))
                .toList();
    }

    /** What the members have of the content of claims, after a moment for that of writes which have no pin yet. */
    Map<Cid, Found> findSettled(List<Claim> claims) {
        shortfalls.clear();
        return ContentWait.forNewClaims(
                clock,
                () -> find(claims),
                found -> claims.stream().filter(claim -> found.get(claim.cid()) != Found.COMPLETE));
    }

    private Map<Cid, Found> find(List<Claim> claims) {
        List<Cid> cids = claims.stream().map(Claim::cid).distinct().toList();
        cids.forEach(shortfalls::remove);
        // The pin set comes first, because a pin that is released in between moves from there to the trash.
        Map<Cid, Found> found =
                survey(cids.stream().flatMap(cid -> pinOf(cid).stream()).toList());
        List<Cid> open =
                cids.stream().filter(cid -> found.get(cid) != Found.COMPLETE).toList();
        RetainedContent trash = parts.of(RetainedContent.class).now();
        RetainedContent.Copies retained =
                trash == null || open.isEmpty() ? new RetainedContent.Copies(Map.of(), false) : trash.find(open);
        for (Claim claim :
                claims.stream().filter(one -> open.contains(one.cid())).toList()) {
            Cid cid = claim.cid();
            List<PeerId> holders = retained.holders().get(cid);
            if (holders != null) {
                found.put(cid, Found.COMPLETE);
                int minimum = claim.owner().terms().replicationMin();
                int required = minimum > 0 ? minimum : StorageRule.safeCopies(members());
                noteShortfall(cid, new StorageStatus(holders.size(), required, List.of(), List.of()));
            } else {
                found.putIfAbsent(cid, retained.isComplete() ? Found.GONE : Found.UNKNOWN);
            }
        }
        return found;
    }

    private void noteShortfall(Cid cid, StorageStatus copies) {
        if (!copies.isStored()) {
            shortfalls.put(cid, NotRestored.lacksCopies(copies));
        }
    }

    private MembershipSnapshot members() {
        return parts.of(Members.class).get().snapshot();
    }

    private Map<Cid, Found> survey(List<Pin> pins) {
        MembershipSnapshot snapshot = members();
        List<PeerId> members = snapshot.peers().stream()
                .filter(MemberState::mayHoldContent)
                .map(MemberState::peer)
                .toList();
        Map<Cid, Found> found = new HashMap<>();
        List<ReplicaMover.Question> questions = new ArrayList<>();
        for (Pin pin : pins) {
            if (pin.type() == PinType.META) {
                // Its shards are pins of their own, for which the import of the pins waits.
                found.put(pin.cid(), Found.COMPLETE);
            } else if (pin.maxDepth() != 0) {
                questions.add(new ReplicaMover.Question(pin, pin.isEverywhere() ? members : pin.allocations()));
            }
        }
        List<CompletionStage<CopySurvey>> surveys =
                parts.of(ReplicaMover.class).get().surveyAll(questions);
        for (int i = 0; i < questions.size(); i++) {
            Pin pin = questions.get(i).pin();
            CopySurvey states = Waits.await(surveys.get(i), TIMEOUT, "asking for the copies of " + pin.cid());
            Found sum = sum(states.states().values());
            found.put(pin.cid(), sum);
            if (sum == Found.COMPLETE) {
                noteShortfall(
                        pin.cid(),
                        StorageRule.statusNow(
                                StorageRule.Allocation.of(pin),
                                pin.options().replicationMin(),
                                snapshot,
                                states::state));
            }
        }
        return found;
    }

    /** A holder's state is also unknown until it has heard of a new pin. */
    private static Found sum(Collection<CopyState> states) {
        if (states.contains(CopyState.COMPLETE)) {
            return Found.COMPLETE;
        }
        return states.stream().anyMatch(CopyState::mayHaveContent) ? Found.PENDING : Found.GONE;
    }
}
