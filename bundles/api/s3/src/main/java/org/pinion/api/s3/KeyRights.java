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

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.Buckets;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.access.internal.Users;
import org.pinion.toolkit.credential.Creator;

/**
 * What a caller may do with access keys. Administrators manage all of them. Other users manage those of their own keys that permit no more
 * than their token. A key ends with its {@link Creator}. Immutable.
 */
record KeyRights(Caller caller) {
    /** Keeps one user from taking all keys of the cluster. */
    static final int MAX_KEYS_OF_USER = 100;

    /** The attributes of a token's caller, as {@code GET /whoami} shows them. */
    private static final String TOKEN_ID = "token-id";

    private static final String PARENT_TOKEN_ID = "parent-token-id";

    private boolean isAdministrator() {
        return caller.role().includes(Role.ADMIN);
    }

    /** Creates a key, or throws {@code FORBIDDEN}. Blocks. */
    AccessKeys.Key create(AccessKeys keys, String user, Role role, List<String> buckets) {
        if (isAdministrator()) {
            return keys.create(user, role, buckets, parent(keys));
        }
        if (!isOwn(user)) {
            throw forbidden(
                    "only administrators create access keys for other users; leave out --user for one of your own");
        }
        if (!caller.role().includes(role)) {
            throw forbidden("your token has the role " + caller.role().text()
                    + ", so it cannot create a key with the role " + role.text() + "; choose a lower one with --role");
        }
        requireToken();
        if (keys.list().stream().filter(row -> row.user().equals(user)).count() >= MAX_KEYS_OF_USER) {
            throw forbidden("you have " + MAX_KEYS_OF_USER + " access keys, which is the limit; revoke one");
        }
        return keys.create(user, role, buckets, parent(keys));
    }

    /** The cluster does not learn when a credential of another issuer ends, so only an administrator may create a key with one. */
    private void requireToken() {
        String token = caller.attributes().get(TOKEN_ID);
        CredentialTerms terms = CredentialTerms.of(caller).orElse(null);
        if (token == null
                || terms == null
                || isLimitedToBuckets()
                || !terms.revocations().stream().allMatch(one -> one.table().equals(Users.REVOCATIONS_TABLE))) {
            throw forbidden("only a token of this cluster can create access keys, and your credential ("
                    + caller.credential() + ") is not one; use a token, or ask an administrator");
        }
    }

    private AccessKeys.@Nullable Parent parent(AccessKeys keys) {
        Creator creator = keys.creator(caller);
        return creator.isOperator()
                ? null
                : new AccessKeys.Parent(
                        caller.attributes().getOrDefault(TOKEN_ID, ""),
                        caller.credential(),
                        creator.revocations(),
                        creator.expires());
    }

    private boolean isOwn(String user) {
        return caller.kind() == Caller.Kind.USER && !user.isEmpty() && user.equals(caller.user());
    }

    /** Another bundle's authenticator can limit its callers in this way. */
    private boolean isLimitedToBuckets() {
        return caller.attributes().containsKey(Buckets.ONLY);
    }

    private boolean hasCreated(AccessKeys.Row row) {
        AccessKeys.Parent parent = row.parent();
        return parent != null && parent.tokenId().equals(caller.attributes().get(TOKEN_ID));
    }

    /** A derived token sees only the keys that it has created, so that it cannot revoke those of its parent. */
    boolean sees(AccessKeys.Row row) {
        return isAdministrator()
                || (isOwn(row.user())
                        && !isLimitedToBuckets()
                        && caller.role().includes(Role.parse(row.role()))
                        && (hasCreated(row) || !caller.attributes().containsKey(PARENT_TOKEN_ID)));
    }

    /** Revokes a key, and returns the message. One that the caller does not see is not found. Blocks. */
    String revoke(AccessKeys keys, String id) {
        if (!isAdministrator()) {
            requireManaged(keys, id, "revoke");
        }
        return keys.revoke(id);
    }

    /** Gives a key a new secret. The caller learns that, so the key then ends with the caller's token too. Blocks. */
    AccessKeys.Key renew(AccessKeys keys, String id) {
        AccessKeys.Row row = requireManaged(keys, id, "renew");
        if (!isAdministrator()) {
            requireToken();
        }
        AccessKeys.Parent parent = row.parent();
        return keys.renew(row, parent == null ? parent(keys) : parent.and(keys.creator(caller)));
    }

    private AccessKeys.Row requireManaged(AccessKeys keys, String id, String verb) {
        AccessKeys.Row row = keys.get(id).filter(this::sees).orElseThrow(() -> AccessKeys.unknown(id));
        if (!caller.role().includes(Role.OWN) && !hasCreated(row)) {
            throw forbidden("a token with the role " + caller.role().text() + " can " + verb
                    + " only the keys that it has created; use one with the role own");
        }
        return row;
    }

    private static ClusterException forbidden(String message) {
        return new ClusterException(ErrorCode.FORBIDDEN, message);
    }
}
