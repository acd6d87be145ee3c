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
import org.pinion.json.model.names.Follow;

/** Keeps pinned what an IPNS name or a DNSLink points to. See {@link ClusterTopics} for threads and errors. */
public final class FollowCalls {
    private final DocumentCalls calls;

    FollowCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The followed names. */
    public List<Follow> list() {
        return calls.request("GET", "/follows").list(Follow.class);
    }

    /** Follows a name such as {@code /ipns/docs.example.org}, or changes its retention. */
    public CommandResult add(String name, VersionRetention retention) {
        return calls.request("POST", "/follows")
                .with("name", name)
                .with(retention.query)
                .one(CommandResult.class);
    }

    /** Stops following a name, and releases its versions. */
    public CommandResult remove(String name) {
        return calls.request("DELETE", "/follows").with("name", name).one(CommandResult.class);
    }
}
