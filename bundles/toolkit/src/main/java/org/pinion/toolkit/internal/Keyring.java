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
package org.pinion.toolkit.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pinion.ipld.multiformats.PeerId;

/**
 * The sealing secrets behind {@link org.pinion.spi.access.internal.Sealer}, for the features that need to know which peers have them. It is
 * registered and blocks as that service does. A secret's ID reveals nothing about the secret.
 */
public interface Keyring {
    /** What an operator does about members that do not exchange sealing secrets. */
    String REMEDY = "list your peers in consensus.crdt.trusted_peers instead of \"*\", or set the same"
            + " names.publisher.secret on all of them, in service.json";

    /** What an operator does about a sealing secret that no peer has. */
    String RECOVERY = "if no peer has the sealing secret, add the recovery secret as a line to pinion/name-secrets of"
            + " one peer and restart it";

    /** The IDs of this peer's secrets. */
    Set<String> ids();

    /** Encrypts a value with a generated secret and with the configured one, and returns the results by the secrets' IDs. */
    Map<String, byte[]> sealWithEach(byte[] plaintext, byte[] context);

    /** Decrypts a result of {@link #sealWithEach}; empty if this peer has none of its secrets, or if it is damaged. */
    Optional<byte[]> openAny(Map<String, byte[]> sealed, byte[] context);

    /** Whether the secrets of a value lack the configured one, include none that the recovery secret opens, or include a rotated one. */
    boolean needsResealing(Set<String> ids);

    /** The IDs of this peer's secrets that a rotation has replaced. They still open values, but must not be left on any. */
    Set<String> rotatedIds();

    /** Exchanges secrets with the live members now; blocks for a few seconds at most. */
    void exchange();

    /** The other members as of the last exchange, without those that are known to keep no secrets, such as followers. */
    List<Holder> others();

    /** Exchanges secrets, and says what the cluster would lose with a member and how to prevent that; empty if nothing. */
    Optional<String> lossOnRemoval(PeerId peer);

    /**
     * What is known about another member.
     *
     * @param ids the IDs of its secrets; for a member that is not online, those that it has recorded
     * @param online whether it is alive and answered the last exchange
     * @param receives whether it has or will get the secrets of this peer
     */
    record Holder(PeerId peer, Set<String> ids, boolean online, boolean receives) {
        /** Copies the set. */
        public Holder {
            ids = Set.copyOf(ids);
        }
    }
}
