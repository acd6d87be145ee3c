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

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records what a removal has left to the operator, so that health reports it on every member until it is done. A row names the secret that it
 * is about, and so ends with that secret, however that is replaced. Any thread; only {@link #problems} never blocks.
 */
public final class ExposedSecrets implements ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.keyring");
    private static final String CLUSTER = "cluster";
    private static final String RECOVERY = "recovery";
    private static final String UNSAVED = "unsaved";

    private final TableRows<Row> rows;
    private final Part<Secrets> secrets;
    private final InstantSource clock;
    private volatile List<Problem> problems = List.of();

    /** {@code secret} is the start of that secret's SHA-256 hash. */
    private record Row(String secret, PeerId removed, Instant since) {}

    /** Opens the table until the parts are closed. */
    public ExposedSecrets(Parts parts, InstantSource clock) {
        this.clock = clock;
        secrets = parts.of(Secrets.class);
        rows = Table.of(SecretRecords.EXPOSED_TABLE, RowCodec.json(Row.class))
                .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, true))
                .skipUnreadable()
                .open(parts);
    }

    /** Records that a removed peer knows the cluster secret with which this one dials. */
    public void clusterSecretKnownTo(PeerId removed) {
        secrets.get().clusterSecret().ifPresent(secret -> put(CLUSTER, id(secret), removed));
    }

    void recoverySecretKnownTo(PeerId removed, String id) {
        put(RECOVERY, id, removed);
    }

    /** Records that nobody has seen the new recovery secret, without which no later backup can be opened. */
    void recoverySecretReplaced(PeerId removed, String id) {
        put(UNSAVED, id, removed);
    }

    /** The secret has to be shown also when no record can be written. */
    void recoverySecretShown() {
        try {
            if (rows.contains(UNSAVED)) {
                rows.delete(UNSAVED);
            }
        } catch (ClusterException e) {
            LOG.info("health goes on asking for the recovery secret to be saved: {}", e.getMessage());
        }
    }

    /** The command's own report must not be lost because of this one. */
    private void put(String key, String secret, PeerId removed) {
        try {
            rows.put(key, new Row(secret, removed, clock.instant()));
        } catch (ClusterException e) {
            LOG.warn("health cannot report what the removal of {} has left to do: {}", removed, e.getMessage());
        }
    }

    void listen(Runnable changed) {
        rows.listen(key -> changed.run());
    }

    /** Compares the rows with the secrets in use, and returns whether there is a problem. */
    boolean refresh(Supplier<Optional<String>> recoveryId) {
        List<Problem> found = new ArrayList<>();
        rows.get(CLUSTER)
                .filter(row -> Stream.concat(
                                secrets.get().clusterSecret().stream(), secrets.get().otherClusterSecrets().stream())
                        .anyMatch(secret -> id(secret).equals(row.secret())))
                .ifPresent(row -> found.add(exposed("cluster-secret-exposed", row, "the cluster secret")));
        Predicate<Row> isCurrent = row -> recoveryId.get().equals(Optional.of(row.secret()));
        rows.get(RECOVERY)
                .filter(isCurrent)
                .ifPresent(row -> found.add(exposed("recovery-secret-exposed", row, "the recovery secret")));
        rows.get(UNSAVED)
                .filter(isCurrent)
                .ifPresent(row -> found.add(new Problem(
                        "recovery-secret-unsaved",
                        "the removal of " + row.removed()
                                + " has replaced the recovery secret, and later backups need the new one;"
                                + " save the output of \"ipfs-cluster-ctl secrets recovery\"",
                        row.since())));
        problems = List.copyOf(found);
        return !found.isEmpty();
    }

    private static Problem exposed(String code, Row row, String title) {
        return new Problem(
                code,
                "the machine of a removed peer may still have " + title
                        + "; when all members are online, run \"ipfs-cluster-ctl peers rm --force " + row.removed()
                        + "\" again",
                row.since());
    }

    private static String id(byte[] secret) {
        return HexFormat.of().formatHex(Multihash.sha256(secret).digest(), 0, SealingSecret.ID_BYTES);
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }
}
