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

import java.util.concurrent.Executor;
import org.eclipse.jetty.io.Connection;

/**
 * After an answer from another thread Jetty has a thread of its pool look for the connection's next request, which is hardly
 * ever there. The thread that answered does that here, without reading the socket: the selector tells when there is something
 * to read. That thread must not be held up, so a request that was sent ahead is given to the pool. Any thread.
 */
final class Resumption implements Executor {
    private static final ThreadLocal<Boolean> UNDER_WAY = ThreadLocal.withInitial(() -> false);

    private final Executor pool;

    Resumption(Executor pool) {
        this.pool = pool;
    }

    /** Whether this thread looks for a next request on the side. */
    static boolean isUnderWay() {
        return UNDER_WAY.get();
    }

    @Override
    public void execute(Runnable task) {
        if (!(task instanceof Connection) || isUnderWay()) {
            pool.execute(task);
            return;
        }
        UNDER_WAY.set(true);
        try {
            task.run();
        } finally {
            UNDER_WAY.set(false);
        }
    }
}
