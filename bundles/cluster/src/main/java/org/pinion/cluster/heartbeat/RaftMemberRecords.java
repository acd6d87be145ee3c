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

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.TrustTables;

/**
 * Repeats Raft's configuration in the cluster records, so that they name the same members and trusted peers under CRDT. Only the leader
 * writes, because only its configuration is known to be current. {@link #write} is confined to the job of the {@link MemberList}, and blocks.
 *
 * @spec bundles/cluster/README.md "Members under Raft"
 */
final class RaftMemberRecords {
    private final PeerId self;
    private final Part<Consensus> consensus;
    private final MemberTables tables;
    private final TrustTables trust;

    /** The members at the last complete write of this leadership. */
    private volatile List<PeerId> written = List.of();

    RaftMemberRecords(LocalPeer peer, MemberTables tables) {
        self = peer.id();
        consensus = peer.part(Consensus.class);
        this.tables = tables;
        trust = new TrustTables(peer.parts());
    }

    /** Whether this peer leads, and has not recorded the present members. Any thread; never blocks. */
    boolean isDue() {
        Consensus raft = consensus.now();
        return raft != null && leads(raft) && !raft.peers().equals(written);
    }

    /**
     * Writes the rows that are missing or outdated, if this peer leads.
     *
     * @param returned the removed peers that have pinged from another run since their removal
     */
    void write(ClusterMembership now, Map<PeerId, KnownPeer> known, Set<PeerId> returned) {
        Consensus raft = consensus.get();
        written = List.of();
        boolean led = leads(raft);
        // An engine that is restarting lists only this peer.
        List<PeerId> members = raft.peers();
        if (!led || !leads(raft) || tables.unwritable().isPresent()) {
            return;
        }
        Map<PeerId, MemberTables.Row> rows = tables.members();
        rows.keySet().stream().filter(peer -> !members.contains(peer)).forEach(tables::delete);
        Map<PeerId, MemberTables.Removal> removals = tables.removals();
        for (PeerId member : members) {
            MemberTables.Removal removal = removals.get(member);
            if (removal != null && returned.contains(member) && (now.trustsEverybody() || !removal.distrusted())) {
                tables.readmit(member, now.trustsEverybody());
            }
            KnownPeer peer = member.equals(self)
                    ? new KnownPeer(now.of(self).name(), MemberProfile.Role.WRITER.text(), false, null)
                    : known.getOrDefault(member, KnownPeer.UNKNOWN);
            // As under CRDT, a peer that has always been alone has no rows.
            if (members.size() > 1 && peer.is(MemberProfile.Role.WRITER)) {
                record(member, new MemberTables.Row(peer.name(), peer.role()), rows.get(member));
            } else if (peer.is(MemberProfile.Role.FOLLOWER) && rows.containsKey(member)) {
                tables.delete(member);
            }
        }
        written = members;
    }

    private void record(PeerId member, MemberTables.Row row, MemberTables.@Nullable Row stored) {
        if (!row.equals(stored)) {
            tables.put(member, row);
        }
        if (trust.of(member).isEmpty()) {
            trust.trust(member);
        }
    }

    private boolean leads(Consensus raft) {
        return raft.leader().filter(self::equals).isPresent();
    }
}
