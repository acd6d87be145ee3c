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
package org.pinion.access.remote;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pinion.access.remote.RemoteTables.Authority;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.TableRows;

/**
 * The cluster's certificate authority in the records. Peers that create one at the same time write different rows, and all members
 * then choose the same. Any thread; blocks.
 */
final class AuthorityStore implements SealedValues {
    /** The oldest of a generation wins, so that a peer which has missed the authority cannot displace it. */
    private static final Comparator<Stored> PRECEDENCE = Comparator.<Stored>comparingInt(
                    stored -> -stored.row().generation())
            .thenComparing(stored -> stored.row().created())
            .thenComparing(Stored::fingerprint);

    private final RemoteTables tables;
    private final Roster roster;
    private final Part<Sealer> sealer;
    private final InstantSource clock;

    /** A row with its key. */
    record Stored(String fingerprint, Authority row) {}

    AuthorityStore(RemoteTables tables, Roster roster, Parts parts, InstantSource clock) {
        this.tables = tables;
        this.roster = roster;
        this.sealer = parts.of(Sealer.class);
        this.clock = clock;
    }

    Optional<Stored> current() {
        return all().stream().min(PRECEDENCE);
    }

    private List<Stored> all() {
        List<Stored> all = new ArrayList<>();
        tables.authorities.entries("").forEach(row -> all.add(new Stored(row.getKey(), row.getValue())));
        return all;
    }

    /** Empty if the sealing secret has not reached this peer. */
    Optional<CertificateAuthority> open(Stored stored) throws GeneralSecurityException {
        Optional<byte[]> key = unseal(stored);
        if (key.isEmpty()) {
            return Optional.empty();
        }
        KeyFactory factory = KeyFactory.getInstance("EC");
        PublicKey publicKey = factory.generatePublic(
                new X509EncodedKeySpec(Base64.getDecoder().decode(stored.row().publicKey())));
        // The seal covers the fingerprint, but not the rest of the row. Invitations would otherwise vouch for any key.
        if (!CertificateAuthority.fingerprint(publicKey).equals(stored.fingerprint())) {
            throw new GeneralSecurityException("the public key in the records does not belong to it");
        }
        return Optional.of(new CertificateAuthority(
                new KeyPair(publicKey, factory.generatePrivate(new PKCS8EncodedKeySpec(key.get())))));
    }

    /** Adds a new authority to a commit, and removes the earlier ones and the rows of former members. */
    void replace(Commit commit) {
        int generation = current().map(stored -> stored.row().generation()).orElse(0) + 1;
        List<String> members = memberIds();
        tables.authorities.keys("").forEach(key -> commit.delete(tables.authorities, key));
        for (TableRows<?> rows : List.of(tables.addresses, tables.overrides)) {
            rows.keys("").filter(peer -> !members.contains(peer)).forEach(peer -> commit.delete(rows, peer));
        }
        KeyPair keys = CertificateAuthority.newKeys();
        String fingerprint = CertificateAuthority.fingerprint(keys.getPublic());
        commit.put(
                tables.authorities,
                fingerprint,
                new Authority(
                        generation,
                        clock.instant(),
                        Base64.getEncoder().encodeToString(keys.getPublic().getEncoded()),
                        seal(fingerprint, keys.getPrivate().getEncoded()),
                        members));
    }

    /** Adds to a commit that a peer can no longer open the key; false if there is no authority. */
    boolean forgetHolder(Commit commit, PeerId peer) {
        Optional<Stored> current = current();
        current.ifPresent(stored -> {
            Authority row = stored.row();
            List<String> others = row.members().stream()
                    .filter(id -> !id.equals(peer.toString()))
                    .toList();
            commit.put(
                    tables.authorities,
                    stored.fingerprint(),
                    new Authority(row.generation(), row.created(), row.publicKey(), row.sealedKey(), others));
            commit.delete(tables.addresses, peer.toString());
        });
        return current.isPresent();
    }

    /** The peers that could open the current key and are no longer members. */
    List<PeerId> formerHolders() {
        Set<String> holders = new TreeSet<>();
        current().ifPresent(stored -> {
            holders.addAll(stored.row().members());
            tables.addresses.keys("").forEach(holders::add);
        });
        memberIds().forEach(holders::remove);
        return holders.stream().map(PeerId::parse).toList();
    }

    private List<String> memberIds() {
        return roster.members().stream().map(PeerId::toString).toList();
    }

    @Override
    public String table() {
        return RemoteTables.AUTHORITIES;
    }

    @Override
    public int reseal() {
        int locked = 0;
        for (Stored stored : all()) {
            Optional<byte[]> key = unseal(stored);
            if (key.isEmpty()) {
                locked++;
                continue;
            }
            Authority row = stored.row();
            String sealed = seal(stored.fingerprint(), key.get());
            tables.authorities.put(
                    stored.fingerprint(),
                    new Authority(row.generation(), row.created(), row.publicKey(), sealed, row.members()));
        }
        return locked;
    }

    private String seal(String fingerprint, byte[] key) {
        return Base64.getEncoder().encodeToString(sealer.get().seal(key, context(fingerprint)));
    }

    private Optional<byte[]> unseal(Stored stored) {
        return sealer.get().open(Base64.getDecoder().decode(stored.row().sealedKey()), context(stored.fingerprint()));
    }

    private static String context(String fingerprint) {
        return RemoteTables.AUTHORITIES + "/" + fingerprint;
    }
}
