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
package org.pinion.toolkit.job;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.spi.PluginApi;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;

/** The options of a {@link Job}. For one thread, and not to be changed after {@link #build}. */
@PluginApi
public final class JobBuilder {
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9.-]{0,63}");

    final String name;
    final JobScope scope;
    final Parts parts;
    final Executors executors;
    final List<Part<?>> needed = new ArrayList<>();
    Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));
    Duration debounce = Duration.ZERO;
    int restFactor;
    Duration longestRest = Duration.ZERO;
    boolean pausable;
    boolean writes = true;
    BooleanSupplier offered = () -> true;
    Comparator<PeerNames.Member> preference = Comparator.comparingInt(member -> 0);
    Runnable onAssignment = () -> {};

    @Nullable
    Lane lane;

    JobBuilder(String name, JobScope scope, Parts parts, Executors executors) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a job's name must be up to 64 lower-case letters, digits, dots and hyphens: \"" + name + "\"");
        }
        this.name = name;
        this.scope = scope;
        this.parts = parts;
        this.executors = executors;
    }

    /** The job waits while one of these is absent, and is woken when one arrives or is replaced. */
    public JobBuilder needs(Part<?>... components) {
        needed.addAll(List.of(components));
        return this;
    }

    /** Sets the backoff after failed steps; the default is 1 s to 30 s. */
    public JobBuilder backoff(Backoff afterFailures) {
        backoff = afterFailures;
        return this;
    }

    /** Delays the step after {@link Job#wake}, so that changes which come together are handled together. */
    public JobBuilder debounce(Duration delay) {
        debounce = delay;
        return this;
    }

    /** After each step the job rests {@code factor} times as long as the step took, but at most {@code longest}. */
    public JobBuilder paced(int factor, Duration longest) {
        restFactor = factor;
        longestRest = longest;
        return this;
    }

    /** Lets an operator pause the job. Not for jobs on which requests, access control or the safety of content depend. */
    public JobBuilder pausable() {
        pausable = true;
        return this;
    }

    /** Runs the steps on a lane that also guards other state. Its owner closes it. By default a job has a lane of its own. */
    public JobBuilder on(Lane shared) {
        lane = shared;
        return this;
    }

    /** Declares that a shared job also works without the consensus, so that a peer which is behind or has no quorum runs it if no other can. */
    public JobBuilder withoutConsensus() {
        writes = false;
        return this;
    }

    /** This peer offers to run a shared job only while a condition holds. It is checked every few seconds, and must not block. */
    public JobBuilder offeredWhile(BooleanSupplier condition) {
        offered = condition;
        return this;
    }

    /** Orders the peers that are equally healthy, the best first. All peers must arrive at the same order. It must not block. */
    public JobBuilder prefer(Comparator<PeerNames.Member> order) {
        preference = order;
        return this;
    }

    /** Runs an action on the job's lane after {@link Job#candidates} has changed, for example to drop state after a handover. */
    public JobBuilder onAssignment(Runnable action) {
        onAssignment = action;
        return this;
    }

    /** Creates the job. It runs no step and offers nothing until it is woken, so its owner can finish its constructor. */
    public Job build(Job.Step step) {
        return buildAsync(run -> CompletableFuture.completedStage(step.run(run)));
    }

    /** As {@link #build}, with a step that does not block. */
    public Job buildAsync(Job.AsyncStep step) {
        return new JobRunner(this, step).register();
    }
}
