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
package org.pinion.maintenance.repair.common;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Map;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.config.internal.ByteSize;

/**
 * The section {@code maintenance.repair}.
 *
 * @param gracePeriod how long a peer is offline before its copies are replaced
 * @param replaceAboveMin whether they are replaced also for pins that keep their minimum without them
 * @param maxMoves the most moves in flight in the cluster
 * @param maxMovesPerPeer the most copies that one peer fetches for moves
 * @param smallPinBytes the size up to which several pins count as one for that limit
 * @param maxBytesInFlight the most bytes of those copies in the cluster
 * @param stallTimeout how long a target may take, in addition to the time for the size of the copy
 * @param hours when moves may start, as {@code HH:MM-HH:MM} in UTC; empty for always
 */
public record RepairSettings(
        Duration gracePeriod,
        boolean replaceAboveMin,
        int maxMoves,
        int maxMovesPerPeer,
        long smallPinBytes,
        long maxBytesInFlight,
        Duration stallTimeout,
        String hours) {

    public static RepairSettings of(Map<String, ?> section) {
        SectionValues values = SectionValues.of(section);
        return new RepairSettings(
                values.duration("grace_period"),
                values.flag("replace_above_min"),
                values.count("max_moves"),
                values.count("max_moves_per_peer"),
                ByteSize.parse(values.text("small_pin_size")),
                ByteSize.parse(values.text("max_bytes_in_flight")),
                values.duration("stall_timeout"),
                values.text("hours"));
    }

    /** Whether moves may start at a time. The range may cross midnight; equal ends mean the whole day. */
    public boolean isWithinHours(Instant when) {
        if (hours.isEmpty()) {
            return true;
        }
        LocalTime from = LocalTime.parse(hours.substring(0, 5));
        LocalTime to = LocalTime.parse(hours.substring(6));
        LocalTime now = LocalTime.ofInstant(when, ZoneOffset.UTC);
        return from.isBefore(to) ? !now.isBefore(from) && now.isBefore(to) : !now.isBefore(from) || now.isBefore(to);
    }
}
