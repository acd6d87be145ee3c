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
package org.pinion.ipfsconnector.embedded;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.ipfsnode.LocalPins;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/** Reports the local pins that the cluster does not replicate. Thread-safe. */
final class UnreplicatedPins {
    private static final int MAX_COUNTED = 1000;
    private static final int PACING = 20;

    private final LastingProblem problem;
    private final Job job;
    private volatile @Nullable String text;
    /** Belongs to the job. */
    private Set<Cid> lastFound = Set.of();

    UnreplicatedPins(LocalPins local, Parts parts, Executors executors) {
        Part<PinState> state = parts.of(PinState.class);
        problem = new LastingProblem("ipfs-local-pins", Duration.ZERO, executors);
        job = Job.define("ipfs.local-pins", JobScope.EVERY_PEER, parts, executors)
                .needs(state)
                .debounce(Duration.ofSeconds(2))
                .paced(PACING, Duration.ofMinutes(10))
                .build(run -> {
                    PinState cluster = state.get();
                    List<Cid> found = local.list()
                            .filter(pin -> !isReplicated(pin, cluster))
                            .map(Pin::cid)
                            .take(MAX_COUNTED);
                    // A pin that is found only once may be about to become a cluster pin.
                    text = found.stream()
                            .filter(lastFound::contains)
                            .findFirst()
                            .map(example -> describe(found.size(), example))
                            .orElse(null);
                    lastFound = Set.copyOf(found);
                    return Next.IDLE;
                });
    }

    /** Returns the result of the last count, and asks for the next one. Never blocks. */
    List<Problem> problems() {
        job.wake();
        return problem.look(text);
    }

    private static boolean isReplicated(Pin local, PinState cluster) {
        return cluster.get(local.cid())
                .filter(shared -> local.maxDepth() == 0 || shared.maxDepth() != 0 || shared.type() == PinType.META)
                .isPresent();
    }

    private static String describe(int count, Cid example) {
        return "this peer has the only copy of " + (count == MAX_COUNTED ? "at least " : "")
                + ReportTexts.count(count, "pin") + " made through the Kubo RPC API, such as "
                + example
                + "; replicate each with \"ipfs-cluster-ctl pin add\"";
    }
}
