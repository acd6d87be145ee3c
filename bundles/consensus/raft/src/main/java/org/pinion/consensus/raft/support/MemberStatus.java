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
package org.pinion.consensus.raft.support;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;

/**
 * One peer's view of the cluster. On the wire it is a line of fields separated by spaces; later versions may append
 * more.
 *
 * @param term the current term
 * @param leader the leader's ID, or empty if it is unknown
 * @param last the index of the last log entry
 * @param committed the commit index
 * @param applied the index of the last entry that was applied to the pin set
 * @param snapshot the index of the last snapshot, up to which the log may be purged
 * @param membersSince the index of the current configuration entry
 * @param members the voting members, sorted
 * @param waiting whether the peer has no log and waits to be added
 * @param pins the size of its pin set; {@link #UNCOUNTED} unless the status is a response
 */
public record MemberStatus(
        long term,
        String leader,
        long last,
        long committed,
        long applied,
        long snapshot,
        long membersSince,
        List<PeerId> members,
        boolean waiting,
        long pins) {
    /** Stands for an unknown number of pins. */
    public static final long UNCOUNTED = -1;

    private static final int PARTS = 10;
    private static final String NOBODY = "-";

    /** A status without the number of pins. */
    public MemberStatus(
            long term,
            String leader,
            long last,
            long committed,
            long applied,
            long snapshot,
            long membersSince,
            List<PeerId> members,
            boolean waiting) {
        this(term, leader, last, committed, applied, snapshot, membersSince, members, waiting, UNCOUNTED);
    }

    public MemberStatus withPins(long count) {
        return new MemberStatus(
                term, leader, last, committed, applied, snapshot, membersSince, members, waiting, count);
    }

    public byte[] encode() {
        String names = String.join(",", members.stream().map(PeerId::toString).toList());
        return String.join(
                        " ",
                        String.valueOf(term),
                        leader.isEmpty() ? NOBODY : leader,
                        String.valueOf(last),
                        String.valueOf(committed),
                        String.valueOf(applied),
                        String.valueOf(snapshot),
                        String.valueOf(membersSince),
                        names.isEmpty() ? NOBODY : names,
                        String.valueOf(waiting),
                        String.valueOf(pins))
                .getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Decodes a status response.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    public static MemberStatus decode(byte[] text) {
        String[] parts = new String(text, StandardCharsets.US_ASCII).split(" ");
        if (parts.length < PARTS) {
            throw new IllegalArgumentException(parts.length + " parts, at least " + PARTS + " expected");
        }
        return new MemberStatus(
                Long.parseLong(parts[0]),
                parts[1].equals(NOBODY) ? "" : parts[1],
                Long.parseLong(parts[2]),
                Long.parseLong(parts[3]),
                Long.parseLong(parts[4]),
                Long.parseLong(parts[5]),
                Long.parseLong(parts[6]),
                parts[7].equals(NOBODY)
                        ? List.of()
                        : Stream.of(parts[7].split(",")).map(PeerId::parse).toList(),
                Boolean.parseBoolean(parts[8]),
                Long.parseLong(parts[9]));
    }
}
