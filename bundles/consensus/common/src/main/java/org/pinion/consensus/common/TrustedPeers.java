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
package org.pinion.consensus.common;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.consensus.internal.TrustSource;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The trusted peers under either consensus: this peer, the configured ones, those with a trust record, those added at run time, and the
 * members of a Raft configuration. Thread-safe.
 */
public final class TrustedPeers implements TrustSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.common");

    private final PeerId self;
    /** Orders the reads of the records. It is a lock of its own, so that the other changes never wait for the disk. */
    private final Object loading = new Object();

    private final Map<PeerId, Boolean> atRunTime = new HashMap<>();
    private TrustInForce configured;
    private Map<PeerId, Boolean> recorded = Map.of();
    private volatile List<PeerId> members = List.of();
    private volatile TrustInForce inForce;

    /** Starts with the value of {@code trusted_peers}, and without records. */
    public TrustedPeers(PeerId self, TrustInForce configured) {
        this.self = self;
        this.configured = configured;
        inForce = TrustInForce.derive(self, configured, recorded, atRunTime);
    }

    /** Reads {@code trusted_peers} from the section of a consensus. */
    public static TrustInForce listedIn(SectionValues section) {
        List<String> listed = section.texts("trusted_peers");
        return listed.contains("*")
                ? TrustInForce.EVERYBODY
                : new TrustInForce(false, listed.stream().map(PeerId::parse).collect(Collectors.toSet()));
    }

    /** Applies a new value of {@code trusted_peers}. */
    public void configure(TrustInForce listed) {
        change(() -> configured = listed);
    }

    /** Trusts the members of a Raft configuration whatever the other sources say, because a quorum may depend on them. */
    public void setMembers(List<PeerId> current) {
        if (!current.equals(members)) {
            change(() -> members = List.copyOf(current));
        }
    }

    /** Reads the trust in invited peers from the cluster records, unless the datastore is absent. Blocks on the datastore. */
    public void loadInvited(@Nullable Datastore store) {
        if (store == null) {
            return;
        }
        try {
            synchronized (loading) {
                Map<PeerId, Boolean> read = TrustRecord.readInForce(table -> RecordRows.records(store, table, ""));
                change(() -> recorded = read);
            }
        } catch (CorruptDataException e) {
            // A damaged record must not keep the pin set from opening.
            LOG.error(
                    "cannot read which invited peers are trusted: {}; list them in the trusted_peers of the consensus in service.json",
                    e.getMessage());
        }
    }

    @Override
    public TrustInForce inForce() {
        return inForce;
    }

    @Override
    public void trust(PeerId peer) {
        change(() -> atRunTime.put(peer, true));
    }

    @Override
    public void distrust(PeerId peer) {
        change(() -> atRunTime.put(peer, false));
    }

    private synchronized void change(Runnable ofAnInput) {
        ofAnInput.run();
        TrustInForce derived = TrustInForce.derive(self, configured, recorded, atRunTime);
        Set<PeerId> peers = new HashSet<>(derived.peers());
        TrustInForce next = !derived.everybody() && peers.addAll(members) ? new TrustInForce(false, peers) : derived;
        // Callers cache by the instance.
        if (!next.equals(inForce)) {
            inForce = next;
        }
    }
}
