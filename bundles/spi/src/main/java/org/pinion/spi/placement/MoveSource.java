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
package org.pinion.spi.placement;

import java.util.Optional;

/**
 * Registered as a service, it proposes moves that no fault demands, such as those of a rebalance. The
 * {@link ReplicaController} asks it only on the controlling peer, and only for the capacity that repairs and drains leave. Calls
 * come one at a time, on a thread that may block briefly.
 */
public interface MoveSource {
    /** The reason that status and metrics give for its moves, such as {@code rebalance}. Constant. */
    String reason();

    /** Takes the next move; empty if there is none now. Call {@link ReplicaController#wake} when there are more. */
    Optional<Move> next();

    /**
     * Reports the end of a move that {@link #next} returned. A controller that stops reports nothing.
     *
     * @param moved false if the move was given up, for example because the pin changed or the target failed
     */
    void finished(Move move, boolean moved);
}
