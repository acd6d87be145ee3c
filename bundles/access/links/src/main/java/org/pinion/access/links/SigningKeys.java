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
package org.pinion.access.links;

import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pinion.common.RandomBytes;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.FoundCredential;
import org.pinion.toolkit.credential.SecretEpochs;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * The keys that sign links, sealed in the records. Each has a random ID, which its links name, so peers that create one at the same
 * time overwrite nothing. Any thread; blocks.
 */
final class SigningKeys {
    static final String TABLE_NAME = "link-keys";

    private static final int KEY_BYTES = 32;

    /** A restore must not bring back a row that a former recovery secret opens. */
    private static final Table<Row> TABLE = Table.of(TABLE_NAME, RowCodec.json(Row.class))
            .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false))
            .holdingSealedValues()
            .skipUnreadable();

    private final TableRows<Row> rows;
    private final Part<Sealer> sealer;
    private final SecretEpochs epochs;

    /**
     * A stored key.
     *
     * @param generation grows with each rotation; only keys of the highest one sign new links
     * @param sealed the result of {@link Sealer#seal} in base64
     * @param epoch see {@link SecretEpochs}
     */
    record Row(
            int generation,
            String sealed,
            @DocumentField(optional = true) int epoch) {}

    SigningKeys(Parts parts) {
        rows = TABLE.open(parts);
        sealer = parts.of(Sealer.class);
        epochs = new SecretEpochs(parts);
    }

    /** Whether a removed peer knew the key of a link, and so its URL. */
    boolean isVoid(LinkRow link) {
        return rows.get(link.key()).filter(row -> epochs.isVoid(row.epoch())).isPresent();
    }

    /** The same for a request. */
    boolean isVoid(FoundCredential<LinkRow> link) {
        return link.read(rows)
                .get(link.row().key())
                .filter(row -> epochs.isVoid(row.epoch(), link))
                .isPresent();
    }

    /** Empty if the row or its sealing secret has not reached this peer. */
    Optional<byte[]> open(String id) {
        return rows.get(id).flatMap(row -> open(id, row));
    }

    /** The key of a link, which this peer need not have stored either. */
    Optional<byte[]> open(FoundCredential<LinkRow> link) {
        String id = link.row().key();
        return link.read(rows).get(id).flatMap(row -> open(id, row));
    }

    private Optional<byte[]> open(String id, Row row) {
        return sealer.get().open(Base64.getDecoder().decode(row.sealed()), context(id));
    }

    /** The ID of the key for a new link. It is created if this peer can open none of the latest generation and epoch. */
    synchronized String current() {
        Map<String, Row> all = all();
        int latest = latestGeneration(all);
        int epoch = epochs.current();
        return all.entrySet().stream()
                .filter(key -> key.getValue().generation() == latest
                        && key.getValue().epoch() == epoch
                        && open(key.getKey(), key.getValue()).isPresent())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseGet(() -> create(latest));
    }

    /**
     * Seals all keys again, and replaces the one for new links, because the former recovery secret still opens it in earlier backups.
     *
     * @return the number of keys that this peer cannot open
     */
    synchronized int rotate() {
        Map<String, Row> all = all();
        int locked = 0;
        for (Map.Entry<String, Row> key : all.entrySet()) {
            Optional<byte[]> opened = open(key.getKey(), key.getValue());
            if (opened.isPresent()) {
                store(key.getKey(), key.getValue().generation(), key.getValue().epoch(), opened.get());
            } else {
                locked++;
            }
        }
        if (!all.isEmpty()) {
            create(latestGeneration(all) + 1);
        }
        return locked;
    }

    private Map<String, Row> all() {
        Map<String, Row> all = new TreeMap<>();
        rows.entries("").forEach(key -> all.put(key.getKey(), key.getValue()));
        return all;
    }

    private static int latestGeneration(Map<String, Row> all) {
        return all.values().stream().mapToInt(Row::generation).max().orElse(0);
    }

    private String create(int generation) {
        String id = LinkSecret.newId();
        store(id, generation, epochs.current(), RandomBytes.of(KEY_BYTES));
        return id;
    }

    private void store(String id, int generation, int epoch, byte[] key) {
        rows.put(
                id,
                new Row(
                        generation,
                        Base64.getEncoder().encodeToString(sealer.get().seal(key, context(id))),
                        epoch));
    }

    private static String context(String id) {
        return TABLE_NAME + "/" + id;
    }
}
