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
package org.pinion.toolkit.job.internal;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.part.Parts;

/**
 * A listener that is registered only while its feature is in use, so that an unused feature is not called for every pin. Thread-safe.
 *
 * @param <T> the listener's contract
 */
public final class DormantListener<T> {
    private final Parts parts;
    private final Class<T> type;
    private final T listener;
    private final BooleanSupplier inUse;
    private @Nullable Cancellable registration;
    private boolean closed;

    /**
     * Registers nothing before the first {@link #update}, or after the parts are closed.
     *
     * @param inUse must not block. It has to hold while the use is unknown, unless a scan makes up for the missed events.
     */
    public DormantListener(Parts parts, Class<T> type, T listener, BooleanSupplier inUse) {
        this.parts = parts;
        this.type = type;
        this.listener = listener;
        this.inUse = inUse;
        parts.untilClosed(this::close);
    }

    /**
     * Applies the condition, after a change that may affect it. If it holds, the listener is registered when this returns. Not for the
     * listener of a {@link org.pinion.spi.part.Part}, which may run inside the activation of the component that has to bind this one.
     */
    public synchronized void update() {
        boolean wanted = !closed && inUse.getAsBoolean();
        Cancellable current = registration;
        if (wanted && current == null) {
            registration = parts.provide(type, listener);
        } else if (!wanted && current != null) {
            registration = null;
            current.cancel();
        }
    }

    private synchronized void close() {
        closed = true;
        update();
    }
}
