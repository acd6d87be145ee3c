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
package org.pinion.api.s3;

import java.util.List;
import org.pinion.common.migration.RecordUpgrades;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.json.document.Documents;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;

/** Opens the access keys to the simulator, which has no HTTP. */
public final class SimulatedKeys {
    private SimulatedKeys() {}

    /** The caller of a correctly signed request. */
    public static Caller authenticate(SimulatedPeer peer, String id) {
        return peer.get(AccessKeys.class).require(id).caller();
    }

    /** The secret with which a request has to be signed. */
    public static String secret(SimulatedPeer peer, String id) {
        return peer.get(AccessKeys.class).require(id).secret();
    }

    /** Creates an operator's key with the entries that a record with these has after its upgrade, and returns its ID. */
    public static String storeUpgraded(SimulatedPeer peer, String... buckets) {
        AccessKeys keys = peer.get(AccessKeys.class);
        AccessKeys.Row old = keys.create("", Role.OWN, List.of(buckets), null).row();
        byte[] upgraded = RecordUpgrades.upgrade("access-keys", old.id(), Documents.toJson(old));
        return keys.create(
                        "",
                        Role.OWN,
                        Documents.fromJson(upgraded, AccessKeys.Row.class).buckets(),
                        null)
                .row()
                .id();
    }

    /** Whether a running request of that caller may go on. */
    public static boolean isStillValid(SimulatedPeer peer, Caller caller) {
        return peer.get(AccessKeys.class).isStillValid(caller);
    }
}
