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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.json.model.trash.TrashRestoreResult;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Workers;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.UndoRules;
import org.pinion.toolkit.internal.ClaimHistory;

/** Finds the content for the steps that the ledger has chosen, and has it take them. For one thread at a time; blocks. */
final class ClaimRestore {
    /** Each waits for its copies and for a majority, so they share their commits. */
    static final int AT_ONCE = 64;

    private static final Set<ErrorCode> OUTAGES = Set.of(ErrorCode.UNAVAILABLE, ErrorCode.TIMEOUT);
    /** Longer than a write waits for its copies. */
    private static final Duration MAX_STEP_TIME = Duration.ofMinutes(35);

    private final TrashScope scope;
    private final ClaimCopies copies;
    private final Supplier<Workers> workers;
    private @Nullable ClusterException outage;

    /** A step with its result, whose line is made on the command's own thread. */
    private record Running(ClaimHistory.Step step, Pin pin, RestoreContent content, CompletableFuture<String> remark) {}

    ClaimRestore(ClaimCopies copies, Supplier<Workers> workers) {
        scope = copies.scope();
        this.copies = copies;
        this.workers = workers;
    }

    /** The failure after which no further step was tried, because each would wait for its own timeout. */
    Optional<ClusterException> outage() {
        return Optional.ofNullable(outage);
    }

    /**
     * Returns a line for each step that it has tried.
     *
     * @param isBesidePins whether the command also restores the removed pins that its filter selects
     */
    List<TrashRestoreResult> take(RestoreRequest request, List<ClaimHistory.Step> steps, boolean isBesidePins) {
        List<ClaimCopies.Found> found =
                copies.findSettled(steps.stream().map(ClaimHistory.Step::claim).toList());
        List<TrashRestoreResult> lines = new ArrayList<>();
        List<Running> running = new ArrayList<>();
        for (int i = 0; i < steps.size() && outage == null; i++) {
            Claim claim = steps.get(i).claim();
            if (isBesidePins && scope.isCoveredBy(claim, found.get(i).removed())) {
                continue;
            }
            running.add(start(request, steps.get(i), found.get(i)));
            // The versions of a name and the requests for a CID depend on each other.
            if (running.size() == AT_ONCE || scope.isPin(claim)) {
                finish(request, running, lines);
            }
        }
        finish(request, running, lines);
        return lines;
    }

    private Running start(RestoreRequest request, ClaimHistory.Step step, ClaimCopies.Found found) {
        Pin pin = found.own().pin();
        try {
            RestoreContent content = content(request, step, found);
            UndoRules.Restore how = new UndoRules.Restore(
                    pin.withAllocations(content.holders()),
                    content.parts(),
                    step.action() == ClaimHistory.Action.REPLACE,
                    scope.caller(),
                    request.dryRun(),
                    request.isAdmitted());
            return new Running(
                    step,
                    pin,
                    content,
                    workers.get()
                            .call(
                                    "too many restores are running",
                                    () -> scope.ledger().apply(step, how)));
        } catch (ClusterException | IllegalArgumentException e) {
            return new Running(step, pin, RestoreContent.NOT_NEEDED, CompletableFuture.failedFuture(e));
        }
    }

    private RestoreContent content(RestoreRequest request, ClaimHistory.Step step, ClaimCopies.Found found) {
        Claim claim = step.claim();
        if (step.action() != ClaimHistory.Action.RESTORE && step.action() != ClaimHistory.Action.REPLACE) {
            return RestoreContent.NOT_NEEDED;
        }
        if (!scope.mayUndo(claim)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "it was not deleted by you, so ask somebody with the role manage");
        }
        return claim.type() == Claim.Type.EMPTY
                ? RestoreContent.NOT_NEEDED
                : request.content(
                        found.own(),
                        scope.isPin(claim) ? PinRestore.FORCE_ADVICE : "; --force waits for another node to supply it");
    }

    private void finish(RestoreRequest request, List<Running> running, List<TrashRestoreResult> lines) {
        List<ClusterException> outages = new ArrayList<>();
        for (Running one : running) {
            boolean removes = one.step.action() == ClaimHistory.Action.RELEASE;
            String label = TrashText.label(one.step.claim(), scope.isPin(one.step.claim()));
            try {
                String remark = Waits.await(one.remark, MAX_STEP_TIME, "restoring " + label);
                lines.add(
                        removes
                                ? RestoreRequest.line(
                                        one.pin,
                                        RestoreRequest.REMOVE,
                                        (request.dryRun() ? "would remove " : "removed ") + label
                                                + ", which did not exist then")
                                : request.restored(one.pin, label, one.content, remark));
            } catch (ClusterException e) {
                lines.add(RestoreRequest.line(
                        one.pin,
                        RestoreRequest.REFUSE,
                        (removes ? "cannot remove " : "cannot restore ") + label + ": " + e.getMessage()));
                if (OUTAGES.contains(e.code())) {
                    outages.add(e);
                }
            }
        }
        if (!outages.isEmpty() && outages.size() == running.size()) {
            outage = outages.get(0);
        }
        running.clear();
    }
}
