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

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pinion.common.RecoverySecrets;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/** What the cluster records say about the sealing secrets: their wrapped copies, and which peer has which. Any thread; blocks. */
final class SecretRecords {
    /** The table of {@link ExposedSecrets}. */
    static final String EXPOSED_TABLE = "exposed-secrets";

    private final PeerId self;
    private final SealingSecrets secrets;
    private final InstantSource clock;
    private final TableRows<byte[]> wrapped;

    /** By peer, the IDs of the secrets in its file, so that they are known while it is offline. */
    private final TableRows<Held> holders;

    private record Held(List<String> ids) {}

    SecretRecords(PeerId self, SealingSecrets secrets, Parts parts, InstantSource clock) {
        this.self = self;
        this.secrets = secrets;
        this.clock = clock;
        wrapped = Table.of(RecoverySecrets.TABLE, RowCodec.<byte[]>of(value -> value, (key, value) -> value))
                .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false))
                .open(parts);
        holders = Table.of("sealing-holders", RowCodec.json(Held.class))
                .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, false))
                .skipUnreadable()
                .open(parts);
    }

    TableRows<byte[]> table() {
        return wrapped;
    }

    WrappedSecrets read() {
        return new WrappedSecrets(wrapped.entries(""));
    }

    Optional<Set<String>> heldBy(PeerId peer) {
        return holders.get(peer.toString()).map(held -> Set.copyOf(held.ids()));
    }

    /** Stores the secrets that this peer can unwrap. */
    void unwrap() {
        secrets.store(read().open(secrets.all()));
    }

    /** Writes the rows that are missing for this peer's secrets. */
    void write() {
        List<SealingSecret> stored = secrets.stored();
        read().missingRows(stored, secrets.configured(), clock.millis()).forEach(wrapped::put);
        Set<String> ids = SealingSecret.ids(stored);
        if (!ids.equals(heldBy(self).orElse(Set.of()))) {
            holders.put(self.toString(), new Held(List.copyOf(ids)));
        }
    }
}
