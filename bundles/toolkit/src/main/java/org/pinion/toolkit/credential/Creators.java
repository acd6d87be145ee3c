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
package org.pinion.toolkit.credential;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.RevocationNotices;
import org.pinion.toolkit.internal.SelfService;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;

/**
 * Finds the {@link Creator} of something that grants access, and tells whether it has ended. Any thread; blocks.
 *
 * @spec bundles/toolkit/README.md "Credentials"
 */
public final class Creators {
    /** Each key costs a read for a request that is not cached. */
    private static final int MAX_REVOCATIONS = 100;

    private final Parts parts;
    private final TableRows<String> revocations;
    private final Part<RevocationNotices> notices;
    private final Part<Users> users;

    /** Reads the revocations until the parts are closed. */
    public Creators(Parts parts) {
        this.parts = parts;
        revocations = Table.of(Users.REVOCATIONS_TABLE, RowCodec.TEXT).open(parts);
        notices = parts.of(RevocationNotices.class);
        users = parts.of(Users.class);
    }

    /**
     * The creator of what a caller creates. A session of another issuer lasts minutes, and the cluster does not learn of its end, so its
     * user takes its place.
     *
     * @throws ClusterException {@code FORBIDDEN} if the caller's token has too many creators
     */
    public Creator of(Caller caller) {
        if (caller.kind() != Caller.Kind.USER) {
            return Creator.OPERATOR;
        }
        CredentialTerms terms = CredentialTerms.of(caller).orElse(null);
        if (terms == null || !caller.attributes().containsKey(SelfService.TOKEN_ID)) {
            CredentialOwner user =
                    new CredentialOwner(caller.user(), users.get().generation(caller.user()), false);
            return new Creator("user " + caller.user(), List.of(user.removal().key()), null);
        }
        List<String> keys = terms.revocations().stream()
                .map(CredentialTerms.Revocation::key)
                .filter(key -> !key.startsWith(Creator.ONLY_ITSELF))
                .toList();
        if (keys.size() > MAX_REVOCATIONS) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "your " + caller.credential() + " ends with " + keys.size() + " tokens and users, and the limit for"
                            + " creating credentials is " + MAX_REVOCATIONS
                            + "; use a token that the operator has created on the machine of a peer");
        }
        return new Creator(caller.credential() + " of " + caller.user(), keys, terms.expires());
    }

    /** Whether this peer knows that a creator has expired, has been revoked, or has ended with a user or a creator of its own. */
    public boolean hasEnded(Creator creator, Instant now) {
        Instant expires = creator.expires();
        RevocationNotices received = notices.now();
        return (expires != null && !now.isBefore(expires))
                || creator.revocations().stream()
                        .anyMatch(key -> revocations.contains(key)
                                || (received != null
                                        && received.wasReceived(
                                                new CredentialTerms.Revocation(Users.REVOCATIONS_TABLE, key))));
    }

    /** Calls a listener, which must not block, after each revocation that may have ended a creator. */
    public void listen(Runnable changed) {
        revocations.listen(key -> changed.run());
        Runnable subscribe = () -> Optional.ofNullable(notices.now())
                .ifPresent(running -> parts.untilClosed(running.onReceive(changed)::cancel));
        notices.listen(subscribe);
        subscribe.run();
    }
}
