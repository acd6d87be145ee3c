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
package org.pinion.spi.replication;

import java.util.List;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;

/**
 * The permission to push blocks to one IPFS node once.
 *
 * @param node the node that issued it
 * @param addresses where that node listens, without {@code /p2p}; only the first 32 are kept
 * @param secret a random text that the sender presents, of at most 64 characters
 */
public record PushTicket(PeerId node, List<Multiaddr> addresses, String secret) {

    private static final int MAX_ADDRESSES = 32;
    private static final int MAX_SECRET_CHARS = 64;

    /** Checks the secret and copies the addresses. */
    public PushTicket {
        if (secret.isEmpty() || secret.length() > MAX_SECRET_CHARS) {
            throw new IllegalArgumentException("the secret of a push ticket has " + secret.length()
                    + " characters, expected 1 to " + MAX_SECRET_CHARS);
        }
        addresses = List.copyOf(addresses.subList(0, Math.min(addresses.size(), MAX_ADDRESSES)));
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "push ticket of " + node;
    }
}
