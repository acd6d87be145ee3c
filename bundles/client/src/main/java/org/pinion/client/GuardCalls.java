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
import org.pinion.json.model.guards.GuardStatus;

/** Shows what may refuse pins and reads on the contacted peer. See {@link ClusterTopics} for threads and errors. */
public final class GuardCalls {
    private final DocumentCalls calls;

    GuardCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The guards with their states. */
    public List<GuardStatus> list() {
        return calls.request("GET", "/guards").list(GuardStatus.class);
    }

    /** Lets the peer work without an absent guard, and so without its rules. */
    public CommandResult switchOff(String name) {
        return calls.request("POST", "/guards/{name}/off", name).one(CommandResult.class);
    }
}
