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
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.toolkit.internal.SelfService;
import org.pinion.toolkit.internal.SiteNames;

/** The token with which a user creates another, and the limits that it sets. Any thread. */
record TokenParent(Token token) {
    /** Revoked and expired tokens count too, until they are pruned. */
    static final int MAX_DERIVED = 1_000;

    /** The caller's token, or 403 if it cannot create a token for that user. Blocks on the disk. */
    static TokenParent of(Caller caller, String user, SelfService allowed, UserStore store) {
        if (!user.equals(caller.user())) {
            throw forbidden("only administrators create tokens for other users; leave out --user for one of your own");
        }
        if (!allowed.tokens()) {
            throw forbidden("users cannot create tokens in this cluster; " + SelfService.advice("tokens true"));
        }
        Token token = store.token(caller.attributes().getOrDefault(SelfService.TOKEN_ID, ""))
                .filter(found -> found.account().user().equals(user) && allowed.letsCreateTokens(caller))
                .orElseThrow(() -> forbidden(
                        "only a token that an administrator has created can create others, and your credential ("
                                + caller.credential() + ") is not one; use such a token, or ask an administrator"));
        if (store.derivedFrom(token).size() >= MAX_DERIVED) {
            throw forbidden("the token " + token.name() + " has created " + MAX_DERIVED
                    + " tokens, which is the limit; ask an administrator for another one");
        }
        return new TokenParent(token);
    }

    /** The grant of the new token, or 403 if the wanted one exceeds the parent's. A limit to one name is inherited. */
    Token.Grant limit(Token.Grant wanted) {
        Caller caller = token.caller();
        if (!caller.role().includes(wanted.role())) {
            throw forbidden("your token has the role " + caller.role().text()
                    + ", so it cannot create one with the role " + wanted.role().text() + "; choose a lower role");
        }
        if (wanted.allPins() && !caller.seesAllPins()) {
            throw forbidden("your token cannot read the pins of all users; leave out --all-pins");
        }
        String publish =
                wanted.publish().isEmpty() ? token.grant().publish() : SiteNames.qualify(wanted.publish(), caller);
        if (!publish.isEmpty() && !SiteNames.mayChange(publish, caller)) {
            throw forbidden("your token cannot publish " + publish + "; --publish must be a name that it can publish");
        }
        return new Token.Grant(wanted.role(), wanted.allPins(), publish);
    }

    /** The expiry of the new token, which is the parent's unless an earlier one is wanted. A later one gets 403. */
    @Nullable
    Instant limit(@Nullable Instant wanted) {
        Instant latest = token.expires();
        if (wanted != null && latest != null && wanted.isAfter(latest)) {
            throw forbidden("your token expires at " + latest + ", so the new one cannot last until " + wanted
                    + "; --expire-in must be shorter, or be left out");
        }
        return wanted == null ? latest : wanted;
    }

    private static ClusterException forbidden(String message) {
        return new ClusterException(ErrorCode.FORBIDDEN, message);
    }
}
