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

import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.content.ResolvedContent;
import org.pinion.json.model.content.ResolvedPeer;

/** Turns the names that people use into CIDs and peer IDs. See {@link ClusterTopics} for threads and errors. */
public final class ResolverCalls {
    private final DocumentCalls calls;

    ResolverCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The path that a CID, path, URL, or the name of a pin or a site stands for. */
    public ResolvedContent content(String reference) {
        return calls.request("GET", "/resolve/content").with("path", reference).one(ResolvedContent.class);
    }

    /** The CID at the end of that path. */
    public Cid cid(String reference) {
        ResolvedContent found = calls.request("GET", "/resolve/content")
                .with("path", reference)
                .with("follow", true)
                .one(ResolvedContent.class);
        return Cid.parse(found.path().replaceFirst("^/ipfs/", ""));
    }

    /** The member with a name or ID. */
    public PeerId peer(String nameOrId) {
        return calls.request("GET", "/resolve/peer")
                .with("peer", nameOrId)
                .one(ResolvedPeer.class)
                .id();
    }
}
