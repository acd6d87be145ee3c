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

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.trash.TrashRestoreResult;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.internal.ClaimHistory;
import org.pinion.toolkit.text.ReportTexts;

/**
 * One {@code trash restore}. Reading the cursor does the work, a page at a time, and yields a line for each pin or claim. It fails after the last
 * line if one was not restored. For one thread at a time; blocks.
 */
final class TrashRestore implements Cursor<TrashRestoreResult> {
    /** A plan of many changes takes minutes, in which it would otherwise show nothing. */
    private static final int CHECKS_PER_REPORT = 10_000;

    private final RestoreRequest request;
    private final TrashScope scope;
    private final PinRestore pins;
    private final ClaimRestore claims;
    private final IntConsumer done;
    private final Map<String, Long> counts = new HashMap<>();
    private Cursor<TrashRestoreResult> lines = Cursor.empty();
    private Runnable checkSelection = () -> {};
    private String consequence = "";

    /** {@code done} is called with the number of restored pins and claims after each page. */
    TrashRestore(PinRestore pins, ClaimRestore claims, IntConsumer done) {
        request = pins.request();
        scope = request.scope();
        this.pins = pins;
        this.claims = claims;
        this.done = done;
    }

    /** Undoes deletions. The pins of a target come first, because they bring their claims back with them. */
    TrashRestore undo(List<TrashSelection.Target> targets, Supplier<ClusterException> nothingMatches) {
        Set<Cid> seen = new HashSet<>();
        List<Supplier<Cursor<TrashRestoreResult>>> phases = new ArrayList<>();
        // Only arguments can name a pin twice, and only a few of them are remembered.
        phases.add(() -> inPages(
                Cursors.flatMap(Cursor.of(targets), target -> target.pins().get())
                        .filter(found ->
                                targets.size() == 1 || seen.add(found.pin().cid())),
                page -> counted(pins.restore(page))));
        for (TrashSelection.Target target : targets) {
            ClaimHistory.Selection selection = target.claims();
            if (selection != null) {
                phases.add(() -> inPages(
                        scope.undo(selection).filter(step -> isWanted(selection, step.claim())),
                        steps -> counted(claims.take(request, steps, !selection.isExact()))));
            }
        }
        lines = Cursors.flatMap(Cursor.of(phases), Supplier::get);
        boolean selectsMany = targets.stream()
                .map(TrashSelection.Target::claims)
                .anyMatch(selection -> selection != null && !selection.isExact());
        checkSelection = () -> {
            if (counts.isEmpty()) {
                throw nothingMatches.get();
            }
            if (selectsMany && !scope.missingKinds().isEmpty()) {
                throw new ClusterException(
                        ErrorCode.NOT_SUPPORTED,
                        "more may have been deleted: " + scope.missingKinds() + ", or add --kind pin");
            }
        };
        return this;
    }

