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
package org.pinion.access.requests;

import java.time.Duration;
import java.time.InstantSource;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;

/** Workers run on the calling thread, because the code under test waits for them. */
final class InlineWorkers implements Executors, Workers {
    final ManualExecutors time = new ManualExecutors();

    @Override
    public Lane lane(String name, int maxQueued) {
        return time.lane(name, maxQueued);
    }

    @Override
    public Workers workers(String name, int maxThreads, int maxQueued) {
        return this;
    }

    @Override
    public InstantSource clock() {
        return time.clock();
    }

    @Override
    public long nanoTime() {
        return time.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public void close(Duration atMost) {}
}
