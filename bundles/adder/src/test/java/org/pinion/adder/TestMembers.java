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
package org.pinion.adder;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.Stubs;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** A membership in which every peer is an online member, unless a test says otherwise. */
final class TestMembers {
    private final Map<PeerId, MemberState> states = new ConcurrentHashMap<>();

    void set(PeerId peer, MemberState.Role role, boolean online, String contentRefusal) {
        states.put(peer, new MemberState(peer, peer.toString(), role, true, online, contentRefusal));
    }

    private MemberState of(PeerId peer) {
        return states.getOrDefault(
                peer, new MemberState(peer, peer.toString(), MemberState.Role.MEMBER, true, true, ""));
    }

    Members service() {
        MembershipSnapshot snapshot = Stubs.stub(MembershipSnapshot.class, Map.of("of", args -> of((PeerId) args[0])));
        return Stubs.stub(Members.class, Map.of("snapshot", args -> snapshot));
    }
}
