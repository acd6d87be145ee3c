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
package org.pinion.spi.datastore.internal;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.FreeSpace.Room;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;

/**
 * Tells that a disk is full, for as long as it is: from the first look that finds nothing left for content until there is
 * clearly room again. Any thread.
 */
public final class FullDisk implements ProblemSource {
    /** What the problem is called. */
    public static final String CODE = "disk-full";

    private final FreeSpace space;
    private final InstantSource clock;
    private @Nullable Instant since;

    /** Tells of the disk that {@code space} watches. */
    public FullDisk(FreeSpace space, InstantSource clock) {
        this.space = space;
        this.clock = clock;
    }

    @Override
    public synchronized List<Problem> problems() {
        Room room;
        try {
            room = space.look();
        } catch (ClusterException unreadable) {
            return List.of(problem("disk-unreadable", String.valueOf(unreadable.getMessage())));
        }
        // a disk at its limit must not come and go as a problem with each small change
        long enough = since == null ? room.reserve() : room.reserve() + room.reserve() / 4;
        if (room.free() >= enough) {
            since = null;
            return List.of();
        }
        return List.of(problem(
                CODE,
                "disk full: for " + space.folder() + " " + Math.max(room.free(), 0) + " of "
                        + room.total() + " bytes are free, " + room.reserve()
                        + " are reserved; new content is refused: unpin content and run \"trash empty\" and \"ipfs gc\", or enlarge"
                        + " the disk"));
    }

    private Problem problem(String code, String text) {
        Instant began = since == null ? clock.instant() : since;
        since = began;
        return new Problem(code, text, began);
    }
}
