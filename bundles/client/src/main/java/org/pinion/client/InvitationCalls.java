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
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.invitations.NewInvitation;
import org.pinion.json.model.invitations.OpenInvitation;

/** Invites new peers, and grants and withdraws trust. See {@link ClusterTopics} for threads and errors. */
public final class InvitationCalls {
    private final DocumentCalls calls;

    InvitationCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** Creates an invitation for one peer, valid for 1 second to 30 days. The result is secret, so do not log it. */
    public NewInvitation create(Duration lifetime) {
        return calls.request("POST", "/invitations").with("expire-in", lifetime).one(NewInvitation.class);
    }

    /** The same for a peer that reaches the contacted one at an outer address: {@code HOST}, {@code HOST:PORT} or a multiaddress. */
    public NewInvitation create(Duration lifetime, String address) {
        return calls.request("POST", "/invitations")
                .with("expire-in", lifetime)
                .with("address", address)
                .one(NewInvitation.class);
    }

    /** The open invitations of the contacted peer. */
    public List<OpenInvitation> list() {
        return calls.request("GET", "/invitations").list(OpenInvitation.class);
    }

    /** Revokes an invitation of the contacted peer. */
    public CommandResult revoke(String id) {
        return calls.request("DELETE", "/invitations/{id}", id).one(CommandResult.class);
    }

    /** Makes all peers trust a peer, which gives it an administrator's access. CRDT only. */
    public CommandResult trust(PeerId peer) {
        return calls.request("POST", "/invited-peers/{peer}", peer).one(CommandResult.class);
    }

    /** Withdraws the trust in a peer that was invited or admitted. CRDT only. */
    public CommandResult distrust(PeerId peer) {
        return calls.request("DELETE", "/invited-peers/{peer}", peer).one(CommandResult.class);
    }
}
