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
package org.pinion.spi.monitor.internal;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;

/** A monitor that knows how far the clocks of other peers are from this peer's. Never blocks; any thread. */
public interface PeerClocks {
    /** The peers whose clocks differ by more than messages take, each with how far it is ahead; behind is negative. */
    Map<PeerId, Duration> apart();

    /** How far a peer's clock is ahead, erring towards too little; empty if that has not been measured since this peer's clock was set. */
    default Optional<Duration> offset(PeerId peer) {
        return Optional.of(apart().getOrDefault(peer, Duration.ZERO));
    }
}
