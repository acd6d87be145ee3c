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
package org.pinion.api.s3;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.Buckets;
import org.pinion.common.RandomBytes;
import org.pinion.json.document.DocumentField;
import org.pinion.json.model.buckets.AccessKeyInfo;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.credential.Creators;
import org.pinion.toolkit.credential.Credential;
import org.pinion.toolkit.credential.CredentialKind;
import org.pinion.toolkit.credential.CredentialOwner;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.credential.FoundCredential;
import org.pinion.toolkit.credential.SecretEpochs;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;

/** The access keys of the cluster. A signature can be checked only with the secret itself, so it is stored sealed. Thread-safe; blocks. */
public final class AccessKeys implements SealedValues {
    private static final String TABLE = "access-keys";
    private static final Pattern ID = Pattern.compile("PK[0-9A-F]{18}");
    private static final int ID_BYTES = 9;
    private static final int SECRET_BYTES = 20;
    private static final int MAX_KEYS = 10_000;

    private static final CredentialKind<Row> KIND = CredentialKind.of(
                    Table.of(TABLE, RowCodec.cachedJson(Row.class)).holdingSealedValues(),
                    "access-key-revocations",
                    row -> new Credential(
                            row.id,
                            row.user.isEmpty() ? null : new CredentialOwner(row.user, row.generation, false),
                            row.parent == null ? null : row.parent.expires,
                            null,
                            row.parent == null ? List.of() : row.parent.revocations))
            .deletingRevokedRows();

    private final Credentials<Row> keys;
    private final Creators creators;
    private final SecretEpochs epochs;
    private final Commits commits;
    private final Part<Sealer> sealer;
    private final Part<Users> users;
    private final InstantSource clock;

    /** Only spares each request the decryption; whether a key is valid is always read from the records. */
    private final Map<Row, String> secrets = new ConcurrentHashMap<>();

    /** The last one of each access key. A client uses the same for a whole day, and it takes four of a request's five HMACs. */
    private final Map<String, SigningKey> signingKeys = new ConcurrentHashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record SigningKey(Row row, String scope, byte[] bytes) {}

    /**
     * The {@link Creator} of a key.
     *
     * @param tokenId empty if it is no token
     * @param name as in {@link Caller#credential}
     * @param revocations see {@link Credential#tokenRevocations}
     */
    record Parent(
            String tokenId,
            String name,
            List<String> revocations,
            @DocumentField(optional = true) @Nullable Instant expires) {
        /** As {@link Creator#and}. */
        Parent and(Creator renewer) {
            Creator both = new Creator(name, revocations, expires).and(renewer);
            return new Parent(tokenId, name, both.revocations(), both.expires());
        }
    }

    /**
     * The record of a key.
     *
     * @param user empty for the operator
     * @param generation see {@link Users#generation}
     * @param buckets the {@link BucketLimits}; empty for all that its user and role allow
     * @param parent null if the operator has created it
     * @param epoch that of the secret; see {@link SecretEpochs}
     */
    record Row(
            String id,
            String user,
            int generation,
            String role,
            List<String> buckets,
            Instant created,
            String sealedSecret,
            @DocumentField(optional = true) @Nullable Parent parent,
            @DocumentField(optional = true) int epoch) {
        Row withSecret(String sealed, @Nullable Parent endsWith, int generatedIn) {
            return new Row(id, user, generation, role, buckets, created, sealed, endsWith, generatedIn);
        }

        Caller caller() {
            return new Caller(
                    user.isEmpty() ? Caller.Kind.OPERATOR : Caller.Kind.USER,
                    user,
                    Role.parse(role),
                    "access key " + id,
                    buckets.isEmpty() ? Map.of() : Map.of(Buckets.ONLY, BucketLimits.toAttribute(buckets)));
        }
    }

    AccessKeyInfo describe(Row row) {
        return new AccessKeyInfo(
                row.id,
                row.user,
                row.role,
                row.buckets.stream().map(BucketLimits::describe).toList(),
                row.created,
                row.parent == null ? null : row.parent.name,
                row.parent == null ? null : row.parent.expires,
                epochs.isVoid(row.epoch) ? "needs \"access-keys renew\"" : null);
    }

    record Key(Row row, String secret, Caller caller) {
        @Override
        public String toString() {
            return row.id;
        }
    }

    AccessKeys(Parts parts, Executors executors) {
        clock = executors.clock();
        keys = KIND.open(parts, executors);
        creators = new Creators(parts);
        epochs = new SecretEpochs(parts);
        commits = new Commits(parts);
        sealer = parts.of(Sealer.class);
        users = parts.of(Users.class);
    }

    Creator creator(Caller caller) {
        return creators.of(caller);
    }

    /** As {@link CreatedCredentials#endingWith}. */
    List<String> endingWith(String revocation) {
        return keys.endingWith(revocation).stream()
                .map(row -> "access key " + row.id + (row.user.isEmpty() ? "" : " of " + row.user))
                .toList();
    }

