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
package org.pinion.toolkit.internal;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.TrustRecord;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;

/** The records that say which peers a CRDT cluster trusts, and whether its secret admits more. Any thread; blocks as {@link TableRows} does. */
public final class TrustTables {
    /** Any other value than "trusted" withdraws the trust, so only a row whose key is no peer ID is unreadable. */
    private static final Table<TrustRecord> PEERS = Table.of(
                    TrustRecord.TABLE,
                    RowCodec.<TrustRecord>text(
                            row -> row.trusted() ? "trusted" : "distrusted",
                            (key, text) -> new TrustRecord(PeerId.parse(key), text.equals("trusted"))))
            .skipUnreadable();

    private static final Table<String> ADMISSION = Table.of(TrustRecord.ADMISSION_TABLE, RowCodec.TEXT);

    /** No key has this ID, so nobody can have listed it. */
    public static final PeerId STRANGER =
            PeerId.ofBytes(Multihash.sha256(new byte[0]).bytes());

    private final TableRows<TrustRecord> peers;
    private final TableRows<String> admission;

    /** Opens the tables until the parts are closed. */
    public TrustTables(Parts parts) {
        peers = PEERS.open(parts);
        admission = ADMISSION.open(parts);
    }

    /** Whether a policy trusts everybody, so that these records have no effect on it. Never blocks. */
    public static boolean trustsEverybody(TrustPolicy policy) {
        return policy.isTrusted(STRANGER);
    }

    /** Whether a peer's record trusts it; empty if it has none. */
    public Optional<Boolean> of(PeerId peer) {
        return peers.get(peer.toString()).map(TrustRecord::trusted);
    }

    /** Whether each peer that has a record is trusted. */
    public Map<PeerId, Boolean> peers() {
        Map<PeerId, Boolean> all = new TreeMap<>();
        peers.scan("").forEach(row -> all.put(row.peer(), row.trusted()));
        return all;
    }

    /** Grants or withdraws the trust in a peer. */
    public void set(PeerId peer, boolean trusted) {
        peers.put(peer.toString(), new TrustRecord(peer, trusted));
    }

    /** Trusts a peer. The admitting member gets a record first if it has none, as a founder has not. */
    public void admit(PeerId peer, PeerId member) {
        if (!peers.contains(member.toString())) {
            set(member, true);
        }
        set(peer, true);
    }

    /** Whether the secret is known to peers that are no members. */
    public boolean hasAdmissionEnded() {
        return admission.contains(TrustRecord.ADMISSION_ENDED);
    }

    /** Ends the admission by secret for the whole cluster. The first reason is kept. */
    public void endAdmission(String reason) {
        if (!hasAdmissionEnded()) {
            admission.put(TrustRecord.ADMISSION_ENDED, reason);
        }
    }

    /** As {@link TableRows#unwritable}. */
    public Optional<String> unwritable() {
        return peers.unwritable();
    }

    /** Calls a listener, which must not block, after each change of either table. */
    public void listen(Runnable changed) {
        peers.listen(key -> changed.run());
        admission.listen(key -> changed.run());
    }
}
