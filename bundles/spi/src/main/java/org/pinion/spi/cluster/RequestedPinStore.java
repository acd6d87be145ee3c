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
package org.pinion.spi.cluster;

import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;

/**
 * Writes the pins that result from users' requests, without consulting {@link org.pinion.spi.access.RequestedPins}. Only the
 * provider of that service uses it. Threads and errors are those of {@link Pinset}.
 */
@ProviderType
public interface RequestedPinStore {
    /** Adds or replaces a pin. An existing pin keeps its holders unless the new one has allocations or another replication. */
    CompletionStage<Pin> write(Pin pin);

    /** Removes a pin with its shards. */
    CompletionStage<Pin> remove(Cid cid);

    /** The CID that a path leads to, unless a denylist blocks the path. */
    CompletionStage<Cid> resolve(String path);

    /** The time to compare expiries with. It lags behind this peer's clock while that is ahead of the other peers'. */
    Instant expiryClock();
}
