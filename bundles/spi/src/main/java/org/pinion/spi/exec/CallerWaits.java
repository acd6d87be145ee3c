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
package org.pinion.spi.exec;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a caller says when it does nothing until a stage completes, and its thread may block as long: whoever gives the stage
 * may then do the work in that thread, which saves two changes of threads. Nothing changes for who does not look.
 */
public final class CallerWaits {
    private static final ThreadLocal<Boolean> HERE = new ThreadLocal<>();

    private CallerWaits() {}

    /**
     * Makes a call whose end this thread waits for. Only for one call at a time: several begun this way would be done one
     * after the other.
     *
     * @param call gives a stage
     */
    public static <T> T during(Supplier<T> call) {
        if (isSo()) {
            return call.get();
        }
        HERE.set(true);
        try {
            return call.get();
        } finally {
            HERE.remove();
        }
    }

    /**
     * As {@link Workers#call(String, Supplier)}, but a thread that waits anyway runs the task itself. The pool neither bounds
     * nor interrupts it then.
     */
    public static <T> CompletableFuture<T> call(Workers workers, String busy, Supplier<@Nullable T> task) {
        if (!isSo()) {
            return workers.call(busy, task);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        new Call<>(busy, result, task).run();
        return result;
    }

    /** Whether this thread makes such a call. */
    public static boolean isSo() {
        return HERE.get() != null;
    }
}
