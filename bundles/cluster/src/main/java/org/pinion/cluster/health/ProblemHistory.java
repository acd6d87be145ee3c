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
package org.pinion.cluster.health;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.pinion.cluster.health.ProblemDebouncer.Change;
import org.pinion.cluster.health.ProblemDebouncer.ProblemKey;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.health.ClusterProblem;
import org.pinion.spi.health.internal.ClusterHealth;

/** The current and past problems of all peers. One thread writes, any thread reads. */
final class ProblemHistory implements ClusterHealth {
    /** The number of resolved problems that are remembered. */
    static final int MAX_PAST = 1000;

    private final Map<ProblemKey, ClusterProblem> open = new HashMap<>();
    private final ArrayDeque<ClusterProblem> resolved = new ArrayDeque<>();
    private volatile List<ClusterProblem> problems = List.of();
    private volatile List<ClusterProblem> past = List.of();

    /**
     * Records the result of one round of checks.
     *
     * @param current all current problems, with their texts
     * @param since when they began, where that is known
     * @param names returns the name of a peer
     * @param changes what changed in this round
     */
    void update(
            Map<ProblemKey, String> current,
            Map<ProblemKey, Instant> since,
            Function<PeerId, String> names,
            List<Change> changes,
            Instant now) {
        for (Change change : changes) {
            ProblemKey key = change.key();
            if (change.step() == ProblemDebouncer.Step.BEGAN) {
                Instant began = since.getOrDefault(key, now);
                open.put(key, new ClusterProblem(key.peer(), "", key.code(), change.text(), began, null));
            } else if (change.step() == ProblemDebouncer.Step.OVER) {
                ClusterProblem ended = open.remove(key);
                if (ended != null) {
                    resolved.addFirst(ended);
                }
            }
        }
        while (resolved.size() > MAX_PAST) {
            resolved.removeLast();
        }
        // A problem that is absent in this round is shown as ended until it recurs.
        open.replaceAll((key, known) -> {
            String text = current.get(key);
            Instant until = text != null ? null : known.until() == null ? now : known.until();
            return new ClusterProblem(
                    known.peer(),
                    names.apply(known.peer()),
                    known.code(),
                    text == null ? known.text() : text,
                    known.since(),
                    until);
        });
        problems = open.values().stream()
                .filter(problem -> problem.until() == null)
                .sorted(Comparator.comparing(ClusterProblem::since))
                .toList();
        List<ClusterProblem> all = new ArrayList<>();
        open.values().stream().filter(problem -> problem.until() != null).forEach(all::add);
        all.addAll(resolved);
        past = List.copyOf(all);
    }

    @Override
    public List<ClusterProblem> problems() {
        return problems;
    }

    @Override
    public List<ClusterProblem> past() {
        return past;
    }
}
