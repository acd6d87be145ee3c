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
package org.pinion.libp2p.host.pnet;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.libp2p.api.NetworkSecret;

/** The keys of a host's private network: one to dial with, and more that it accepts during a rotation. Any thread. */
public final class Keyring {
    /** The primary key comes first. Empty in the public network. */
    private volatile List<NetworkSecret> keys;

    /** {@code secret} is null in the public network. */
    public Keyring(@Nullable NetworkSecret secret) {
        keys = secret == null ? List.of() : List.of(secret);
    }

    /**
     * Replaces the keys.
     *
     * @throws UnsupportedOperationException in the public network
     */
    public void set(NetworkSecret primary, List<NetworkSecret> alsoAccepted) {
        if (keys.isEmpty()) {
            throw new UnsupportedOperationException("a host that started without a network secret cannot get one");
        }
        List<NetworkSecret> all = new ArrayList<>(List.of(primary));
        all.addAll(alsoAccepted);
        keys = List.copyOf(all);
    }

    /** The key to dial with; null in the public network. */
    public @Nullable NetworkSecret primary() {
        List<NetworkSecret> now = keys;
        return now.isEmpty() ? null : now.get(0);
    }

    /** All accepted keys, beginning with the primary one. */
    public List<NetworkSecret> accepted() {
        return keys;
    }
}