    Key create(String user, Role role, List<String> buckets, @Nullable Parent parent) {
        // Read first: after a removal during this request, the key must not belong to the name's next user.
        int generation = user.isEmpty() ? 0 : users.get().generation(user);
        if (!user.isEmpty() && !users.get().exists(user)) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND, "there is no user " + user + "; add one with \"users add\"");
        }
        if (list().size() >= MAX_KEYS) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the cluster has " + MAX_KEYS + " access keys, which is the limit; remove one");
        }
        String id = "PK" + RandomBytes.hex(ID_BYTES).toUpperCase(Locale.ROOT);
        String secret = RandomBytes.hex(SECRET_BYTES);
        Row row = new Row(
                id,
                user,
                generation,
                role.text(),
                buckets,
                clock.instant(),
                seal(id, parent, secret),
                parent,
                epochs.current());
        return issue(row, secret);
    }

    /** Gives a new secret to a key whose secret is void. A secret that works is not replaced, because a restore would bring it back. */
    synchronized Key renew(Row key, @Nullable Parent parent) {
        if (!keys.isValid(key, clock.instant())) {
            throw unknown(key.id);
        }
        if (keys.rows().get(key.id).filter(row -> epochs.isVoid(row.epoch)).isEmpty()) {
            throw new HttpStatusException(
                    409,
                    "the secret of the access key " + key.id
                            + " is not void; to replace it, create another key and revoke this one");
        }
        String secret = RandomBytes.hex(SECRET_BYTES);
        return issue(key.withSecret(seal(key.id, parent, secret), parent, epochs.current()), secret);
    }

    private Key issue(Row row, String secret) {
        keys.issue(row);
        return new Key(row, secret, keys.terms(row).attachTo(row.caller()));
    }

    /** The key for the scope of a signature, which the caller must not change. */
    byte[] signingKey(Key key, Signature signature) {
        SigningKey known = signingKeys.get(key.row.id);
        if (known == null || !known.row.equals(key.row) || !known.scope.equals(signature.scope())) {
            if (signingKeys.size() >= MAX_KEYS) {
                signingKeys.clear();
            }
            known = new SigningKey(key.row, signature.scope(), signature.signingKey(key.secret));
            signingKeys.put(key.row.id, known);
        }
        return known.bytes;
    }

    /** The secret of a derived key does not open if its record loses the parent. */
    private static String purpose(String id, @Nullable Parent parent) {
        return TABLE + "/" + id + (parent == null ? "" : "/derived");
    }

    private String seal(String id, @Nullable Parent parent, String secret) {
        return Base64.getEncoder()
                .encodeToString(sealer.get().seal(secret.getBytes(StandardCharsets.UTF_8), purpose(id, parent)));
    }

    private Optional<String> open(Row row) {
        return sealer.get()
                .open(Base64.getDecoder().decode(row.sealedSecret), purpose(row.id, row.parent))
                .map(secret -> new String(secret, StandardCharsets.UTF_8));
    }

    private Optional<String> secretOf(Row row) {
        Optional<String> secret = Optional.ofNullable(secrets.get(row));
        if (secret.isEmpty()) {
            if (secrets.size() >= MAX_KEYS) {
                secrets.clear();
            }
            secret = open(row);
            secret.ifPresent(plain -> secrets.put(row, plain));
        }
        return secret;
    }

    List<Row> list() {
        Instant now = clock.instant();
        return keys.list("").filter(row -> keys.isValid(row, now)).take(MAX_KEYS);
    }

    /** The record of a key, valid or not. */
    Optional<Row> get(String id) {
        return Optional.of(id).filter(ID.asMatchPredicate()).flatMap(keys::get);
    }

    static ClusterException unknown(String id) {
        return new ClusterException(
                ErrorCode.NOT_FOUND, "there is no access key " + id + "; \"access-keys ls\" lists them");
    }

    boolean isStillValid(Caller caller) {
        return keys.isStillValid(caller)
                && CredentialTerms.of(caller).orElseThrow().revocations().stream()
                        .noneMatch(epochs::isVoid);
    }

    /** A valid key with its secret. One that this peer has not stored is found too. */
    Key require(String id) {
        FoundCredential<Row> found = find(id);
        if (epochs.isVoid(found.row().epoch, found)) {
            // Another peer may have renewed it just now.
            commits.catchUpIfPossible();
            found = find(id);
        }
        Row row = found.row();
        if (epochs.isVoid(row.epoch, found)) {
            throw new S3Exception(
                    403,
                    "InvalidAccessKeyId",
                    "the secret of this access key is void, because a removed peer knew it; get a new one with: ipfs-cluster-ctl access-keys renew "
                            + id);
        }
        String secret = secretOf(row)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "this peer lacks the sealing secret of the access key; try again, and see its problems"));
        Caller caller = found.authorize(row.caller(), clock.instant());
        CredentialTerms terms = keys.terms(row);
        List<CredentialTerms.Revocation> ends = new ArrayList<>(terms.revocations());
        ends.add(SecretEpochs.revocation(row.epoch));
        return new Key(row, secret, new CredentialTerms(ends, terms.expires()).attachTo(caller));
    }

    private FoundCredential<Row> find(String id) {
        return Optional.of(id)
                .filter(ID.asMatchPredicate())
                .flatMap(keys::find)
                .filter(key -> !key.isRevoked())
                .orElseThrow(() -> new S3Exception(
                        403, "InvalidAccessKeyId", "the access key does not exist, or has been revoked"));
    }

    /** Returns the message for the caller. */
    String revoke(String id) {
        return Optional.of(id)
                .filter(ID.asMatchPredicate())
                .flatMap(keys::revoke)
                .orElseThrow(() -> unknown(id))
                .message("revoked the access key " + id);
    }

    @Override
    public String table() {
        return TABLE;
    }

    @Override
    public int reseal() {
        int left = 0;
        for (Row row : keys.rows().scan("").take(Integer.MAX_VALUE)) {
            Optional<String> secret = open(row);
            secret.ifPresent(plain ->
                    keys.rows().put(row.id, row.withSecret(seal(row.id, row.parent, plain), row.parent, row.epoch)));
            left += secret.isEmpty() ? 1 : 0;
        }
        return left;
    }
}
