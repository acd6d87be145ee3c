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

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.SecretEpochs;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/** The records that say which peers a cluster trusts, and whether its secret admits more. Any thread; blocks as {@link TableRows} does. */
public final class TrustTables {
    /** Any other value than "trusted" withdraws the trust, so only a row whose key is no peer ID is unreadable. */
    private static final Table<TrustRecord> PEERS = Table.of(
                    TrustRecord.TABLE,
                    RowCodec.<TrustRecord>text(
                            row -> row.trusted() ? "trusted" : "distrusted",
                            (key, text) -> new TrustRecord(PeerId.parse(key), text.equals("trusted"))))
            .withPolicy(new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true))
            .withPolicyForValue("trusted", new TablePolicy(TablePolicy.Restore.ADD_MISSING, false))
            .skipUnreadable();

    private static final Table<String> REMOVALS = Table.of(TrustRecord.REMOVALS_TABLE, RowCodec.TEXT)
            .withPolicy(new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true));

    private static final Table<String> ADMISSION = Table.of(TrustRecord.ADMISSION_TABLE, RowCodec.TEXT)
            .withPolicy(new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true));

    private final TableRows<TrustRecord> peers;
    private final TableRows<String> removals;
    private final TableRows<String> admission;
    private final SecretEpochs epochs;
    private final Part<RemovalState> history;
    private final Part<Quorum> quorum;

    /** Opens the tables until the parts are closed. */
    public TrustTables(Parts parts) {

        peers = PEERS.open(parts);
        removals = REMOVALS.open(parts);
        admission = ADMISSION.open(parts);
        epochs = new SecretEpochs(parts);
        history = parts.of(RemovalState.class);
        quorum = parts.of(Quorum.class);
    }

    /** The section that has {@code trusted_peers} and {@code admit_by_secret} for the running consensus. Never blocks. */
    public String section() {
        return quorum.now() == null ? "consensus.crdt" : "consensus.raft";
    }

    /** Whether the records trust a peer; empty if they do not mention it. */
    public Optional<Boolean> of(PeerId peer) {
        Map<PeerId, Boolean> row = peers.get(peer.toString())
                .map(found -> Map.of(peer, found.trusted()))
                .orElse(Map.of());
        return Optional.ofNullable(TrustRecord.inForce(row, removalsOf(peer)).get(peer));
    }

    private Cursor<String> removalsOf(PeerId peer) {
        return removals.keys(peer + " ");
    }

    /** Whether each peer that has a record is trusted. */
    public Map<PeerId, Boolean> peers() {
        Map<PeerId, Boolean> all = new TreeMap<>();
        peers.scan("").forEach(row -> all.put(row.peer(), row.trusted()));
        return TrustRecord.inForce(all, removals.keys(""));
    }

    /** Trusts a peer, unless it was removed. */
    public void trust(PeerId peer) {
        peers.put(peer.toString(), new TrustRecord(peer, true));
    }

    /** Withdraws the trust in a peer until {@link #liftRemovals}. */
    public void distrust(PeerId peer) {
        distrust(peer, "");
    }

    /** Withdraws the trust with one write. A note that is not empty ends the row's key. */
    public void distrust(PeerId peer, String note) {
        RemovalState state = history.now();
        removals.put(
                peer + " " + UUID.randomUUID() + (note.isEmpty() ? "" : " " + note),
                state == null ? "" : state.acceptedHistory());
    }

    /** The notes of the distrusts that have one, by peer. */
    public Map<PeerId, List<String>> notes() {
        Map<PeerId, List<String>> notes = new TreeMap<>();
        removals.keys("").forEach(key -> {
            String[] parts = key.split(" ", 3);
            if (parts.length == 3) {
                TrustRecord.ofRemoval(key)
                        .ifPresent(row -> notes.computeIfAbsent(row.peer(), none -> new ArrayList<>())
                                .add(parts[2]));
            }
        });
        return notes;
    }

    /** Takes the notes off the distrusts of a peer, which stay in force. */
    public void dropNotes(PeerId peer) {
        removals.entries(peer + " ").forEach(row -> {
            String[] parts = row.getKey().split(" ", 3);
            if (parts.length == 3) {
                removals.put(parts[0] + " " + parts[1], row.getValue());
                removals.delete(row.getKey());
            }
        });
    }

    /** Deletes the removals of a peer that have arrived here, and trusts it. Only for an operator's explicit command. */
    public void liftRemovals(PeerId peer) {
        if (!of(peer).orElse(true)) {
            // The removal stands for the end of the admission, which must outlast it.
            endAdmission("the cluster secret was on the removed peer " + peer);
        }
        epochs.forget(peer);
        removalsOf(peer).forEach(removals::delete);
        if (!of(peer).orElse(false)) {
            trust(peer);
        }
    }

    /** As {@link #trust}. The admitting member gets a record first if it has none, as a founder has not. */
    public void admit(PeerId peer, PeerId member) {
        if (!peers.contains(member.toString())) {
            trust(member);
        }
        trust(peer);
    }

    /** Whether the secret is known to peers that are no members. A removal implies that, so the two are in force from the same write. */
    public boolean hasAdmissionEnded() {
        return admission.contains(TrustRecord.ADMISSION_ENDED) || peers().containsValue(false);
    }

    /** Whether a template was issued for followers, or one of them has ended the admission. */
    public boolean isSecretGivenToFollowers() {
        return admission
                .get(TrustRecord.ADMISSION_ENDED)
                .filter(reason -> reason.contains("follower"))
                .isPresent();
    }

    /** Ends the admission by secret for the whole cluster. The first reason is kept. */
    public void endAdmission(String reason) {
        if (!admission.contains(TrustRecord.ADMISSION_ENDED)) {
            admission.put(TrustRecord.ADMISSION_ENDED, reason);
        }
    }

    /** As {@link TableRows#unwritable}. */
    public Optional<String> unwritable() {
        return peers.unwritable();
    }

    /** Calls a listener, which must not block, after each change of these tables. */
    public void listen(Runnable changed) {
        peers.listen(key -> changed.run());
        removals.listen(key -> changed.run());
        admission.listen(key -> changed.run());
    }
}
