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
package org.pinion.consensus.raft.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.TrustedPeers;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.consensus.internal.TrustSource;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.records.RecordListener;

/** Keeps the {@link TrustedPeers} of a Raft peer in step with its records and its configuration of members. Thread-safe. */
public final class RaftTrust implements TrustSource {
    private final TrustedPeers peers;
    private final Supplier<@Nullable Datastore> store;
    private final Supplier<@Nullable List<PeerId>> members;
    private volatile List<PeerId> formerMembers = List.of();

    /**
     * Reads the records if there is a datastore. Blocks on it.
     *
     * @param members supplies null while the engine is not running; the last members then stay trusted
     */
    public RaftTrust(
            PeerId self,
            TrustInForce configured,
            Supplier<@Nullable Datastore> store,
            Supplier<@Nullable List<PeerId>> members) {
        this.store = store;
        this.members = members;
        peers = new TrustedPeers(self, configured);
        reload();
    }

    /** Applies a new value of {@code trusted_peers}. */
    public void configure(TrustInForce listed) {
        peers.configure(listed);
    }

    /** Trusts the members that this peer had before it lost its log, until it gets a configuration again. */
    public void setFormerMembers(List<PeerId> former) {
        formerMembers = former;
    }

    /** Reads the records again. Blocks on the datastore. */
    public void reload() {
        peers.loadInvited(store.get());
    }

    /** Puts a listener that updates the trust before others, so that they see the trust that follows from a change. */
    public List<RecordListener> ahead(List<RecordListener> others) {
        List<RecordListener> all = new ArrayList<>(others.size() + 1);
        all.add((table, key) -> {
            if (TrustRecord.dependsOn(table)) {
                reload();
            }
        });
        all.addAll(others);
        return all;
    }

    /** Throws {@code FORBIDDEN} unless a peer may join and write. */
    public void require(PeerId peer) {
        if (!isTrusted(peer)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "the cluster does not trust " + peer + "; run \"ipfs-cluster-ctl peers trust " + peer
                            + "\" on a member or list it in consensus.raft.trusted_peers in the service.json of every member, and start it"
                            + " with --bootstrap. A new peer can also join with an invitation");
        }
    }

    @Override
    public TrustInForce inForce() {
        if (!peers.inForce().everybody()) {
            synchronized (this) { // An older list of members must not replace a newer one.
                List<PeerId> current = members.get();
                if (current != null) {
                    peers.setMembers(current.isEmpty() ? formerMembers : current);
                }
            }
        }
        return peers.inForce();
    }

    @Override
    public void trust(PeerId peer) {
        peers.trust(peer);
    }

    @Override
    public void distrust(PeerId peer) {
        peers.distrust(peer);
    }
}
