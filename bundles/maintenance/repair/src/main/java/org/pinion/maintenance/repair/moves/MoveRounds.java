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
package org.pinion.maintenance.repair.moves;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Keeps the moves in step, so that they share messages and commits. A round sends all surveys at once, lets the moves decide, and
 * then submits all their writes at once. Owned by the controller's lane, in which its futures complete.
 */
final class MoveRounds {
    /** The least time between rounds. */
    static final Duration MIN_PAUSE = Duration.ofMillis(15);

    private static final Duration MAX_PAUSE = Duration.ofMillis(250);
    /** A call that takes longer joins a later round, so that a slow peer does not hold up the other moves. */
    private static final Duration MAX_WAIT = Duration.ofMillis(250);

    private record Survey(ReplicaMover.Question question, CompletableFuture<CopySurvey> result) {}

    private record Call<T>(CompletableFuture<T> sent, CompletableFuture<T> result) {
        boolean deliverIfDone() {
            if (!sent.isDone()) {
                return false;
            }
            var unused = sent.handle((value, failure) ->
                    failure == null ? result.complete(value) : result.completeExceptionally(failure));
            return true;
        }
    }

    private final RepairParts parts;
    private final Job job;
    private final Supplier<Next> resume;
    private final Runnable admit;
    private final List<Survey> surveys = new ArrayList<>();
    private final List<Supplier<Call<?>>> writes = new ArrayList<>();
    private final List<Call<?>> calls = new ArrayList<>();
    /** The surveys or writes that the round waits for; null between rounds. */
    private @Nullable CompletableFuture<?> awaited;
    /** The end of that wait, or of the pause between rounds. */
    private long dueNanos;
    /** The pause after a round that has begun fetches. It follows their duration, so that most need only one survey. */
    private long fetchNanos = MAX_PAUSE.toNanos() / 2;

    private boolean fetching;
    private int onTime;
    private int late;

    /**
     * Creates the job, which is idle until {@link #wake}.
     *
     * @param resume lets the moves that are due ask for surveys, and returns when the next one is
     * @param admit lets the moves go on that wait for a limit
     */
    MoveRounds(RepairParts parts, Lane lane, Supplier<Next> resume, Runnable admit) {
        this.parts = parts;
        this.resume = resume;
        this.admit = admit;
        dueNanos = parts.executors.nanoTime();
        job = parts.job("repair.moves", JobScope.EVERY_PEER).on(lane).build(run -> advance());
    }

    void wake() {
        job.wake();
    }

    /** Adds a survey to this round. */
    CompletionStage<CopySurvey> survey(Pin pin, List<PeerId> peers) {
        Survey survey = new Survey(new ReplicaMover.Question(pin, peers), new CompletableFuture<>());
        surveys.add(survey);
        return survey.result;
    }

    /** Adds a write to this round. It is submitted before the lane runs any other task. */
    <T> CompletionStage<T> write(Function<ReplicaMover, CompletionStage<T>> write) {
        CompletableFuture<T> result = new CompletableFuture<>();
        ReplicaMover mover = parts.mover.get();
        writes.add(() -> new Call<>(CompletableFuture.completedFuture(mover).thenCompose(write), result));
        return result;
    }

    /** Notes that a write of this round has added a target. */
    void fetchBegan() {
        fetching = true;
    }

    /** Notes whether the first survey after such a write has found the copies complete. */
    void fetchSurveyed(boolean complete) {
        onTime += complete ? 1 : 0;
        late += complete ? 0 : 1;
    }

    private Next advance() {
        if (awaited != null && !awaited.isDone() && nanosLeft() > 0) {
            return Next.after(Duration.ofNanos(nanosLeft()));
        }
        calls.removeIf(Call::deliverIfDone);
        admit.run();
        if (!writes.isEmpty()) {
            List<Call<?>> submitted =
                    writes.stream().<Call<?>>map(Supplier::get).toList();
            writes.clear();
            return await(submitted);
        }
        if (awaited != null) {
            endRound();
        }
        if (nanosLeft() > 0) {
            return Next.after(Duration.ofNanos(nanosLeft()));
        }
        Next next = resume.get();
        if (!surveys.isEmpty()) {
            return await(sendSurveys());
        }
        return calls.isEmpty() ? next : next.orSooner(Next.after(MAX_WAIT));
    }

    private List<Call<?>> sendSurveys() {
        List<CompletionStage<CopySurvey>> sent;
        try {
            sent = parts.mover
                    .get()
                    .surveyAll(surveys.stream().map(Survey::question).toList());
        } catch (RuntimeException e) {
            sent = Collections.nCopies(surveys.size(), CompletableFuture.failedFuture(e));
        }
        List<Call<?>> batch = new ArrayList<>();
        for (int i = 0; i < sent.size(); i++) {
            batch.add(new Call<>(sent.get(i).toCompletableFuture(), surveys.get(i).result));
        }
        surveys.clear();
        return batch;
    }

    private Next await(List<Call<?>> batch) {
        calls.addAll(batch);
        dueNanos = parts.executors.nanoTime() + MAX_WAIT.toNanos();
        awaited = CompletableFuture.allOf(batch.stream().map(Call::sent).toArray(CompletableFuture<?>[]::new));
        var unused = awaited.whenComplete((all, failure) -> job.wake());
        return Next.after(MAX_WAIT);
    }

    private void endRound() {
        if (4 * late > onTime) {
            fetchNanos = Math.min(MAX_PAUSE.toNanos(), fetchNanos * 3 / 2);
        } else if (onTime > 0) {
            fetchNanos = Math.max(MIN_PAUSE.toNanos(), fetchNanos * 9 / 10);
        }
        dueNanos = parts.executors.nanoTime() + (fetching ? fetchNanos : MIN_PAUSE.toNanos());
        awaited = null;
        fetching = false;
        onTime = 0;
        late = 0;
    }

    private long nanosLeft() {
        return dueNanos - parts.executors.nanoTime();
    }
}
