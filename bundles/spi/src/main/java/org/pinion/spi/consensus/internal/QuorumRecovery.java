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

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Ends the wait for a majority that is gone for good. Registered by a consensus component with a leader. The stages fail with {@code BAD_REQUEST}
 * if a majority responds, or if the others have gone on without this peer. Any thread.
 */
public interface QuorumRecovery {
    /** The members that {@link #recover} would leave out, because they do not respond. */
    CompletionStage<List<PeerId>> lostMembers();

    /** Makes the members that respond the only ones, and completes with the others once there is a leader. */
    CompletionStage<List<PeerId>> recover();
}
