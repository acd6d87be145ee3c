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

import org.pinion.json.model.CommandResult;
import org.pinion.json.model.users.KeptContent;
import org.pinion.json.model.users.RemovedUser;
import org.pinion.json.model.users.User;
import org.pinion.json.model.users.UserInvitation;
import org.pinion.spi.access.Role;
import org.pinion.spi.flow.Cursor;

/** Lists, adds and removes users. See {@link ClusterTopics} for threads and errors. */
public final class UserCalls {
    private final DocumentCalls calls;

    UserCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The users that have not been removed. */
    public Cursor<User> list() {
        return calls.request("GET", "/users").cursor(User.class);
    }

    /** Adds a user, who can then be given tokens. Fails with 409 if the name is or was in use. */
    public CommandResult add(String name) {
        return calls.request("POST", "/users/{name}", name).one(CommandResult.class);
    }

    /** Adds a user under the name of a removed one, with that user's pins and quota but not their tokens. */
    public CommandResult addReusingName(String name) {
        return calls.request("POST", "/users/{name}", name)
                .with("reuse-name", true)
                .one(CommandResult.class);
    }

    /** Adds the user if necessary, and creates a token for the peer's URL of remote access. Fails with 409 if no listener serves other machines over TLS. */
    public UserInvitation invite(String name, Role role) {
        return calls.request("POST", "/users/{name}/invitation", name)
                .with("role", role.text())
                .one(UserInvitation.class);
    }

    /**
     * As {@link #invite(String, Role)}, for one of the peer's addresses. Fails with 409 if the peer is not served at that address.
     *
     * @param address the peer's {@code HOST} or {@code HOST:PORT}, as the user reaches it
     */
    public UserInvitation invite(String name, Role role, String address) {
        return calls.request("POST", "/users/{name}/invitation", name)
                .with("role", role.text())
                .with("address", address)
                .one(UserInvitation.class);
    }

    /** Removes a user and revokes their tokens; their pins stay. */
    public RemovedUser remove(String name) {
        return remove(name, false);
    }

    /** As {@link #remove(String)}; with {@code force}, even if no administrator's token is left. */
    public RemovedUser remove(String name, boolean force) {
        return calls.request("DELETE", "/users/{name}", name)
                .with("force", force)
                .one(RemovedUser.class);
    }

    /**
     * Gives all that a user keeps to another user, and then removes the first. If anything stays, it fails with 409, names that, and does not remove
     * the user. It is safe to repeat.
     */
    public RemovedUser removeAndHandOver(String name, String heir) {
        return calls.request("DELETE", "/users/{name}", name)
                .with("hand-over", heir)
                .one(RemovedUser.class);
    }

    /** What a user keeps, also a removed one: a line for their pins, for their links, and for each named pin, site and bucket. */
    public Cursor<KeptContent> content(String name) {
        return calls.request("GET", "/users/{name}/content", name).cursor(KeptContent.class);
    }
}
