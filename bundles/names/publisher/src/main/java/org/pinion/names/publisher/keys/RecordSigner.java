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
package org.pinion.names.publisher.keys;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.names.common.store.NameKey;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Signs the IPNS records of a version, on this peer or, if it cannot decrypt a key, on one that can. Any thread; may block. */
public final class RecordSigner {
    /** What an operator does about a peer that cannot decrypt the keys. */
    public static final String REMEDY = Keyring.REMEDY + "; " + Keyring.RECOVERY;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");
    private static final Query<Unsigned, Signed> SIGN =
            new Query<>("names.sign", Unsigned.class, Signed.class, Duration.ofSeconds(5));

    private final NameStore store;
    private final KeySealer secrets;
    private final PublishingPeers peers;
    private final Queries queries;
    private final Supplier<Instant> validUntil;

    /** The TTL is in milliseconds. */
    private record Unsigned(String name, String key, Cid cid, long sequence, long ttl) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Signed(byte[] record) {}

    /** {@code validUntil} gives the end of a record that is signed now. */
    public RecordSigner(
            NameStore store, KeySealer secrets, PublishingPeers peers, Queries queries, Supplier<Instant> validUntil) {
        this.store = store;
        this.secrets = secrets;
        this.peers = peers;
        this.queries = queries;
        this.validUntil = validUntil;
    }

    /** Signs from now on for a peer that cannot decrypt a key. It gains nothing by that: a version that it writes is signed in any case. */
    public void answer() {
        queries.answer(SIGN, (caller, request) -> {
            if (!peers.writers().contains(caller)) {
                throw new ClusterException(ErrorCode.FORBIDDEN, caller + " is no live member that may write");
            }
            String name = request.name();
            PrivateKey key = store.get(name).keys().stream()
                    .filter(known -> known.text().equals(request.key()))
                    .flatMap(known -> secrets.open(known).stream())
                    .findFirst()
                    .orElseThrow(() -> noKey(name));
            String path = "/ipfs/" + request.cid();
            Duration ttl = Duration.ofMillis(request.ttl());
            return new Signed(IpnsRecord.create(key, path, request.sequence(), validUntil.get(), ttl)
                    .bytes());
        });
    }

    /** Fails unless some live peer can sign for a name. */
    public void checkCanSign(VersionHistory history) {
        if (history.keys().isEmpty() || secrets.canOpen(history.keys().get(0))) {
            return;
        }
        peers.survey();
        NameKey primary = history.keys().get(0);
        if (!secrets.canOpen(primary) && peers.otherHolders(primary).isEmpty()) {
            throw noKey(history.name());
        }
    }

    /**
     * Returns the version with a record for each key that some peer can decrypt.
     *
     * @throws ClusterException if that is not so for the primary key
     */
    public NameVersion signAll(VersionHistory history, NameVersion version) {
        Map<String, byte[]> records = new HashMap<>();
        for (NameKey key : history.keys()) {
            signHere(key, version)
                    .or(() -> signElsewhere(history.name(), key, version))
                    .ifPresent(record -> records.put(key.text(), record));
        }
        if (history.keys().isEmpty()
                || !records.containsKey(history.keys().get(0).text())) {
            throw noKey(history.name());
        }
        return version.withRecords(records);
    }

    /** A new record; empty if this peer cannot decrypt the key. */
    public Optional<byte[]> signHere(NameKey key, NameVersion version) {
        return secrets.open(key)
                .map(opened -> IpnsRecord.create(
                                opened,
                                version.path(),
                                version.sequence(),
                                validUntil.get(),
                                version.policy().ttl())
                        .bytes());
    }

    private Optional<byte[]> signElsewhere(String name, NameKey key, NameVersion version) {
        Unsigned request = new Unsigned(
                name,
                key.text(),
                version.cid(),
                version.sequence(),
                version.policy().ttl().toMillis());
        for (PeerId holder : peers.otherHolders(key)) {
            PeerOutcome<Signed> outcome = queries.ask(holder, SIGN, request);
            if (outcome.response().isPresent()) {
                return outcome.response().map(Signed::record);
            }
            LOG.warn("peer {} did not sign {}: {}", holder, name, outcome.error());
        }
        return Optional.empty();
    }

    /**
     * Encrypts the keys of a name again, so that a secret that is set later and the recovery secret open them, and a rotated one does not.
     *
     * @return the number of keys that need this and cannot be opened
     */
    public int reseal(VersionHistory history) {
        int left = 0;
        for (NameKey key : history.keys()) {
            if (secrets.needsResealing(key)) {
                Optional<NameKey> resealed = secrets.reseal(key);
                resealed.ifPresent(next -> store.put(history.name(), next));
                left += resealed.isEmpty() ? 1 : 0;
            }
        }
        return left;
    }

    private static ClusterException noKey(String name) {
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                "no live peer can decrypt the key of " + name + "; start the peer that first published it, and then "
                        + REMEDY);
    }
}
