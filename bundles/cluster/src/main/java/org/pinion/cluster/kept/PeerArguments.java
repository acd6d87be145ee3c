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
package org.pinion.cluster.kept;

import org.pinion.ipld.multiformats.PeerId;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** Names peers in the command lines that operators copy. Pure. */
final class PeerArguments {
    private PeerArguments() {}

    /** The name of a peer if it is unique and needs no quoting, and otherwise its ID. */
    static String of(MembershipSnapshot snapshot, PeerId peer) {
        String name = snapshot.of(peer).name();
        boolean isUnique = snapshot.peers().stream()
                        .filter(other -> other.name().equals(name))
                        .count()
                == 1;
        return isUnique && name.matches("\\w[\\w.-]{0,40}") ? name : peer.toString();
    }
}
