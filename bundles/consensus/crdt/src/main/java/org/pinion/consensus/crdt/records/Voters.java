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
package org.pinion.consensus.crdt.records;

import java.util.List;
import java.util.function.Function;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;

/** The members that have records, and so belong to the majorities. Any thread; never blocks. */
final class Voters {
    private final PeerId self;
    private final Part<Members> members;
    private final Function<PeerId, String> agents;

    /** {@code agents} returns the agent version with which a peer has identified itself, or the empty text. */
    Voters(PeerId self, Parts parts, Function<PeerId, String> agents) {
        this.self = self;
        this.agents = agents;
        members = parts.of(Members.class);
    }

    /** The voters beside this peer. An offline member counts, whatever it may run. Throws {@code UNAVAILABLE} while the peer starts. */
    List<MemberState> others() {
        Members known = members.now();
        if (known == null) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the members are not known while the peer starts; try again");
        }
        return known.snapshot().peers().stream()
                .filter(peer -> peer.trusted() && peer.role() == MemberState.Role.MEMBER)
                .filter(peer -> !peer.peer().equals(self) && !runsAnotherProgram(peer.peer()))
                .toList();
    }

    private boolean runsAnotherProgram(PeerId peer) {
        String agent = agents.apply(peer);
        return !agent.isEmpty() && !agent.startsWith("pinion/");
    }

    /** Their number with this peer. Throws as {@link #others} does. */
    int count() {
        return 1 + others().size();
    }

    /** False only if the peer is known to be offline. */
    boolean mayBeOnline(PeerId peer) {
        Members known = members.now();
        return known == null || known.snapshot().of(peer).online();
    }

    static ClusterException offline() {
        return new ClusterException(ErrorCode.UNAVAILABLE, "it is offline");
    }
}
