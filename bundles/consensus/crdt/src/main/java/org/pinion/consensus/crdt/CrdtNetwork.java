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
package org.pinion.consensus.crdt;

import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.PubSub;

/**
 * The network services of this peer.
 *
 * @param host the cluster host
 * @param pubsub publish-subscribe on that host
 * @param exchanges opens a block exchange on that host
 */
record CrdtNetwork(Host host, PubSub pubsub, BlockExchanges exchanges) {}
