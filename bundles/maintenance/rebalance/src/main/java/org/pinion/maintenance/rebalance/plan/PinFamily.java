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
package org.pinion.maintenance.rebalance.plan;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.toolkit.internal.BlockSample;

/** Pins that move together, because they are versions of one name or share most of their bytes. Most families have one member. Not thread-safe. */
final class PinFamily {
    private static final int MAX_CACHED = 16;

    private final List<SizedPin> members;
    private final Map<Cid, BlockSample> samples;
    private final Map<BitSet, Double> cached = new BoundedMap<>(MAX_CACHED, true);

    PinFamily(List<SizedPin> members, Map<Cid, BlockSample> samples) {
        this.members = members;
        this.samples = samples;
    }

    List<SizedPin> members() {
        return members;
    }

    /** The distinct bytes of some members, given by their positions. A member without a sample counts in full. */
    double bytes(BitSet chosen) {
        if (chosen.cardinality() < 2) {
            return chosen.isEmpty()
                    ? 0
                    : (double) members.get(chosen.length() - 1).bytes();
        }
        return cached.computeIfAbsent((BitSet) chosen.clone(), this::estimate);
    }

    private double estimate(BitSet chosen) {
        List<BlockSample> known = new ArrayList<>();
        double unsampled = 0;
        double sampled = 0;
        double largest = 0;
        for (SizedPin member : chosen.stream().mapToObj(members::get).toList()) {
            BlockSample sample = samples.get(member.pin().cid());
            if (sample == null) {
                unsampled += (double) member.bytes();
            } else {
                known.add(sample);
                sampled += (double) member.bytes();
                largest = Math.max(largest, (double) member.bytes());
            }
        }
        return unsampled + Math.max(largest, Math.rint(sampled * BlockSample.distinctFraction(known)));
    }
}
