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
package org.pinion.toolkit.internal;

import java.util.Comparator;
import java.util.Optional;
import org.pinion.json.model.jobs.JobState;
import org.pinion.spi.health.Problem;
import org.pinion.spi.query.PeerNames;

/** The service that each job registers, so that the bundle {@code cluster} can assign, pause and report it. Any thread; never blocks. */
public interface ManagedJob {
    /** The job's name. */
    String name();

    /** How its peer is chosen; empty if every peer runs it. */
    Optional<Sharing> sharing();

    /** Whether an operator may pause it. */
    boolean isPausable();

    /** Sets who runs a shared job. */
    void assign(JobAssignment assignment);

    /** Pauses or resumes the job, if it is pausable. */
    void setPaused(boolean paused);

    /** Its state on this peer. */
    JobState state();

    /** The problem {@code job-failing}, while its steps keep failing. */
    Optional<Problem> problem();

    /** Sets what is called when the job starts, or begins or ceases to fail. It must not block. */
    void listen(Runnable listener);

    /**
     * What a shared job says about the choice of its peer.
     *
     * @param offered whether it has started, has its components, and its own condition holds
     * @param failing whether its steps keep failing, or did so a short while ago
     * @param needsConsensus whether the consensus must have caught up
     * @param preference orders equally healthy peers
     */
    record Sharing(boolean offered, boolean failing, boolean needsConsensus, Comparator<PeerNames.Member> preference) {}
}
