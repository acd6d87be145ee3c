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

import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.TrustPolicy;

/**
 * A {@link TrustPolicy} that states its whole trust as a value, so that callers can cache what they derive from it. It is registered as a
 * {@code TrustPolicy}. Never blocks; any thread.
 */
public interface TrustSource extends TrustPolicy {
    /** The current trust. It is read for every pin, so return the same instance until the trust changes. */
    TrustInForce inForce();

    @Override
    default boolean isTrusted(PeerId peer) {
        return inForce().includes(peer);
    }
}
