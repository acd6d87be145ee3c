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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.keyring.RecoverySecret;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.table.DeclaredTables;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Seals values with this peer's secrets, after making sure that the records and the other members have those. Thread-safe. */
final class ClusterKeyring implements Sealer, Keyring {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.keyring");

    /** A sealed value is this byte, the secret's ID and the result of {@link SealingSecret#encrypt}. */
    private static final byte FORMAT = 1;

    private static final int HEADER_BYTES = 1 + SealingSecret.ID_BYTES;

    private final PeerId self;
    private final SealingSecrets secrets;
    private final SecretRecords records;
    private final SecretExchange exchange;
    private final Part<PeerNames> members;
    private final DeclaredTables<String> sealedTables;

    ClusterKeyring(PeerId self, SealingSecrets secrets, SecretRecords records, SecretExchange exchange, Parts parts) {
        this.self = self;
        this.secrets = secrets;
        this.records = records;
        this.exchange = exchange;
        members = parts.of(PeerNames.class);
        sealedTables = new DeclaredTables<>(
                parts, (policies, table) -> Optional.of(table).filter(policies::holdsSealedValues));
    }

    /** The secret that seals new values, which is also the recovery secret. It is generated if no member hands one over. */
    private SealingSecret current() {
        if (secrets.stored().isEmpty()) {
            records.table().unwritable().ifPresent(reason -> {
                throw new ClusterException(ErrorCode.NOT_SUPPORTED, reason);
            });
            exchange();
        }
        if (secrets.generateIfEmpty()) {
            LOG.info("generated the secret that seals keys in the cluster records; a restore on new machines needs"
                    + " the output of \"ipfs-cluster-ctl secrets recovery\"");
            exchange();
        }
        records.write();
        return records.read().recoverySecret(secrets.stored());
    }

