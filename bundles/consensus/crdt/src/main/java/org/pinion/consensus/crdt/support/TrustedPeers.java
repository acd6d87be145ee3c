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
package org.pinion.consensus.crdt.support;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.consensus.common.RecordRows;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.TrustRecord;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The trusted peers: this peer, the configured ones, those with a trust record, and those added at run time. Thread-safe. */
public final class TrustedPeers implements TrustPolicy {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");

    private final PeerId self;
    private final Set<PeerId> added = ConcurrentHashMap.newKeySet();
    private final Set<PeerId> removed = ConcurrentHashMap.newKeySet();
    private volatile CrdtSettings settings;
    private volatile Map<PeerId, Boolean> invited = Map.of();

    public TrustedPeers(PeerId self, CrdtSettings settings) {
        this.self = self;
        this.settings = settings;
    }

    /** Applies the trusted peers of new settings. */
    public void configure(CrdtSettings newSettings) {
        settings = newSettings;
    }

    /** Reads the trust in invited peers from the cluster records. Blocks on the datastore. */
    public synchronized void loadInvited(Datastore store) {
        try {
            invited = TrustRecord.readInForce(table -> RecordRows.records(store, table, ""));
        } catch (CorruptDataException e) {
            // A damaged record must not keep the pin set from opening.
            LOG.error(
                    "cannot read which invited peers are trusted: {}; list them in consensus.crdt.trusted_peers",
                    e.getMessage());
        }
    }

    @Override
    public boolean isTrusted(PeerId peer) {
        CrdtSettings now = settings;
        return peer.equals(self)
                || now.trustAll()
                || (invited.getOrDefault(
                                peer, added.contains(peer) || now.trustedPeers().contains(peer))
                        && !removed.contains(peer));
    }

    @Override
    public void trust(PeerId peer) {
        removed.remove(peer);
        added.add(peer);
    }

    @Override
    public void distrust(PeerId peer) {
        added.remove(peer);
        removed.add(peer);
    }
}
