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
import java.util.List;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.links.NewShareLink;
import org.pinion.json.model.links.ShareLink;

/** Manages the links with which anybody can read one file or folder. See {@link ClusterTopics} for threads and errors. */
public final class ShareCalls {
    private final DocumentCalls calls;

    ShareCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /**
     * Creates a link. Only this result contains its secret, so do not log it.
     *
     * @param reference the name or the CID of a pin, or the name of a site, and optionally a path below it
     * @param lifetime from one second to 365 days
     */
    public NewShareLink create(String reference, Duration lifetime) {
        return calls.request("POST", "/shares")
                .with("path", reference)
                .with("expire-in", lifetime)
                .one(NewShareLink.class);
    }

    /** The caller's valid links, or for a manager those of all users, newest first. */
    public List<ShareLink> list() {
        return calls.request("GET", "/shares").list(ShareLink.class);
    }

    /** Gives a new URL to a link whose URL the removal of a peer has voided. */
    public NewShareLink renew(String id) {
        return calls.request("POST", "/shares/{id}/renew", id).one(NewShareLink.class);
    }

    /** Revokes a link for good. */
    public CommandResult revoke(String id) {
        return calls.request("DELETE", "/shares/{id}", id).one(CommandResult.class);
    }
}
