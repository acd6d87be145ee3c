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
package org.pinion.names.common.switching;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.names.VersionReservations;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** Sums what publishes have reserved of a quota, and its usage does not include yet. Any thread; may block on the disk. */
public final class ReservedBytes implements VersionReservations {
    private final NameStore store;
    private final Part<PinSizes> sizes;
    private final InstantSource clock;

    /** Reads a store that has been loaded. */
    public ReservedBytes(NameStore store, Parts parts, InstantSource clock) {
        this.store = store;
        sizes = parts.of(PinSizes.class);
        this.clock = clock;
    }

    @Override
    public long reservedBytes(String user) {
        store.refresh();
        List<VersionHistory> histories = store.ofUser(user);
        return attempts(histories, user, clock.instant())
                        .mapToLong(PublishAttempt::reservedBytes)
                        .sum()
                + unmeasured(histories, user, cid -> sizes.get().size(cid));
    }

    /** The running attempts of a user that have a reservation. */
    static Stream<PublishAttempt> attempts(List<VersionHistory> histories, String user, Instant now) {
        return histories.stream()
                .flatMap(history -> history.running(now).stream())
                .filter(attempt -> attempt.owner().equals(user) && attempt.reservedBytes() > 0);
    }

    /** A version from another peer can arrive before its size, and until then the usage leaves it out. */
    static long unmeasured(List<VersionHistory> histories, String user, Function<Cid, OptionalLong> size) {
        return histories.stream()
                .flatMap(history -> history.keptVersions().stream())
                .filter(version -> version.owner().equals(user)
                        && size.apply(version.cid()).isEmpty())
                .mapToLong(NameVersion::reservedBytes)
                .sum();
    }
}
