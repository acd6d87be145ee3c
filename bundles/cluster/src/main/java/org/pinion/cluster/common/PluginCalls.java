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
package org.pinion.cluster.common;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Calls components that may come from third-party bundles, and turns their misbehaviour into a failed future. */
public final class PluginCalls {
    private PluginCalls() {}

    /** Returns the component's result. The future also fails if the component throws or returns null. */
    public static <T> CompletableFuture<T> call(Supplier<? extends @Nullable CompletionStage<T>> call) {
        try {
            CompletionStage<T> answer = call.get();
            return answer == null
                    ? CompletableFuture.failedFuture(new IllegalStateException("it returned null"))
                    : answer.toCompletableFuture();
        } catch (RuntimeException | LinkageError e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
