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
package org.pinion.maintenance.trash;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.toolkit.internal.TrashProtocol;

/**
 * Selects pins in the trash. The times are in milliseconds since the epoch.
 *
 * @param sinceMillis the earliest unpin
 * @param untilMillis the latest unpin
 * @param name a part of the name; empty for any
 * @param wholeName whether the name must be equal
 * @param withoutKinds pins whose owners are all of these kinds do not match, because their claims are shown in their place
 */
record TrashFilter(long sinceMillis, long untilMillis, String name, boolean wholeName, List<String> withoutKinds) {
    TrashFilter(long sinceMillis, long untilMillis, String name, boolean wholeName) {
        this(sinceMillis, untilMillis, name, wholeName, List.of());
    }

    TrashFilter withName(String text, boolean isWhole) {
        return new TrashFilter(sinceMillis, untilMillis, text, isWhole, withoutKinds);
    }

    /** Whether the claims of a pin are shown in its place. */
    boolean leavesToClaims(Pin pin) {
        if (withoutKinds.isEmpty() || !OwnerMarks.isMarked(pin)) {
            return false;
        }
        OwnerMarks marks = OwnerMarks.of(pin);
        return marks.operators() == null
                && marks.listed().stream().allMatch(owner -> withoutKinds.contains(owner.kind()));
    }

    /** The filter of a request by this peer's clock, which is {@code offsetMillis} behind the caller's. */
    static TrashFilter of(TrashProtocol.Find request, long offsetMillis) {
        return new TrashFilter(
                shifted(request.since(), offsetMillis),
                shifted(request.until(), offsetMillis),
                request.name(),
                request.wholeName(),
                request.withoutKinds());
    }

    private static long shifted(long millis, long offsetMillis) {
        return millis == Long.MIN_VALUE || millis == Long.MAX_VALUE ? millis : millis - offsetMillis;
    }

    boolean limitsTime() {
        return sinceMillis != Long.MIN_VALUE || untilMillis != Long.MAX_VALUE;
    }

    TrashProtocol.Find request(long nowMillis, boolean latest, int limit, @Nullable Cid after) {
        return new TrashProtocol.Find(
                nowMillis, sinceMillis, untilMillis, name, wholeName, latest, limit, after, withoutKinds);
    }

    boolean matches(Pin pin, long unpinnedMillis) {
        String pinName = pin.options().name();
        return unpinnedMillis >= sinceMillis
                && unpinnedMillis <= untilMillis
                && (wholeName ? pinName.equals(name) : pinName.contains(name))
                && !leavesToClaims(pin);
    }
}
