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
package org.pinion.cluster.placement;

import java.util.function.Predicate;
import org.pinion.cluster.common.ContentRecipientService;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterBoundary;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.part.Part;

/** Decides which peers may be allocated pins at all, before the allocator ranks them. Any thread. */
public final class AllocationEligibility {
    private final Part<TrustPolicy> trust;
    private final ClusterBoundary boundary;
    private final ContentRecipientService recipients;

    public AllocationEligibility(LocalPeer peer) {
        trust = peer.part(TrustPolicy.class);
        recipients = new ContentRecipientService(peer);
        boundary = new ClusterBoundary(peer);
    }

    /** The filter for one allocation. */
    public Predicate<PeerId> filter(ClusterSettings settings) {
        return members().and(byTrust(settings));
    }

    /** The filter for the peers that receive the blocks of a pin that goes everywhere. */
    Predicate<PeerId> members() {
        return boundary.members().and(this::mayGetContent);
    }

    boolean mayGetContent(PeerId peer) {
        return recipients.contains(peer);
    }

    private Predicate<PeerId> byTrust(ClusterSettings settings) {
        return switch (settings.pinOnly()) {
            case ALL -> peer -> true;
            case TRUSTED -> {
                TrustPolicy trust = this.trust.get();
                yield trust::isTrusted;
            }
            case UNTRUSTED -> {
                TrustPolicy trust = this.trust.get();
                yield peer -> !trust.isTrusted(peer);
            }
        };
    }
}
