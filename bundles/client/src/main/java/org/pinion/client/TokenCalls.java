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
package org.pinion.client;

import java.time.Duration;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.users.NewUserToken;
import org.pinion.json.model.users.UserToken;
import org.pinion.spi.access.Role;
import org.pinion.spi.flow.Cursor;

/** Creates, lists and revokes the tokens of users. See {@link ClusterTopics} for threads and errors. */
public final class TokenCalls {
    private final DocumentCalls calls;

    TokenCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /**
     * Creates a token. Only this result contains its secret text, so do not log it. The cluster's first token switches
     * authentication on.
     */
    public NewUserToken create(String name, Role role, TokenOptions options) {
        return calls.request("POST", "/tokens")
                .with("name", name)
                .with("role", role.text())
                .with(options.query)
                .one(NewUserToken.class);
    }

    /** The caller's tokens, or everybody's for an administrator. */
    public Cursor<UserToken> list(boolean includeRevoked) {
        return calls.request("GET", "/tokens").with("all", includeRevoked).cursor(UserToken.class);
    }

    /** The tokens of one user. */
    public Cursor<UserToken> list(String user, boolean includeRevoked) {
        return calls.request("GET", "/tokens")
                .with("user", user)
                .with("all", includeRevoked)
                .cursor(UserToken.class);
    }

    /** Revokes a token on all peers, for good. Fails with 409 if several users have a token of that name. */
    public CommandResult revoke(String nameOrId) {
        return revoke(nameOrId, RevokeOptions.DEFAULT);
    }

    /** As {@link #revoke(String)}, with options. */
    public CommandResult revoke(String nameOrId, RevokeOptions options) {
        return calls.request("DELETE", "/tokens/{name}", nameOrId)
                .with(options.query)
                .one(CommandResult.class);
    }

    /** The owner, lifetime and further rights of a new token. Immutable. */
    public static final class TokenOptions {
        /** A token of the calling user, with the longest lifetime that the caller may give it. */
        public static final TokenOptions DEFAULT = new TokenOptions(QueryString.EMPTY);

        private final QueryString query;

        private TokenOptions(QueryString query) {
            this.query = query;
        }

        /** The user who owns the token. Only an administrator can name another user. */
        public TokenOptions withUser(String user) {
            return new TokenOptions(query.with("user", user));
        }

        /** How long the token is valid; at least one second. */
        public TokenOptions withLifetime(Duration lifetime) {
            return new TokenOptions(query.with("expire-in", lifetime));
        }

        /** Whether the token reads the pins of all users. */
        public TokenOptions withAllPins(boolean allPins) {
            return new TokenOptions(query.with("all-pins", allPins));
        }

        /** Lets the token publish this one name. */
        public TokenOptions withPublish(String name) {
            return new TokenOptions(query.with("publish", name));
        }
    }

    /** How a token is found and revoked. Immutable. */
    public static final class RevokeOptions {
        /** Searches all tokens that the caller sees, and keeps the last administrator's token. */
        public static final RevokeOptions DEFAULT = new RevokeOptions(QueryString.EMPTY);

        private final QueryString query;

        private RevokeOptions(QueryString query) {
            this.query = query;
        }

        /** Searches only the tokens of this user. */
        public RevokeOptions withUser(String user) {
            return new RevokeOptions(query.with("user", user));
        }

        /** Whether what the token has created stays valid. That is not for a token that may have leaked. */
        public RevokeOptions withKeepCreated(boolean keepCreated) {
            return new RevokeOptions(query.with("keep-created", keepCreated));
        }

        /** Whether to revoke the token even if no administrator's token is left. */
        public RevokeOptions withForce(boolean force) {
            return new RevokeOptions(query.with("force", force));
        }
    }
}