    /** Brings back one row of the trash. */
    TrashRestore undo(RowId row) {
        ClaimHistory.Step step = scope.ledger()
                .undo(scope.claims().withCid(row.cid()), row.owner())
                .filter(found -> scope.sees(found.claim()))
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND,
                        "the trash has no row " + row + scope.doubts() + "; \"trash ls\" lists what it has"));
        lines = inPages(Cursor.of(List.of(step)), page -> counted(claims.take(request, page, false)));
        return this;
    }

    /** A version that a newer one has displaced was not deleted. It returns if its pin is selected, its CID is given, or its user asks by time. */
    private boolean isWanted(ClaimHistory.Selection selection, Claim claim) {
        return !TrashSelection.wasReplaced(claim)
                || selection.cid() != null
                || (!selection.isExact() && scope.pins() == null);
    }

    /** Puts labels back as they were at a time, and ends with a summary. It plans first, then restores, and removes last. */
    TrashRestore asOf(List<Map.Entry<ClaimHistory.Selection, Claim>> places, Instant time, RestorePlan plan) {
        Instant began = request.clock().instant().truncatedTo(ChronoUnit.MILLIS);
        // A change within that millisecond would count as made before it, and an undo would miss it.
        Waits.pause(Duration.ofMillis(1), new CompletableFuture<>());
        List<ClaimHistory.Selection> selections =
                withoutOverlaps(places.stream().map(Map.Entry::getKey).toList());
        Supplier<Cursor<ClaimHistory.Step>> steps = () -> Cursors.flatMap(
                Cursor.of(selections), selection -> scope.ledger().asOf(selection, time));
        List<Supplier<Cursor<TrashRestoreResult>>> phases = List.of(
                () -> inPages(steps.get(), page -> check(page, plan)),
                () -> restore(steps, plan),
                () -> remove(steps, plan),
                () -> Cursor.of(List.of(summary(places.get(0).getValue(), time, began))));
        lines = Cursors.flatMap(Cursor.of(phases), Supplier::get);
        return this;
    }

    /** The plan would count a label twice that two arguments name. */
    private static List<ClaimHistory.Selection> withoutOverlaps(List<ClaimHistory.Selection> given) {
        List<ClaimHistory.Selection> distinct = given.stream().distinct().toList();
        return distinct.stream()
                .filter(one -> distinct.stream()
                        .noneMatch(other -> !other.equals(one)
                                && other.kinds().equals(one.kinds())
                                && other.labels().isPrefix()
                                && one.labels()
                                        .label()
                                        .startsWith(other.labels().label())))
                .toList();
    }

    /** Returns all lines for a dry run, and otherwise those of the refusals that will stop the restore. */
    private List<TrashRestoreResult> check(List<ClaimHistory.Step> page, RestorePlan plan) {
        long earlierReports = plan.steps() / CHECKS_PER_REPORT;
        List<TrashRestoreResult> planned = new ArrayList<>(claims.take(request.asPlan(), page, false));
        for (int i = 0; i < planned.size(); i++) {
            plan.add(page.get(i), planned.get(i));
        }
        if (request.dryRun()) {
            return counted(planned);
        }
        planned.removeIf(line -> plan.acceptsPart() || !RestoreRequest.REFUSE.equals(line.action()));
        if (plan.steps() / CHECKS_PER_REPORT > earlierReports) {
            planned.add(note(page.get(0).claim(), "Checked " + plan.steps() + " changes; none is made yet."));
        }
        return planned;
    }

    private Cursor<TrashRestoreResult> restore(Supplier<Cursor<ClaimHistory.Step>> steps, RestorePlan plan) {
        requireNoOutage();
        RestoreRequest checked = plan.check(request.dryRun()) ? request.admitted() : request;
        return request.dryRun() || plan.steps() == 0
                ? Cursor.empty()
                : inPages(
                        steps.get().filter(step -> step.action() != ClaimHistory.Action.RELEASE),
                        page -> counted(claims.take(checked, page, false)));
    }

    /** The newer keys may be all that is left of what has failed to return, as in a repository of backups. */
    private Cursor<TrashRestoreResult> remove(Supplier<Cursor<ClaimHistory.Step>> steps, RestorePlan plan) {
        if (request.dryRun() || !plan.hasRemovals()) {
            return Cursor.empty();
        }
        if (count(RestoreRequest.REFUSE) > 0 && !plan.acceptsPart()) {
            consequence = ", so nothing was removed; run it again, or add --partial to go on without them";
            return Cursor.empty();
        }
        return inPages(
                steps.get().filter(step -> step.action() == ClaimHistory.Action.RELEASE),
                page -> counted(claims.take(request, page, false)));
    }

    private static TrashRestoreResult note(Claim sample, String message) {
        return new TrashRestoreResult(sample.cid(), "", false, List.of(), false, message, "summary");
    }

    private TrashRestoreResult summary(Claim sample, Instant time, Instant began) {
        long restored = count(RestoreRequest.RESTORE);
        long removed = count(RestoreRequest.REMOVE);
        String message;
        if (counts.isEmpty()) {
            message = "Nothing has changed since " + time + ".";
        } else if (request.dryRun()) {
            message = "It would restore " + restored + " and remove " + removed + ".";
        } else {
            message = "Restored " + restored + " and removed " + removed + "."
                    + (restored + removed == 0 ? "" : " To undo this, run it again with --as-of " + began);
        }
        return note(sample, message);
    }

    private <T> Cursor<TrashRestoreResult> inPages(
            Cursor<T> items, Function<List<T>, List<TrashRestoreResult>> restore) {
        Cursor<List<T>> pages = Cursors.iterate(last ->
                last.filter(page -> page.size() < ClusterTrash.PAGE).isPresent()
                                || claims.outage().isPresent()
                        ? Optional.empty()
                        : Optional.of(Cursors.nextPage(items, ClusterTrash.PAGE)));
        return Cursors.flatMap(pages, page -> Cursor.of(page.isEmpty() ? List.of() : restore.apply(page)));
    }

    private List<TrashRestoreResult> counted(List<TrashRestoreResult> page) {
        page.forEach(line -> counts.merge(Objects.requireNonNull(line.action()), 1L, Long::sum));
        int written = (int) page.stream().filter(TrashRestoreResult::restored).count();
        if (written > 0) {
            done.accept(written);
        }
        return page;
    }

    private long count(String action) {
        return counts.getOrDefault(action, 0L);
    }

    @Override
    public @Nullable TrashRestoreResult next() {
        TrashRestoreResult line = lines.next();
        if (line == null) {
            checkComplete();
        }
        return line;
    }

    private void requireNoOutage() {
        claims.outage().ifPresent(outage -> {
            throw RestoreRequest.stoppedBy(outage);
        });
    }

    private void checkComplete() {
        requireNoOutage();
        long refused = count(RestoreRequest.REFUSE);
        if (refused > 0) {
            long all = counts.values().stream().mapToLong(Long::longValue).sum();
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    refused + " of " + ReportTexts.pins(all) + " cannot be restored" + consequence);
        }
        if (!counts.isEmpty() && scope.pins() != null && scope.cluster().lostPeers()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "a peer stopped responding during the restore" + TrashText.doubts(scope.cluster())
                            + "; run it again for the rest");
        }
        checkSelection.run();
    }

    @Override
    public void close() {
        lines.close();
    }
}
