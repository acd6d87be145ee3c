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
package org.pinion.api.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.junit.jupiter.api.Test;

class ProcessionTest {
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final List<Integer> done = new ArrayList<>();
    private final Procession procession = new Procession(threads::add, new ScheduledExecutorScheduler() {
        @Override
        public Task schedule(Runnable task, long delay, TimeUnit unit) {
            timers.add(task);
            return () -> false;
        }
    });

    private void give(int number) {
        procession.execute(() -> done.add(number));
    }

    @Test
    void shortTasksShareAThreadAndLeaveNoTimer() {
        List.of(1, 2, 3).forEach(this::give);
        threads.remove().run();
        timers.remove().run();

        assertThat(done).containsExactly(1, 2, 3);
        assertThat(threads).isEmpty();
        assertThat(timers).isEmpty();
    }

    @Test
    void behindOneThatTakesLongEachGetsAThreadAndRunsOnce() {
        procession.execute(() -> {
            timers.remove().run();
            give(3);
        });
        List.of(1, 2).forEach(this::give);
        threads.remove().run();

        assertThat(threads).hasSize(3).allSatisfy(Runnable::run);
        assertThat(done).containsExactly(1, 2, 3);
    }

    @Test
    void oneThatThrowsLosesNoOther() {
        procession.execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        assertThatThrownBy(threads.remove()::run).hasMessage("on purpose");
        give(1);
        timers.remove().run();
        threads.remove().run();

        assertThat(done).containsExactly(1);
    }
}
