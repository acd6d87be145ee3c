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
package org.pinion.access.keyring.sealing;

import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.TrustTables;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;

/**
 * Decides with which peers secrets are exchanged. Having the cluster secret is not enough, because followers have it too. Any
 * thread; may block on the disk.
 */
final class SecretRecipients {

    private final Part<TrustPolicy> trust;
    private final Part<Consensus> consensus;
    private final TrustTables invited;
    private final TableRows<String> inviters;

    SecretRecipients(Parts parts) {
        trust = parts.of(TrustPolicy.class);
        consensus = parts.of(Consensus.class);
        invited = new TrustTables(parts);
        inviters = Table.of(TrustRecord.INVITERS_TABLE, RowCodec.TEXT).open(parts);
    }

    /** Whether the peer is listed as trusted, has joined by invitation or issued one, or is a Raft member. */
    boolean includes(PeerId peer) {
        TrustPolicy policy = trust.get();
        if (!policy.isTrusted(peer) || !TrustInForce.trustsEverybody(policy)) {
            return policy.isTrusted(peer);
        }
        Consensus running = consensus.get();
        if (!(running instanceof NamedCluster)) {
            return running instanceof Quorum && running.peers().contains(peer);
        }
        return invited.of(peer).orElseGet(() -> inviters.contains(peer.toString()));
    }
}
