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
package org.pinion.ipfsconnector.embedded.push;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.pinion.common.RandomBytes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** The tickets that this node has issued and that are still unused. Thread-safe. */
final class PushTickets {

    static final Duration LIFETIME = Duration.ofSeconds(30);
    static final int MAX_UNUSED = 1024;

    private static final int SECRET_BYTES = 24;

    private final LongSupplier nanoTime;
    private final Map<String, Grant> bySecret = new HashMap<>();

    private record Grant(PeerId sender, long issuedNanos) {}

    PushTickets(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** A text that cannot be guessed. */
    static String newSecret() {
        return RandomBytes.hex(SECRET_BYTES);
    }

    /** Returns the secret of a new ticket. */
    synchronized String issue(PeerId sender) {
        expire();
        if (bySecret.size() >= MAX_UNUSED) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    MAX_UNUSED + " push tickets are unused, which is the limit; try again in " + LIFETIME.toSeconds()
                            + " s");
        }
        String secret = newSecret();
        bySecret.put(secret, new Grant(sender, nanoTime.getAsLong()));
        return secret;
    }

    /** Uses up a ticket; false if it is unknown, used, expired or another node's. */
    synchronized boolean redeem(String secret, PeerId sender) {
        expire();
        Grant grant = bySecret.get(secret);
        return grant != null && grant.sender().equals(sender) && bySecret.remove(secret, grant);
    }

    synchronized boolean isEmpty() {
        return bySecret.isEmpty();
    }

    private void expire() {
        long now = nanoTime.getAsLong();
        bySecret.values().removeIf(grant -> now - grant.issuedNanos() > LIFETIME.toNanos());
    }
}
