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
import org.pinion.json.model.policy.PeerSettingChanges;
import org.pinion.json.model.policy.PeerSettings;

/**
 * Reads and changes the settings of single peers; {@link PolicyCalls} has those of the whole cluster. A peer is given by its name or ID.
 * See {@link ClusterTopics} for threads and errors.
 */
public final class PeerSettingCalls {
    private final DocumentCalls calls;

    PeerSettingCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** One key, a section, or with an empty key all settings, without secrets. Without peers, the contacted peer responds. */
    public List<PeerSettings> list(List<String> peers, String key) {
        return on(peers, read(key)).list(PeerSettings.class);
    }

    /** Like {@link #list}, for every member. */
    public List<PeerSettings> listOnAll(String key) {
        return onAll(read(key)).list(PeerSettings.class);
    }

    /**
     * Applies a value on some peers, and saves it in their service.json. A cluster's only member need not be named. The call fails if no peer
     * has saved the change; otherwise check {@link PeerSettingChanges#isComplete}.
     *
     * @param value text such as {@code 48h}, or JSON
     */
    public PeerSettingChanges set(List<String> peers, String key, String value) {
        return on(peers, change("POST", key)).send(new NewValue(value), PeerSettingChanges.class);
    }

    /** Like {@link #set}, for every present member. */
    public PeerSettingChanges setOnAll(String key, String value) {
        return onAll(change("POST", key)).send(new NewValue(value), PeerSettingChanges.class);
    }

    /** Resets a key to its default, or removes a section, in the same way as {@link #set}. */
    public PeerSettingChanges unset(List<String> peers, String key) {
        return on(peers, change("DELETE", key)).one(PeerSettingChanges.class);
    }

    /** Like {@link #unset}, for every present member. */
    public PeerSettingChanges unsetOnAll(String key) {
        return onAll(change("DELETE", key)).one(PeerSettingChanges.class);
    }

    private DocumentRequest read(String key) {
        return calls.request("GET", "/config/peers").withUnlessEmpty("key", key);
    }

    private DocumentRequest change(String method, String key) {
        return calls.request(method, "/config/peers/{key}", key);
    }

    private static DocumentRequest on(List<String> peers, DocumentRequest request) {
        return peers.isEmpty() ? request : request.with("peer", String.join(",", peers));
    }

    private static DocumentRequest onAll(DocumentRequest request) {
        return request.with("all", true);
    }

    private record NewValue(String value) {}
}