    @Override
    public byte[] seal(byte[] plaintext, String context) {
        SealingSecret secret = current();
        byte[] encrypted = secret.encrypt(plaintext, context.getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.allocate(HEADER_BYTES + encrypted.length)
                .put(FORMAT)
                .put(HexFormat.of().parseHex(secret.id()))
                .put(encrypted)
                .array();
    }

    @Override
    public Optional<byte[]> open(byte[] sealed, String context) {
        if (sealed.length < HEADER_BYTES || sealed[0] != FORMAT) {
            return Optional.empty();
        }
        String id = HexFormat.of().formatHex(sealed, 1, HEADER_BYTES);
        return openAny(
                Map.of(id, Arrays.copyOfRange(sealed, HEADER_BYTES, sealed.length)),
                context.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Set<String> ids() {
        return secrets.ids();
    }

    @Override
    public Map<String, byte[]> sealWithEach(byte[] plaintext, byte[] context) {
        Map<String, byte[]> sealed = new HashMap<>();
        Stream.concat(Stream.of(current()), secrets.configured().stream())
                .forEach(secret -> sealed.put(secret.id(), secret.encrypt(plaintext, context)));
        return sealed;
    }

    @Override
    public Optional<byte[]> openAny(Map<String, byte[]> sealed, byte[] context) {
        return secrets.all().stream()
                .flatMap(secret ->
                        Optional.ofNullable(sealed.get(secret.id()))
                                .flatMap(value -> secret.decrypt(value, context))
                                .stream())
                .findFirst();
    }

    @Override
    public boolean needsResealing(Set<String> ids) {
        return secrets.configured().filter(secret -> !ids.contains(secret.id())).isPresent()
                || Collections.disjoint(ids, SealingSecret.ids(secrets.stored()))
                || !Collections.disjoint(ids, rotatedIds());
    }

    @Override
    public Set<String> rotatedIds() {
        List<SealingSecret> stored = secrets.stored();
        int latest = stored.stream().mapToInt(SealingSecret::generation).max().orElse(0);
        return SealingSecret.ids(
                stored.stream().filter(secret -> secret.generation() < latest).toList());
    }

    @Override
    public void exchange() {
        exchange.run();
        records.unwrap();
    }

    @Override
    public List<Holder> others() {
        return exchange.others();
    }

    @Override
    public Optional<String> lossOnRemoval(PeerId peer) {
        if (!records.table().isReadable()) {
            return Optional.empty();
        }
        exchange();
        List<Holder> all = new ArrayList<>(others());
        all.add(new Holder(self, SealingSecret.ids(secrets.stored()), true, true));
        // A peer that cannot write records still answers.
        Set<String> lost = new HashSet<>(records.heldBy(peer)
                .orElseGet(() -> all.stream()
                        .filter(holder -> holder.peer().equals(peer))
                        .findFirst()
                        .map(Holder::ids)
                        .orElse(Set.of())));
        all.stream()
                .filter(holder -> holder.online() && !holder.peer().equals(peer))
                .forEach(holder -> lost.removeAll(holder.ids()));
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        members.get().name(peer) + " has a sealing secret that no other live member has, so the"
                                + " names, webhooks and settings that it has sealed are lost without it; add the lines of its"
                                + " pinion/name-secrets, or the recovery secret, to that file of another peer and restart that peer");
    }

    /** Replaces the recovery secret, and has the values sealed with the new one. */
    RecoverySecret rotate(List<SealedValues> values) {
        String warnings = replaceRecoverySecret(values);
        RecoverySecret rotated = recoverySecret();
        return new RecoverySecret(
                rotated.secret(), rotated.hint() + " Earlier backups need the former secret." + warnings);
    }

    /** The ID of the recovery secret; empty while this peer has no sealing secret. */
    Optional<String> recoveryId() {
        List<SealingSecret> stored = secrets.stored();
        return stored.isEmpty()
                ? Optional.empty()
                : Optional.of(records.read().recoverySecret(stored).id());
    }

    /** As {@link #rotate}, but returns only its warnings, each with a blank before it. */
    String replaceRecoverySecret(List<SealedValues> values) {
        records.table().unwritable().ifPresent(reason -> {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the recovery secret was not rotated: " + reason);
        });
        Set<String> unserved = new TreeSet<>(sealedTables.inUse());
        values.forEach(service -> unserved.remove(service.table()));
        if (!unserved.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the recovery secret was not rotated, because this peer does not run the bundle for the sealed values in the records \""
                            + String.join("\", \"", unserved)
                            + "\"; start that bundle, or run the command at a peer that has it");
        }
        exchange();
        List<PeerId> unready = exchange.unableToRotate();
        if (!unready.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the recovery secret was not rotated, because "
                            + unready.stream().map(members.get()::name).collect(Collectors.joining(", "))
                            + " is offline; start or remove it first");
        }
        secrets.store(List.of(current().successor()));
        records.write();
        exchange();
        int left = values.stream().mapToInt(SealedValues::reseal).sum();
        return (left == 0
                        ? ""
                        : " Warning: " + ReportTexts.count(left, "value")
                                + " could not be sealed again; repeat the rotation later.")
                + (secrets.configured().isEmpty()
                        ? ""
                        : " Warning: names.publisher.secret opens the new secret too. If others know it, change it on all peers and rotate again.");
    }

    /** The recovery secret, with a warning if the records have secrets that it does not open. */
    RecoverySecret recoverySecret() {
        exchange();
        List<String> lacking = records.read().listedExcept(secrets.stored());
        String holders = others().stream()
                .filter(holder -> !Collections.disjoint(holder.ids(), lacking))
                .map(holder -> members.get().name(holder.peer()))
                .collect(Collectors.joining(", "));
        if (secrets.stored().isEmpty() && !holders.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "this peer has no sealing secret; run this command at " + holders + ", or " + REMEDY);
        }
        String hint =
                "Keep this secret apart from the backups. \"state import\" takes it from CLUSTER_RECOVERY_SECRET.";
        if (!lacking.isEmpty()) {
            hint += " Warning: it does not open " + ReportTexts.count(lacking.size(), "sealing secret")
                    + " that this peer lacks; "
                    + (holders.isEmpty() ? RECOVERY : "also keep the recovery secret of " + holders + ", or " + REMEDY);
        }
        return new RecoverySecret(current().hex(), hint);
    }
}
