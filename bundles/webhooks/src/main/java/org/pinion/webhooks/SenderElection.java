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
package org.pinion.webhooks;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Chooses the one peer that sends. The sender keeps its role while it answers, because it knows best what was delivered. If
 * nobody has the role for a while, the lowest ID among the peers that answer takes it in a new term. Of two senders, the one
 * with the later term stays, and then the one with the lower ID. No quorum is needed, so problems are reported also when the
 * consensus is stuck. No I/O; for the lane.
 */
final class SenderElection {
    /** Covers a slow answer, and the time that a peer needs to find the others after its start. */
    static final Duration GRACE = Duration.ofSeconds(10);

    private static final Comparator<PeerId> BY_ID = Comparator.comparing(PeerId::toString);

    private final PeerId self;
    private @Nullable PeerId sender;
    private long term;
    private long notBeforeNanos;

    SenderElection(PeerId self, long nowNanos) {
        this.self = self;
        notBeforeNanos = nowNanos + GRACE.toNanos();
    }

    boolean isSending() {
        return Objects.equals(self, sender);
    }

    /** The sender, if it is another peer that answered the last round. */
    Optional<PeerId> otherSender() {
        return isSending() ? Optional.empty() : Optional.ofNullable(sender);
    }

    /** The term in which this peer sends; 0 if it does not. */
    long claim() {
        return isSending() ? term : 0;
    }

    /**
     * Takes the result of a round.
     *
     * @param others the {@link #claim} of each other peer that answered and has targets
     */
    void update(Map<PeerId, Long> others, long nowNanos) {
        Map<PeerId, Long> claims = new HashMap<>(others);
        claims.put(self, claim());
        Map.Entry<PeerId, Long> best = Collections.min(
                claims.entrySet(),
                Map.Entry.<PeerId, Long>comparingByValue().reversed().thenComparing(Map.Entry::getKey, BY_ID));
        if (best.getValue() > 0) {
            sender = best.getKey();
            term = best.getValue();
            notBeforeNanos = nowNanos + GRACE.toNanos();
        } else if (best.getKey().equals(self) && nowNanos - notBeforeNanos >= 0) {
            sender = self;
            term++;
        } else {
            sender = null;
        }
    }
}
