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
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.owners.PinOwner;
import org.pinion.json.model.requests.EndedRequests;
import org.pinion.json.model.requests.UserRequest;
import org.pinion.spi.flow.Cursor;

/**
 * Shows who wants a pin, and lists and ends the pin requests of users. See {@link ClusterTopics} for threads and
 * errors.
 */
public final class OwnerCalls {
    private final DocumentCalls calls;

    OwnerCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The owners of a pin, each with its terms. */
    public Cursor<PinOwner> list(Cid pin) {
        return calls.request("GET", "/owners/{cid}", pin).cursor(PinOwner.class);
    }

    /** Puts the operator in the place of a pin's owners whose records or bundle are lost. */
    public CommandResult adopt(Cid pin) {
        return calls.request("POST", "/owners/{cid}/adopt", pin).one(CommandResult.class);
    }

    /** The requests of the calling user, newest first. */
    public Cursor<UserRequest> requests() {
        return calls.request("GET", "/requests").cursor(UserRequest.class);
    }

    /** The requests of a user, newest first. */
    public Cursor<UserRequest> requests(String user) {
        return calls.request("GET", "/requests").with("user", user).cursor(UserRequest.class);
    }

    /** The requests for a CID that the caller may see. */
    public Cursor<UserRequest> requests(Cid pin) {
        return calls.request("GET", "/requests").with("cid", pin).cursor(UserRequest.class);
    }

    /** Ends all requests of a user, which unpins what nobody else wants. */
    public EndedRequests endRequests(String user) {
        return calls.request("DELETE", "/requests/{user}", user).one(EndedRequests.class);
    }
}
