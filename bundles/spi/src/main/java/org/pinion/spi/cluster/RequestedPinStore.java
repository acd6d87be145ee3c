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
 * Writes and removes pins as {@link Pinset} does, with its threads and errors. A bundle that keeps pins for others uses {@link
 * org.pinion.spi.owner.PinOwners} instead.
 */
@ProviderType
public interface RequestedPinStore {
    /** Adds a pin, or replaces the operator's terms of it. */
    CompletionStage<Pin> write(Pin pin);

    /** Removes a pin with its shards. */
    CompletionStage<Pin> remove(Cid cid);

    /** The CID that a path leads to, unless a denylist blocks the path. */
    CompletionStage<Cid> resolve(String path);

    /** The time to compare expiries with. It lags behind this peer's clock while that is ahead of the other peers'. */
    Instant expiryClock();
}
