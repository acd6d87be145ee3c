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
package org.pinion.spi.datastore.internal;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;

/** Turns the faults of an open store into problems. Any thread. */
public final class StoreFaults {
    /** The code of the problem that writes fail. A peer is not ready while its datastore reports it. */
    public static final String UNWRITABLE = "datastore-unwritable";

    /** The code of the problem that a file of the store has corrupt data which no write replaces. */
    public static final String CORRUPT = "datastore-corrupt";

    private final LastingProblem unwritable;
    private final LastingProblem corrupt;

    /** Takes the time from {@code executors}. */
    public StoreFaults(Executors executors) {
        unwritable = new LastingProblem(UNWRITABLE, Duration.ZERO, executors);
        corrupt = new LastingProblem(CORRUPT, Duration.ZERO, executors);
    }

    /** The problem for the failure that keeps the store from writing; none if that is null. */
    public List<Problem> unwritable(@Nullable String failure) {
        return unwritable.look(
                failure == null
                        ? null
                        : failure + "; " + IoCause.ofMessage(failure).advice()
                                + ". The datastore is reopened when that takes writes");
    }

    /** The problem for a description of corrupt files; none if that is null. */
    public List<Problem> corrupt(@Nullable String damage) {
        return corrupt.look(
                damage == null
                        ? null
                        : damage + "; check the disk, then stop the peer and run \"" + Salvageable.COMMAND + "\"");
    }

    /** Whether the system has refused a write for lack of space or of quota. The launcher makes its messages English. */
    public static boolean isOutOfSpace(Throwable failure) {
        return IoCause.of(failure).isOutOfSpace();
    }
}
