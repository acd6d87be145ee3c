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
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.TrashStore;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.DormantListener;
import org.pinion.toolkit.text.ReportTexts;

/** The jobs of the trash: one applies its setting, and one expires entries. Any thread. */
final class TrashJobs implements ProblemSource, PinsetListener {

    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

    private final LocalTrash trash;
    private final TrashReleaseJob releases;

    private final Job setting;
    private final Job expiry;
    private final LastingProblem stuck;
    private final DormantListener<PinsetListener> listener;
    private volatile boolean used;

    TrashJobs(Executors executors, Parts parts, LocalTrash trash, TrashReleaseJob releases) {
        this.trash = trash;
        this.releases = releases;

        Part<?>[] needed = {parts.of(Datastore.class), parts.of(PinState.class), parts.of(PinCodec.class)};
        setting = Job.define("trash.setting", JobScope.EVERY_PEER, parts, executors)
                .needs(needed)
                .build(run -> applySetting());
        expiry = Job.define("trash.expiry", JobScope.EVERY_PEER, parts, executors)
                .needs(needed)
                .pausable()
                .buildAsync(this::expire);
        stuck = new LastingProblem("trash-stuck", INTERVAL.multipliedBy(4), executors);
        listener = new DormantListener<>(parts, PinsetListener.class, this, () -> used);
    }

    /** Follows the pin set from now on, because the trash is being switched on or has entries. */
    void listen() {
        used = true;
        listener.update();
    }

    /** Applies changed settings. */
    void reconfigure() {
        setting.retryNow();
        expiry.retryNow();
    }

    /** Notes that the trash has a new entry. Never blocks. */
    void changed() {
        expiry.wakeAfter(Collections.min(List.of(trash.retention(), INTERVAL)));
    }

    @Override
    public void pinned(Pin pin) {
        // The pin set itself ends the entry that a pin takes over.
    }

    @Override
    public void unpinned(Pin pin) {
        changed();
    }

    @Override
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(releases.problems());
        problems.addAll(stuck.look(setting.failure()
                .or(expiry::failure)
                .map(cause -> "the trash cannot apply its setting or release content, which keeps using space: " + cause
                        + "; it is retried every " + INTERVAL.toSeconds() + " s")
                .orElse(null)));
        return problems;
    }

    private Next applySetting() {
        trash.applySetting();
        if (!trash.isEmpty()) {
            listen();
            changed();
        }
        return Next.IDLE;
    }

    private CompletionStage<Next> expire(JobRun run) {
        if (trash.isEmpty() || !trash.isRetentionKnown()) {
            return CompletableFuture.completedStage(Next.IDLE);
        }
        return releases.expire()
                .thenApplyAsync(
                        released -> {
                            run.progress(ReportTexts.pins(trash.size()) + " in the trash");
                            return nextExpiry();
                        },
                        run.executor());
    }

    private Next nextExpiry() {
        TrashStore store = trash.store();
        store.saveClock();
        return store.oldest(1).stream()
                .findFirst()
                .map(oldest -> trash.retention().toMillis() - (store.uptimeMillis() - oldest.uptimeMillis()))
                .map(left -> Next.after(
                        Duration.ofMillis(Math.max(MIN_INTERVAL.toMillis(), Math.min(left, INTERVAL.toMillis())))))
                .orElse(Next.IDLE);
    }
}
