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
package org.pinion.names.common.store;

import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.toolkit.table.RowFields;

/**
 * An encrypted private key of a name.
 *
 * @param ipnsName the ID of the key
 * @param lastSequence the highest sequence that was signed with it before it was imported
 * @param sealed the key, encrypted with each secret whose ID is listed
 */
public record NameKey(PeerId ipnsName, Instant created, boolean imported, long lastSequence, Map<String, byte[]> sealed)
        implements NameRow {
    /** Puts a name's primary key first: the one that was imported last, or else the oldest. */
    static final Comparator<NameKey> PRIMARY_FIRST = Comparator.comparingLong(
                    (NameKey key) -> key.imported ? -key.created.toEpochMilli() : key.created.toEpochMilli())
            .thenComparing(NameKey::ipnsName);

    /** Copies the map. */
    public NameKey {
        sealed = Map.copyOf(sealed);
    }

    /** The IPNS name as it follows {@code /ipns/}. */
    public String text() {
        return IpnsNames.text(ipnsName);
    }

    /** The path under which the world finds the name. */
    public String path() {
        return "/ipns/" + text();
    }

    /** Whether one of the secrets with these IDs decrypts it. */
    public boolean isSealedWithAny(Set<String> secretIds) {
        return !Collections.disjoint(secretIds, sealed.keySet());
    }

    /** This key with further encrypted copies, and without those by the secrets in {@code dropped}. */
    public NameKey withSealed(Map<String, byte[]> more, Set<String> dropped) {
        Map<String, byte[]> all = new HashMap<>(more);
        all.putAll(sealed);
        all.keySet().removeAll(dropped);
        return new NameKey(ipnsName, created, imported, lastSequence, all);
    }

    static NameKey read(String id, Map<?, ?> row) {
        return new NameKey(
                PeerId.parse(id),
                RowFields.time(row, "created"),
                RowFields.flag(row, "imported"),
                RowFields.number(row, "sequence"),
                RowFields.map(row, "sealed", RowFields::bytes));
    }

    @Override
    public Map<String, Object> row() {
        return Map.of(
                "created", created.toEpochMilli(), "imported", imported, "sequence", lastSequence, "sealed", sealed);
    }
}
