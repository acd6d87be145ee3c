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
package org.pinion.spi.config.internal;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;

/**
 * The consensus section of a running peer, for a {@link org.pinion.spi.consensus.internal.ConsensusSwap}. An engine is named by its key in
 * service.json, {@code crdt} or {@code raft}. Any thread; methods block, and fail with a {@link org.pinion.spi.ClusterException}.
 */
public interface ConsensusSettings {
    /** The engine that is configured now. */
    String engine();

    /** Why this peer cannot change to an engine, with the next step; empty if it can. */
    Optional<String> obstacle(String target);

    /** Starts the bundle of an engine but not its component, and returns the properties that the component has or would get. */
    Map<String, Object> load(String engine);

    /**
     * Starts the component of an engine, and then stops the present one. It does nothing if that engine is configured already.
     *
     * @param members are added to the trusted peers, which the new section takes from the old one
     * @param clusterName the name of a CRDT cluster
     */
    void activate(String target, List<PeerId> members, String clusterName);

    /** Writes the consensus section to service.json. Other unsaved changes stay unsaved. */
    void save() throws IOException;
}
