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
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.placement.Move;

/** Where the copies of a family are while the passes reassign them. A peer gives all of its members to one target, or none. Not thread-safe. */
final class FamilyCopies {
    private final PlanInput input;
    private final Participants peers;
    private final PinFamily family;

    /** The numbers of each member's holders. */
    private final int[][] before;

    private final int[][] holders;
    private final BitSet unmovable = new BitSet();
    private boolean changed;

    FamilyCopies(PlanInput input, PinFamily family) {
        this.input = input;
        this.family = family;
        peers = input.participants();
        before = new int[family.members().size()][];
        holders = new int[before.length][];
        for (int member = 0; member < before.length; member++) {
            Pin pin = pin(member);
            before[member] =
                    pin.isEverywhere() ? IntStream.range(0, peers.count()).toArray() : peers.holders(pin);
            holders[member] = before[member].clone();
            unmovable.set(member, !input.isMovable(family.members().get(member), before[member]));
        }
    }

    PinFamily family() {
        return family;
    }

    private Pin pin(int member) {
        return family.members().get(member).pin();
    }

    /** The peers that hold a member; negative for those that do not take part. The array must not be changed. */
    int[] holders() {
        return holders.length == 1
                ? holders[0]
                : Arrays.stream(holders).flatMapToInt(Arrays::stream).distinct().toArray();
    }

    /** Whether a pass has reassigned a copy. */
    boolean isChanged() {
        return changed;
    }

    boolean isMovableFrom(int source) {
        return source >= 0
                && (unmovable.isEmpty() || !membersOn(holders, source).intersects(unmovable));
    }

    /** What the family takes on one of its holders. */
    double bytesOn(int holder) {
        return holders.length == 1
                ? (double) family.members().get(0).bytes()
                : family.bytes(membersOn(holders, holder));
    }

    /** What a target lacks of the members that a source holds. */
    double cost(int source, int target) {
        if (holders.length == 1) {
            return bytesOn(source);
        }
        BitSet both = membersOn(holders, source);
        both.or(membersOn(holders, target));
        return Math.max(0, family.bytes(both) - bytesOn(target));
    }

    /** Whether the target holds none of the source's members, and their rules let it take them all. */
    boolean permitsMove(int source, int target) {
        for (int member = 0; member < holders.length; member++) {
            if (indexOf(holders[member], source) >= 0
                    && (indexOf(holders[member], target) >= 0
                            || !input.rules()
                                    .permitsMove(
                                            changed ? reassigned(member) : pin(member),
                                            peers.get(source).id(),
                                            peers.get(target).id()))) {
                return false;
            }
        }
        return true;
    }

    private Pin reassigned(int member) {
        List<PeerId> allocations = new ArrayList<>(pin(member).allocations());
        for (int slot = 0; slot < allocations.size(); slot++) {
            if (holders[member][slot] >= 0) {
                allocations.set(slot, peers.get(holders[member][slot]).id());
            }
        }
        return pin(member).withAllocations(allocations);
    }

    void reassign(int source, int target) {
        changed = true;
        for (int[] ofMember : holders) {
            int slot = indexOf(ofMember, source);
            if (slot >= 0) {
                ofMember[slot] = target;
            }
        }
    }

    /** The moves from the first holders to the present ones, each with the bytes that its target lacks after the moves before it. */
    List<Move> moves() {
        if (!changed) {
            return List.of();
        }
        List<Move> moves = new ArrayList<>();
        Map<Integer, BitSet> arrived = new HashMap<>();
        for (int member = 0; member < before.length; member++) {
            for (int slot = 0; slot < before[member].length; slot++) {
                int source = before[member][slot];
                if (indexOf(holders[member], source) < 0) {
                    int target = replacement(before[member], holders[member], slot);
                    BitSet there = arrived.computeIfAbsent(target, peer -> membersOn(before, peer));
                    double had = family.bytes(there);
                    there.set(member);
                    moves.add(new Move(
                            pin(member).cid(),
                            peers.get(source).id(),
                            peers.get(target).id(),
                            (long) Math.max(1, family.bytes(there) - had)));
                }
            }
        }
        return moves;
    }

    /** If a former holder took this place, it keeps its copy, and its own replacement takes this one. */
    private static int replacement(int[] first, int[] last, int slot) {
        int target = last[slot];
        for (int i = 0; i < first.length && indexOf(first, target) >= 0; i++) {
            target = last[indexOf(first, target)];
        }
        return target;
    }

    private static BitSet membersOn(int[][] holders, int peer) {
        BitSet members = new BitSet();
        for (int member = 0; member < holders.length; member++) {
            members.set(member, indexOf(holders[member], peer) >= 0);
        }
        return members;
    }

    private static int indexOf(int[] holders, int peer) {
        for (int slot = 0; slot < holders.length; slot++) {
            if (holders[slot] == peer) {
                return slot;
            }
        }
        return -1;
    }
}
