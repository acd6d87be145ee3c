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
package org.pinion.spi.consensus.internal;

import java.util.concurrent.CompletionStage;
import org.pinion.spi.consensus.QuorumState;

/** Tells how the members stand. Registered by a consensus component with a leader; others have no such service. Any thread. */
@FunctionalInterface
public interface Quorum {
    /** Asks every member; those that do not answer within some seconds are told with the reason. */
    CompletionStage<QuorumState> state();
}
