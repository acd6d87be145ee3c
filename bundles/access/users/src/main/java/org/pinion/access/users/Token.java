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
package org.pinion.access.users;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.credential.Credential;
import org.pinion.toolkit.internal.SelfService;
import org.pinion.toolkit.internal.SiteNames;

/**
 * A token as it is stored. Its record is written once and never changed.
 *
 * @param id its public ID, which is the key of its record
 * @param account its owner
 * @param name its name among the owner's tokens
 * @param grant what it permits
 * @param hash the SHA-256 of its text, in hexadecimal digits
 * @param created when it was created
 * @param expires when it stops working; null for never
 * @param parent the ID of the token with which its user created it; null if an administrator did
 * @param creator with whom it ends
 */
record Token(
        String id,
        Account account,
        String name,
        Grant grant,
        String hash,
        Instant created,
        @Nullable Instant expires,
        @Nullable String parent,
        Creator creator) {
    private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

    /**
     * What a token permits.
     *
     * @param role its role
     * @param allPins whether it reads everybody's pins, whatever its role
     * @param publish the name of the cluster that it may publish; empty for none
     */
    record Grant(Role role, boolean allPins, String publish) {
        /** Whether a caller may already do everything that this grant permits. */
        boolean isHeldBy(Caller caller) {
            return caller.role().includes(role)
                    && (!allPins || caller.seesAllPins())
                    && (publish.isEmpty() || SiteNames.mayChange(publish, caller));
        }
    }

    /** The record of a new token with this secret text. It is the operator's, and has no expiry. */
    static Token of(String text, Account account, String name, Grant grant, Instant now) {
        String hash = HexFormat.of().formatHex(TokenText.sha256(text));
        return new Token(
                TokenText.id(text),
                account,
                name,
                grant,
                hash,
                now.truncatedTo(ChronoUnit.SECONDS),
                null,
                null,
                Creator.OPERATOR);
    }

    /** This token, valid only until a time, unless that is null, and until its creator ends. */
    Token limitedBy(@Nullable Instant expiry, @Nullable String parentId, Creator by) {
        return new Token(
                id,
                account,
                name,
                grant,
                hash,
                created,
                expiry == null ? by.expires() : by.limit(expiry),
                parentId,
                by);
    }

    Credential credential() {
        return new Credential(
                id,
                account.owner(),
                expires,
                parent,
                Stream.concat(Stream.of(Creator.ONLY_ITSELF + id), creator.revocations().stream())
                        .toList());
    }

    /** Names it among the tokens of all users. */
    String title() {
        return "token " + name + " of " + account.user();
    }

    /** Throws for a damaged record. */
    static Token decode(String id, byte[] value) {
        Map<String, String> fields = RecordFields.decode(value);
        String parent = fields.get("parent");
        String hash = fields.getOrDefault(hashField(parent), "");
        String expires = fields.get("expires");
        String creator = fields.get("creator");
        Account account = Account.ofKey(fields.getOrDefault("account", "")).orElseThrow();
        if (!HASH.matcher(hash).matches()
                || !TokenText.isId(id)
                || !id.startsWith(TokenText.idPrefix(account.user()))) {
            throw new IllegalArgumentException("the hash or the ID of the token is invalid");
        }
        Grant grant = new Grant(
                Role.parse(fields.getOrDefault("role", "")),
                "true".equals(fields.get("all_pins")),
                fields.getOrDefault("publish", ""));
        return new Token(
                id,
                account,
                fields.getOrDefault("name", ""),
                grant,
                hash,
                Instant.parse(fields.getOrDefault("created", "")),
                expires == null ? null : Instant.parse(expires),
                parent,
                creator == null ? Creator.OPERATOR : Creator.decode(creator));
    }

    /** A derived token has its hash in a field of its own, so that it is invalid if its record loses the parent. */
    private static String hashField(@Nullable String parent) {
        return parent == null ? "sha256" : "derived_sha256";
    }

    byte[] encode() {
        Map<String, String> fields = new HashMap<>(Map.of(
                "account",
                account.key(),
                "name",
                name,
                "role",
                grant.role().text(),
                hashField(parent),
                hash,
                "created",
                created.toString()));
        if (expires != null) {
            fields.put("expires", expires.toString());
        }
        if (grant.allPins()) {
            fields.put("all_pins", "true");
        }
        if (!grant.publish().isEmpty()) {
            fields.put("publish", grant.publish());
        }
        if (parent != null) {
            fields.put("parent", parent);
        }
        if (!creator.isOperator()) {
            fields.put("creator", creator.encode());
        }
        return RecordFields.encode(fields);
    }

    boolean isExpired(Instant now) {
        return expires != null && !now.isBefore(expires);
    }

    /** Whether a caller has authenticated with this token. */
    boolean isUsedBy(Caller caller) {
        return id.equals(caller.attributes().get(SelfService.TOKEN_ID));
    }

    /** Whether a caller of the same user may list it. A derived token sees only itself, so that it cannot revoke its parent. */
    boolean isVisibleTo(Caller caller) {
        return caller.attributes().containsKey(SelfService.PARENT_TOKEN_ID) ? isUsedBy(caller) : grant.isHeldBy(caller);
    }

    Caller caller() {
        Map<String, String> attributes = new HashMap<>(Map.of(SelfService.TOKEN_ID, id));
        if (grant.allPins()) {
            attributes.put(Caller.ALL_PINS, "true");
        }
        if (!grant.publish().isEmpty()) {
            attributes.put(Caller.PUBLISH_NAME, grant.publish());
        }
        if (parent != null) {
            attributes.put(SelfService.PARENT_TOKEN_ID, parent);
        }
        return new Caller(Caller.Kind.USER, account.user(), grant.role(), "token " + name, attributes);
    }
}
