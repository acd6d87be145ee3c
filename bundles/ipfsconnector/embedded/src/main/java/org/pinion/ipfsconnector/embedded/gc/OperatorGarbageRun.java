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
package org.pinion.ipfsconnector.embedded.gc;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.ipfsconnector.internal.GarbageRun;

/** A collection that was asked for. For one thread. */
final class OperatorGarbageRun implements GarbageRun {
    private final AtomicBoolean exclusive;

    private final Supplier<GcRunner.Run> starter;
    private GcRunner.@Nullable Run run;
    private boolean begun;
    private boolean closed;

    /**
     * Prepares a collection, which begins when it is first read.
     *
     * @param exclusive true while one such collection runs
     */
    OperatorGarbageRun(AtomicBoolean exclusive, Supplier<GcRunner.Run> starter) {
        this.exclusive = exclusive;

        this.starter = starter;
    }

    @Override
    public @Nullable Removed next() {
        if (closed) {
            return null;
        }
        if (!begun) {
            if (!exclusive.compareAndSet(false, true)) {
                throw GcRunner.alreadyRunning();
            }
            begun = true;
        }
        if (run == null) {
            run = starter.get();
        }
        Removed next = run.next();
        if (next == null) {
            close();
        }
        return next;
    }

    @Override
    public long heldBack() {
        return run == null ? 0 : run.collector().heldBack();
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        if (begun) {
            exclusive.set(false);
        }
        if (run != null) {
            run.close();
        }
    }
}
