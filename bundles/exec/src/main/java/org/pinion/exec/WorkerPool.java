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
import org.pinion.spi.exec.Call;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.observations.Span;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Workers on threads of their own. */
final class WorkerPool implements Workers {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.exec");

    private final String name;
    private final TaskPool pool;

    WorkerPool(String name, int maxThreads, int maxQueued, Pools pools) {
        this.name = name;
        pool = pools.add(new TaskPool(name, maxThreads, maxQueued, pools::ended));
    }

    @Override
    public void execute(Runnable task) {
        // a call takes its span along by itself, and has to be known as one when it is dropped
        pool.execute(task instanceof Call<?> ? task : Span.carry(task));
    }

    @Override
    public void close(Duration atMost) {
        for (Runnable dropped : pool.shutdownNow()) {
            if (dropped instanceof Call<?> call) {
                call.refuse(pool.closed());
            }
        }
        if (!pool.awaitEnd(atMost)) {
            LOG.warn("{}: a task did not end within {} s of being interrupted", name, atMost.toSeconds());
        }
    }
}
