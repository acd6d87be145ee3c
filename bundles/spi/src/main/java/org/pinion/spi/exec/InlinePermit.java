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
import org.pinion.spi.exec.internal.InlineCapable;

/**
 * A caller's permission to run asynchronous work inline, on the caller's thread, which saves two context switches. A caller gives it
 * if its thread may block and has nothing else to do until the result is there. The callee is free to ignore it.
 *
 * <p>A permit is valid only on the thread that gave it, so it can be passed into a continuation that may run on an event loop. It is
 * meant for one call: several calls that share it would run one after the other. Immutable.
 *
 * @param thread the thread that may block; null for {@link #NONE}
 */
public record InlinePermit(@Nullable Thread thread) {
    /** Permits nothing: the work is queued. */
    public static final InlinePermit NONE = new InlinePermit(null);

    /** Returns a permit for the calling thread. */
    public static InlinePermit forCurrentThread() {
        return new InlinePermit(Thread.currentThread());
    }

    /** Whether work may run inline on the calling thread. */
    public boolean allowsCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    /** Returns the view of a service that uses this permit, or the service itself if it is not {@link InlineCapable}. */
    public <T> T grantTo(Class<T> type, T service) {
        return thread != null && service instanceof InlineCapable capable
                ? type.cast(capable.withPermit(this))
                : service;
    }

    /**
     * As {@link Workers#call(String, Supplier)}, but runs the task inline if this permit allows it. The pool then neither bounds nor
     * interrupts the task.
     */
    public <T> CompletableFuture<T> call(Workers workers, String busy, Supplier<@Nullable T> task) {
        if (!allowsCurrentThread()) {
            return workers.call(busy, task);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        new Call<>(busy, result, task).run();
        return result;
    }
}
