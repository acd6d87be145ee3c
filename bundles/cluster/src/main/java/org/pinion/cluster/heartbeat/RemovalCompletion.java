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
package org.pinion.cluster.heartbeat;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.MemberAgreement;

/**
 * Writes the rows that a crash has kept a removal from writing. They would outlast a removal that is lifted or reverted, so it waits until
 * all members agree on the removals. Confined to the job of the {@link MemberList}.
 */
final class RemovalCompletion {
    /** Lets a {@code peers rm} or {@code peers trust} that is still running finish its own writes. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Executors executors;
    private final Part<MemberAgreement> agreement;
    private final MemberTables tables;
    private final Map<PeerId, Long> agreedNanos = new HashMap<>();

    RemovalCompletion(LocalPeer peer, MemberTables tables) {
        executors = peer.executors();
        agreement = peer.part(MemberAgreement.class);
        this.tables = tables;
    }

    /** Completes the removals that are due, and returns whether any was incomplete. Blocks. */
    boolean step() {
        Map<PeerId, MemberTables.Removal> incomplete = tables.incomplete();
        MemberAgreement members = agreement.now();
        if (incomplete.isEmpty()
                || members == null
                || !members.isComplete()
                || tables.unwritable().isPresent()) {
            agreedNanos.clear();
        } else {
            long now = executors.nanoTime();
            agreedNanos.keySet().retainAll(incomplete.keySet());
            incomplete.forEach((peer, removal) -> {
                if (now - agreedNanos.computeIfAbsent(peer, first -> now) >= PATIENCE.toNanos()) {
                    tables.complete(peer, removal);
                }
            });
        }
        return !incomplete.isEmpty();
    }
}
