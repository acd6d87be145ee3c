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
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.keyring.RecoverySecret;
import org.pinion.json.model.keyring.SecretFingerprints;

/**
 * Rotates the cluster secret, and returns the recovery secret. An excluded peer keeps its old secret. See {@link
 * ClusterTopics} for threads and errors.
 */
public final class SecretCalls {
    private final DocumentCalls calls;

    SecretCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The fingerprints of the cluster secrets on each peer. */
    public List<SecretFingerprints> list() {
        return calls.request("GET", "/secret").list(SecretFingerprints.class);
    }

    /** The first step of a rotation: generates a new secret, which all peers then also accept. */
    public CommandResult create(PeerId... excluded) {
        return step("/secret/add", excluded);
    }

    /** The second step: makes all peers dial with the new secret. */
    public CommandResult switchOver(PeerId... excluded) {
        return step("/secret/switch", excluded);
    }

    /** The last step: makes all peers accept only the secret that they dial with. */
    public CommandResult remove(PeerId... excluded) {
        return step("/secret/remove", excluded);
    }

    /** The secret that opens the sealed keys in the cluster's backups. */
    public RecoverySecret recovery() {
        return calls.request("POST", "/secret/recovery").one(RecoverySecret.class);
    }

    /** Replaces the recovery secret, and returns the new one. Every member has to be online. Earlier backups need the former secret. */
    public RecoverySecret rotateRecovery() {
        return calls.request("POST", "/secret/recovery/rotate").one(RecoverySecret.class);
    }

    private CommandResult step(String route, PeerId[] excluded) {
        DocumentRequest request = calls.request("POST", route);
        return (excluded.length == 0 ? request : request.with("exclude", List.of(excluded))).one(CommandResult.class);
    }
}
