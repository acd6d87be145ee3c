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

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A part of a feature that is built by the first row, setting or request that needs it. Until then its classes are not loaded, and its
 * jobs do not exist. Thread-safe.
 *
 * @param <T> the part
 */
public final class Dormant<T> {
    private final Supplier<T> factory;
    private volatile @Nullable T built;

    /** The factory runs under a lock, so it must not wait for other components. If it fails, the next use calls it again. */
    public Dormant(Supplier<T> factory) {
        this.factory = factory;
    }

    /** Returns the part, and builds it if this is its first use. */
    public T get() {
        T part = built;
        return part == null ? build() : part;
    }

    private synchronized T build() {
        T part = built;
        if (part == null) {
            part = factory.get();
            built = part;
        }
        return part;
    }

    /** The part if it has been built, for problems and metrics, which must not count as a use. Never blocks. */
    public Optional<T> ifBuilt() {
        return Optional.ofNullable(built);
    }
}
