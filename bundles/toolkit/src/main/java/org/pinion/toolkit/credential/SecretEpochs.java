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
package org.pinion.toolkit.credential;

import java.util.List;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.CredentialWrites;
import org.pinion.toolkit.internal.RevocationNotices;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * Tells without a clock which sealed secrets a removed peer could read. A secret's row names the epoch in which it was generated, and each
 * removal ends an epoch. Voiding an epoch is a withdrawal, so no restore and no concurrent write of a row undoes it. Any thread; blocks.
 *
 * @spec bundles/cluster/README.md "The secrets of a removed peer"
 */
public final class SecretEpochs {
    /** By removed peer, the last epoch whose secrets it could read. A peer without a row may know all of them. */
    private static final Table<Integer> LAST_KNOWN = Table.of(
                    "secret-epoch-peers",
                    RowCodec.<Integer>text(String::valueOf, (peer, text) -> Integer.valueOf(text)))
            .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, true))
            .skipUnreadable();

    private static final String TABLE = "secret-epochs";
    private static final String ENDED = "ended/";
    private static final String VOID = "void/";

    private final CredentialWrites writes;
    private final TableRows<Integer> lastKnown;
    private final Part<RevocationNotices> notices;

    /** Opens the tables until the parts are closed. */
    public SecretEpochs(Parts parts) {
        writes = new CredentialWrites(TABLE, parts);
        lastKnown = LAST_KNOWN.open(parts);
        notices = parts.of(RevocationNotices.class);
    }

    /** The epoch of a new secret. The first is 0, which is also that of a row that names none. */
    public int current() {
        int epoch = 0;
        while (writes.revocations().contains(ENDED + epoch)) {
            epoch++;
        }
        return epoch;
    }

    /** The record that voids the secrets of an epoch. */
    public static CredentialTerms.Revocation revocation(int epoch) {
        return new CredentialTerms.Revocation(TABLE, VOID + epoch);
    }

    /** Whether this peer knows that the secrets of an epoch must be refused. */
    public boolean isVoid(int epoch) {
        return isVoid(revocation(epoch));
    }

    /** The same for a request, whose credential may have been read from the other members. */
    public boolean isVoid(int epoch, FoundCredential<?> found) {
        return isVoid(epoch) || found.read(writes.revocations()).contains(VOID + epoch);
    }

    /** Whether a record is a {@link #revocation} that is in force. */
    public boolean isVoid(CredentialTerms.Revocation record) {
        RevocationNotices received = notices.now();
        return record.table().equals(TABLE)
                && ((received != null && received.wasReceived(record))
                        || writes.revocations().contains(record.key()));
    }

    /** Records that a removed peer learns no later secret, unless that is recorded already. */
    public void shutOut(PeerId removed) {
        if (lastKnown.get(removed.toString()).isEmpty()) {
            lastKnown.put(removed.toString(), endCurrent());
        }
    }

    /** Takes back {@link #shutOut} for a peer that has been a member since. */
    public void forget(PeerId peer) {
        if (lastKnown.contains(peer.toString())) {
            lastKnown.delete(peer.toString());
        }
    }

    private int endCurrent() {
        int epoch = current();
        writes.add(writes.revocations(), ENDED + epoch, "");
        return epoch;
    }

    /** Whether all secrets that a removed peer could read are void. */
    public boolean isVoidFor(PeerId removed) {
        return lastKnown.get(removed.toString()).filter(this::isVoid).isPresent();
    }

    /** Voids the secrets that a removed peer could read, and returns false if they were void already. */
    public boolean voidFor(PeerId removed) {
        int last = lastKnown.get(removed.toString()).orElseGet(this::endCurrent);
        boolean changed = false;
        for (int epoch = 0; epoch <= last; epoch++) {
            if (!writes.revocations().contains(VOID + epoch)) {
                writes.revoke(VOID + epoch, "", List.of());
                changed = true;
            }
        }
        return changed;
    }
}
