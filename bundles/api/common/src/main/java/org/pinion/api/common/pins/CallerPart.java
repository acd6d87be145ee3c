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
package org.pinion.api.common.pins;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.access.internal.PinView;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * A service of the cluster as a caller may use it. An operator gets the service itself, and everybody else gets its counterpart in
 * their {@link PinView}. While the requests are unavailable, users get {@code UNAVAILABLE} and never the service itself. Any thread.
 */
public final class CallerPart<T> {
    private final Part<T> unscoped;
    private final Part<PinRequests> requests;
    private final Class<T> type;

    /**
     * Looks nothing up before its first use.
     *
     * @param type one of the services of {@link PinView#service}
     */
    public CallerPart(Parts parts, Class<T> type) {
        this.unscoped = parts.of(type);
        this.requests = parts.of(PinRequests.class);
        this.type = type;
    }

    /** Whether the caller's pins are plain pins, without an owner and without a quota. */
    public static boolean isOperator(Caller caller) {
        return caller.kind() == Caller.Kind.OPERATOR;
    }

    /** The service for one operation. It blocks and fails like {@link Part#get}. */
    public T get(Caller caller) {
        return isOperator(caller) ? unscoped.get() : requests.get().view(caller).service(type);
    }

    /** Calls the service like {@link Part#call}, without blocking while it is unavailable. */
    public <R extends @Nullable Object> CompletionStage<R> call(
            Caller caller, Function<? super T, ? extends CompletionStage<R>> task) {
        return isOperator(caller)
                ? unscoped.call(task)
                : requests.call(all -> task.apply(all.view(caller).service(type)));
    }

    /** As {@link #call(Caller, Function)}, but the service may do its work inline. */
    public <R extends @Nullable Object> CompletionStage<R> call(
            Caller caller, InlinePermit permit, Function<? super T, ? extends CompletionStage<R>> task) {
        return call(caller, service -> task.apply(permit.grantTo(type, service)));
    }
}
