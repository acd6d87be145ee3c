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
package org.pinion.consensus.common;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Holds the calls of an engine while the consensus is swapped. Engines use it through an {@link EngineGate}. Any thread; never blocks. */
public interface SwapGate {
    /** Whether writes are held now. */
    boolean isHolding();

    /**
     * Runs a write, or holds it.
     *
     * @param again repeats the call at the service that is there when writes are released
     * @param now the engine's own way to run it
     */
    <S, T> CompletionStage<T> write(
            Class<S> service, Function<S, CompletionStage<T>> again, Supplier<CompletionStage<T>> now);

    /**
     * Runs a wait for a majority. While all members hold their writes and have the same state, it needs no engine.
     *
     * @param local its result in that case
     */
    <S, T extends @Nullable Object> CompletionStage<T> barrier(
            Class<S> service,
            Function<S, CompletionStage<T>> again,
            Supplier<CompletionStage<T>> now,
            Supplier<T> local);

    /** Passes on a call of an engine that has been replaced, once writes are released. */
    <S, T extends @Nullable Object> CompletionStage<T> forward(Class<S> service, Function<S, CompletionStage<T>> again);
}
