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

import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;

/** Derives the settings of an invited peer from the running peer. Any thread; never blocks. */
@FunctionalInterface
public interface MemberTemplates {
    /**
     * Creates the JSON document from which {@link ConfigFiles} writes a peer's files. It contains the cluster secret.
     *
     * @param trust changes to the configured list of trusted peers: true adds a peer and false removes it
     * @param peers the members' addresses, each with its peer ID; those of this peer first
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if this peer is a follower or has a third-party consensus
     */
    String create(Map<PeerId, Boolean> trust, List<Multiaddr> peers);
}
