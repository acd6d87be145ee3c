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
package org.pinion.spi.config.internal;

import java.io.IOException;
import java.util.List;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PrivateKey;

/** The invited peer's side of an invitation; found by {@code ServiceLoader}. Blocks for less than a minute. */
@FunctionalInterface
public interface InvitationRedeemer {
    /**
     * Connects to the inviting peer and uses the invitation. The same identity may repeat this until the invitation expires.
     *
     * @param invitation as the user gave it; white space and the quote marks of mail programs are ignored
     * @param beforeUse runs when the inviting peer is connected; if it throws, the invitation stays unused
     * @return the document of {@link MemberTemplates}
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if the invitation is malformed or was refused;
     *     {@code UNAVAILABLE} if another attempt may succeed. After {@code beforeUse} has run, that attempt needs the same identity
     */
    String redeem(String invitation, PrivateKey identity, Step beforeUse) throws IOException;

    /** The addresses of the inviting peer in an invitation that was redeemed; each ends in {@code /p2p}. */
    default List<Multiaddr> addressesIn(String invitation) {
        return List.of();
    }

    /** An action of the caller. */
    @FunctionalInterface
    interface Step {
        /** Runs on the caller's thread. */
        void run() throws IOException;
    }
}
