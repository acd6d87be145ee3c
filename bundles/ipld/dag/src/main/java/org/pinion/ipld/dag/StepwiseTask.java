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
package org.pinion.ipld.dag;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reading or writing that its caller can pause between blocks, so that it holds no thread while a client is slow. For one thread at a
 * time; a step blocks as its source of blocks does.
 */
@FunctionalInterface
public interface StepwiseTask {
    /** Has nothing to do. */
    StepwiseTask NONE = () -> false;

    /** Does the work for about one block. Returns false once the task is complete; it is not called again then, or after a failure. */
    boolean step() throws IOException;

    /** Runs all remaining steps. */
    default void finish() throws IOException {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = step();
        }
    }

    /** Work that may fail with an {@link IOException}. */
    @FunctionalInterface
    interface Action {
        /** Does it. */
        void run() throws IOException;
    }

    /** Begins a task. */
    @FunctionalInterface
    interface Factory {
        /** Returns the task before its first step. */
        StepwiseTask open() throws IOException;
    }

    /** A task of one step. */
    static StepwiseTask of(Action action) {
        return () -> {
            action.run();
            return false;
        };
    }

    /** Runs tasks one after another, and opens each when its turn comes. */
    static StepwiseTask sequence(Iterator<? extends Factory> tasks) {
        return new StepwiseTask() {
            private @Nullable StepwiseTask current;

            @Override
            public boolean step() throws IOException {
                if (current == null && tasks.hasNext()) {
                    current = tasks.next().open();
                }
                if (current != null && !current.step()) {
                    current = null;
                }
                return current != null || tasks.hasNext();
            }
        };
    }

    /** This task, and then another one. */
    default StepwiseTask andThen(Factory next) {
        return sequence(List.<Factory>of(() -> this, next).iterator());
    }

    /** This task, with a listener that gets the failure of a step before it is thrown. */
    default StepwiseTask onFailure(Consumer<Exception> listener) {
        return () -> {
            try {
                return step();
            } catch (IOException | RuntimeException failure) {
                listener.accept(failure);
                throw failure;
            }
        };
    }
}
