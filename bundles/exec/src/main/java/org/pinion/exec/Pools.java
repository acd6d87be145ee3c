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
package org.pinion.exec;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pinion.spi.exec.internal.Workload;
import org.pinion.spi.exec.internal.Workloads;

/** The pools that are there, and the sums of those that were. Any thread. */
final class Pools {
    private final Set<TaskPool> open = new HashSet<>();
    private long done;
    private long refused;
    private Duration longest = Duration.ZERO;

    synchronized TaskPool add(TaskPool pool) {
        open.add(pool);
        return pool;
    }

    synchronized void ended(TaskPool pool) {
        open.remove(pool);
        Workload last = pool.workload();
        done += last.done();
        refused += last.refused();
        longest = last.longest().compareTo(longest) > 0 ? last.longest() : longest;
    }

    /** See {@link Workloads#workloads}. */
    synchronized List<Workload> workloads() {
        List<Workload> all = new ArrayList<>(open.size() + 1);
        open.forEach(pool -> all.add(pool.workload()));
        all.sort(Comparator.comparing(Workload::name));
        all.add(new Workload(Workloads.CLOSED, 0, 0, 0, 0, Duration.ZERO, done, refused, longest));
        return all;
    }
}
