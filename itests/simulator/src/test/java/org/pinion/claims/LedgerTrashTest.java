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

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.toolkit.internal.UserTrash;

/** What it costs to count a user's trash. */
class LedgerTrashTest extends NotesFixture {
    private static final int COPIES = 60;

    @Test
    @Tag("slow")
    void endingManyClaimsOfOneContentReadsAFewRowsForEach() {
        start(SimulatedCluster.Mode.CRDT);
        IntStream.range(0, COPIES).forEach(copy -> write("copy-" + copy, 1));
        assertThat(cluster.peer(1).get(UserTrash.class).bytesOf("ada")).isZero();
        AtomicLong rows = new AtomicLong();
        cluster.peer(1).onScannedRow = row -> rows.addAndGet(isCountingTrash() ? 1 : 0);

        IntStream.range(0, COPIES).forEach(copy -> delete("copy-" + copy));
        cluster.settle();

        assertThat(rows.get()).isBetween(1L, 5L * COPIES);
        assertThat(cluster.peer(1).get(UserTrash.class).bytesOf("ada")).isPositive();
    }

    /** What the rules of the notes read themselves does not count. */
    private static boolean isCountingTrash() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .takeWhile(name -> !name.equals(Notes.class.getName()))
                        .anyMatch(LedgerTrash.class.getName()::equals));
    }
}
