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
/**
 * A small public IPFS network in one process, and the scenarios that a node has to master in it.
 *
 * <p>The peers use Pinion's host as their transport, but speak the DHT and bitswap through code of their own, so a
 * mistake in the product is not mirrored here. Users of this package need {@code org.pinion.libp2p.host} and {@code
 * protobuf-java} on their class path.
 */
@NullMarked
package org.pinion.itests.testkit.crowd;

import org.jspecify.annotations.NullMarked;
