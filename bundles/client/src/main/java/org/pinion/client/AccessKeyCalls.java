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

import java.util.List;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.buckets.AccessKeyInfo;
import org.pinion.json.model.buckets.NewAccessKey;
import org.pinion.spi.access.Role;

/** Switches the S3 API on and manages its access keys. Users who are not administrators manage only their own keys. See {@link ClusterTopics} for threads and errors. */
public final class AccessKeyCalls {
    private final DocumentCalls calls;

    /**
     * What a key may do.
     *
     * @param user to whom the key and its buckets belong; empty for the caller
     * @param role any but that of an administrator
     * @param buckets the only buckets that it opens, at most 100; empty for all that the user and the role allow
     * @param prefix the only folder that it opens in those buckets, or the beginning of keys with an asterisk, such as {@code db-*}; empty for all
     */
    public record Scope(String user, Role role, List<String> buckets, String prefix) {
        /** A scope of whole buckets. */
        public Scope(String user, Role role, List<String> buckets) {
            this(user, role, buckets, "");
        }
    }

    AccessKeyCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /**
     * Installs the API and switches it on at the members, and creates a key.
     *
     * @param listen the multiaddress at each member; empty to keep it, or for the default
     * @param allowPublic accepts that anybody can fetch the objects of a public cluster from IPFS
     * @param forRclone whether the response's message has the settings of rclone instead of environment variables
     */
    public NewAccessKey setUp(Scope scope, String listen, boolean allowPublic, boolean forRclone) {
        return request("/s3/setup", scope)
                .withUnlessEmpty("listen", listen)
                .with("allow-public", allowPublic)
                .with("rclone", forRclone)
                .one(NewAccessKey.class);
    }

    /** Creates a key. Its secret cannot be read again. */
    public NewAccessKey create(Scope scope) {
        return request("/access-keys", scope).one(NewAccessKey.class);
    }

    private DocumentRequest request(String route, Scope scope) {
        return calls.request("POST", route)
                .withUnlessEmpty("user", scope.user())
                .withUnlessEmpty("prefix", scope.prefix())
                .with("role", scope.role().text())
                .withUnlessEmpty("bucket", scope.buckets());
    }

    /** The keys, without their secrets. */
    public List<AccessKeyInfo> list() {
        return calls.request("GET", "/access-keys").list(AccessKeyInfo.class);
    }

    /** Gives a new secret to a key whose secret the removal of a peer has voided. */
    public NewAccessKey renew(String id) {
        return calls.request("POST", "/access-keys/{id}/renew", id).one(NewAccessKey.class);
    }

    /** Revokes a key on all peers, and ends its running requests. */
    public CommandResult revoke(String id) {
        return calls.request("DELETE", "/access-keys/{id}", id).one(CommandResult.class);
    }
}
