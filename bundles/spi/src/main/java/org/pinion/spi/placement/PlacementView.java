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
import java.util.Optional;
import java.util.Set;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;

/**
 * Answers placement questions from the metrics of one moment, without I/O and fast enough for millions of pins. Only the
 * {@link AllocationFilter}s are asked anew on each call. Not thread-safe.
 */
public interface PlacementView {
    /** The live peers that may hold pins and have the metrics that the allocator needs, before any filter; sorted. */
    List<PeerId> candidates();

    /** Why a peer gets no new copy of that many bytes of any pin; empty if it is a candidate that no filter refuses. */
    Optional<String> refusal(PeerId peer, long bytes);

    /**
     * Whether the pin's placement rules permit the copy that a peer holds. False only for a known violation, so true while the
     * peer's tags are unknown. {@link #permitsMove} and {@link #choose} take no such peer if the rules need its tags.
     */
    boolean permits(Pin pin, PeerId peer);

    /** Whether the pin's rules permit a copy on the target, and replacing the source by it leaves the copies as well spread. */
    boolean permitsMove(Pin pin, PeerId source, PeerId target);

    /**
     * Chooses peers for more copies, best first, under the pin's rules and the filters.
     *
     * @param holders the peers that keep their copies; they count for the spread and are not chosen
     * @param avoid other peers that are not chosen
     * @param count how many are wanted; fewer are returned if there are no more
     * @param bytes the size of a copy; 0 if it is unknown
     */
    List<PeerId> choose(Pin pin, List<PeerId> holders, Set<PeerId> avoid, int count, long bytes);
}
