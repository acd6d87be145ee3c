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
package org.pinion.cluster.joining;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.toolkit.internal.TrustTables;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits peers that have the cluster secret, by a trust record. Any thread; blocks.
 *
 * @spec bundles/cluster/README.md "Admission by secret"
 */
public final class SecretAdmission {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

    private final LocalPeer local;
    private final Part<Quorum> quorum;
    private final TrustTables tables;

    public SecretAdmission(LocalPeer local) {
        this.local = local;
        quorum = local.part(Quorum.class);
        tables = new TrustTables(local.parts());
    }

    /** Whether a peer has to be admitted before it is added, as under Raft with {@code admit_by_secret}. Never blocks. */
    public boolean precedesJoin() {
        ClusterConfig config = local.part(ClusterConfig.class).now();
        return quorum.now() != null && config != null && config.joining().admitsBySecret();
    }

    /** Admits a peer that asks to join a Raft cluster, if the secret admits it. The leader then decides by the records. */
    public void admitJoining(PeerId peer) {
        JoinState join = local.part(JoinState.class).now();
        // Only a connection proves that the peer has the secret, because the request may come from another one.
        boolean hasSecret = local.part(Secrets.class).get().clusterSecret().isPresent()
                && local.host().get().connections().stream()
                        .anyMatch(connection -> connection.remotePeer().equals(peer));
        if (hasSecret && (join == null || join.waiting().isEmpty()) && mayAdmit(peer)) {
            // The admission may have ended in an entry that this peer has yet to apply.
            Waits.await(
                    local.part(RecordQuorum.class).call(RecordQuorum::catchUp),
                    CATCH_UP_TIMEOUT,
                    "reading the cluster's trust records");
            admit(peer);
        }
    }

    /**
     * Under CRDT, reads the records of a majority, and returns whether that has responded. A partitioned member would otherwise go on admitting
     * after a removal or a follower template. Of two members each knows of both already, and so can still admit the other's replacement.
     */
    boolean catchUpWithMajority() {
        RecordQuorum records = local.part(RecordQuorum.class).now();
        try {
            if (records != null && records.voters() > 2) {
                Waits.await(records.catchUp(), CATCH_UP_TIMEOUT, "reading the cluster's trust records");
            }
            return true;
        } catch (ClusterException e) {
            LOG.info("no peer is admitted until a majority of the members responds: {}", e.getMessage());
            return false;
        }
    }

    /** Whether the admission lasts, and the records neither trust nor distrust a peer. */
    boolean mayAdmit(PeerId peer) {
        return !tables.hasAdmissionEnded() && tables.of(peer).isEmpty();
    }

    /** Writes the record if {@link #mayAdmit} and records can be written. */
    void admit(PeerId writer) {
        if (mayAdmit(writer) && tables.unwritable().isEmpty()) {
            tables.admit(writer, local.id());
            report("PeerAdmitted", writer, "admitted " + writer + ", which has the cluster secret");
        }
    }

    /** Ends the admission for the whole cluster, because a follower has the secret. */
    void endBecauseOf(PeerId follower) {
        String reason = "the follower " + follower + " has the cluster secret";
        tables.endAdmission(reason);
        report("AdmissionEnded", follower, "the secret no longer admits peers, because " + reason);
    }

    private void report(String action, PeerId peer, String message) {
        LOG.info("{}", message);
        // The audit log starts later than this bundle.
        local.part(AuditLog.class).call(log -> {
            log.record(
                    new AuditEntry(Caller.operator("", ""), "local", "cluster", action, peer.toString(), 200, message));
            return CompletableFuture.completedFuture(true);
        });
    }
}
