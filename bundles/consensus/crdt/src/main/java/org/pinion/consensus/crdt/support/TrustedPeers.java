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

import java.util.HashMap;
import java.util.Map;
import org.pinion.consensus.common.RecordRows;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.TrustInForce;
import org.pinion.spi.consensus.TrustRecord;
import org.pinion.spi.consensus.TrustSource;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The trusted peers: this peer, the configured ones, those with a trust record, and those added at run time. Thread-safe. */
public final class TrustedPeers implements TrustSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");

    private final PeerId self;

    /** Orders the reads of the records. It is a lock of its own, so that the other changes never wait for the disk. */
    private final Object loading = new Object();

    private final Map<PeerId, Boolean> atRunTime = new HashMap<>();
    private TrustInForce configured;
    private Map<PeerId, Boolean> recorded = Map.of();
    private volatile TrustInForce inForce;

    public TrustedPeers(PeerId self, CrdtSettings settings) {
        this.self = self;
        configured = new TrustInForce(settings.trustAll(), settings.trustedPeers());
        inForce = TrustInForce.derive(self, configured, recorded, atRunTime);
    }

    /** Applies the trusted peers of new settings. */
    public void configure(CrdtSettings settings) {
        change(() -> configured = new TrustInForce(settings.trustAll(), settings.trustedPeers()));
    }

    /** Reads the trust in invited peers from the cluster records. Blocks on the datastore. */
    public void loadInvited(Datastore store) {
        try {
            synchronized (loading) {
                Map<PeerId, Boolean> read = TrustRecord.readInForce(table -> RecordRows.records(store, table, ""));
                change(() -> recorded = read);
            }
        } catch (CorruptDataException e) {
            // A damaged record must not keep the pin set from opening.
            LOG.error(
                    "cannot read which invited peers are trusted: {}; list them in consensus.crdt.trusted_peers",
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
        inForce = TrustInForce.derive(self, configured, recorded, atRunTime);
    }
}
