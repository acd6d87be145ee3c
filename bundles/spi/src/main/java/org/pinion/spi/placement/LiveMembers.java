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
package org.pinion.spi.placement;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;
import org.pinion.ipld.multiformats.PeerId;

/** The members of the cluster as their latest pings describe them. Any thread; never blocks. */
@ProviderType
@FunctionalInterface
public interface LiveMembers {
    /** The members whose ping is valid, sorted by ID. This peer is among them once it is ready. */
    List<Member> list();

    /**
     * One live member.
     *
     * @param peer its ID
     * @param writes whether this peer trusts it and it has not announced that it is a follower
     * @param controls whether it writes and runs a {@link ReplicaController}
     * @param repairs whether it announces that {@code disable_repinning} is off
     * @param full whether it has no free space
     * @param ipfsUp false if it reports that its IPFS node does not respond
     */
    record Member(PeerId peer, boolean writes, boolean controls, boolean repairs, boolean full, boolean ipfsUp) {}
}
