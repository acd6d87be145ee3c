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
package org.pinion.libp2p.api;

import org.jspecify.annotations.Nullable;

/**
 * What a routing needs, beyond its {@link RoutingSettings}, to take part in the public DHT.
 *
 * @param records where a server keeps the records of other peers; null keeps them in memory, within smaller bounds. With
 *     a store, {@link RoutingSettings.Mode#AUTO} serves only while the store accepts writes
 * @param expectsWan whether the host is configured to join the public DHT. If so, {@link Routing#provide} does not count
 *     peers of the LAN DHT even before the first public peer has been reached
 */
public record DhtOptions(@Nullable RecordStore records, boolean expectsWan) {
    /** Records in memory, and no expectation of the public DHT. */
    public static final DhtOptions DEFAULT = new DhtOptions(null, false);
}
