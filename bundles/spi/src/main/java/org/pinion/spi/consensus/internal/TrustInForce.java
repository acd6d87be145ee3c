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

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.TrustPolicy;

/**
 * The peers whose writes and calls a peer accepts at one moment. Immutable.
 *
 * @param everybody whether every peer is trusted, so that distrust has no effect
 * @param peers the trusted peers otherwise
 */
public record TrustInForce(boolean everybody, Set<PeerId> peers) {
    /** The trust with {@code "*"} in {@code trusted_peers}. */
    public static final TrustInForce EVERYBODY = new TrustInForce(true, Set.of());

    /** No key has this ID, so nobody can have listed it. */
    private static final PeerId UNLISTED =
            PeerId.ofBytes(Multihash.sha256(new byte[0]).bytes());

    /** Copies the set. */
    public TrustInForce {
        peers = Set.copyOf(peers);
    }

    /**
     * Derives the trust of a peer, which always trusts itself. A record overrides the settings, and a distrust from any source overrides
     * every grant except {@code "*"}.
     *
     * @param configured what {@code trusted_peers} says
     * @param recorded the result of {@link TrustRecord#inForce}
     * @param atRunTime true for each peer after {@link TrustPolicy#trust}, and false after {@link TrustPolicy#distrust}
     */
    public static TrustInForce derive(
            PeerId self, TrustInForce configured, Map<PeerId, Boolean> recorded, Map<PeerId, Boolean> atRunTime) {
        if (configured.everybody) {
            return EVERYBODY;
        }
        Set<PeerId> peers = new HashSet<>(configured.peers);
        peers.addAll(recorded.keySet());
        peers.addAll(atRunTime.keySet());
        peers.removeIf(peer -> !recorded.getOrDefault(peer, true) || !atRunTime.getOrDefault(peer, true));
        peers.add(self);
        return new TrustInForce(false, peers);
    }

    /**
     * Whether a policy trusts everybody, as a {@link TrustSource} states it. A plain policy can only be asked about an ID that nobody has;
     * assuming that it has a list would hand secrets to every peer. Never blocks.
     */
    public static boolean trustsEverybody(TrustPolicy policy) {
        return policy instanceof TrustSource source ? source.inForce().everybody : policy.isTrusted(UNLISTED);
    }

    /** Whether a peer is trusted. */
    public boolean includes(PeerId peer) {
        return everybody || peers.contains(peer);
    }
}
