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

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A service of each component of an engine, through which a swap stops and starts it. Any thread. */
public interface SwappableEngine {
    /** The engine's key in service.json. */
    String engine();

    /** Starts or stops the engine as the {@link EngineRow} says now, and completes when that is done. Never blocks. */
    CompletionStage<Void> refresh();

    /** Sends the other members what this peer has acknowledged but is still collecting into a batch. Never blocks. */
    default void flush() {}

    /** What the engine is still busy with, as words that follow the peer's name; empty if it runs and has caught up. May block on the disk. */
    Optional<String> pendingWork();
}
