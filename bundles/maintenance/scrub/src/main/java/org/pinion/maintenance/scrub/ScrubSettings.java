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
package org.pinion.maintenance.scrub;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.SectionValues;

/** The section {@code maintenance.scrub}, and the schedule that follows from it. */
record ScrubSettings(boolean automatic, Duration interval, long bytesPerSecond) {
    /** Later passes start within this last part of the interval: after 25 to 30 days by default. */
    private static final double SPREAD = 1.0 / 6;

    static ScrubSettings of(Map<String, ?> properties) {
        SectionValues values = SectionValues.of(properties);
        return new ScrubSettings(
                values.flag("automatic"), values.duration("interval"), values.number("bytes_per_second"));
    }

    /**
     * When a peer's next automatic pass starts. Each peer has its own offset, so peers that were set up together, or were
     * all told to scrub, do not load their disks at the same time.
     */
    Instant nextStart(PeerId peer, ScrubProgress progress) {
        double offset =
                (ByteBuffer.wrap(Multihash.sha256(peer.bytes()).digest()).getInt() >>> 1) / 0x1p31;
        Instant started = progress.started;
        return started == null
                ? progress.scheduledSince.plusMillis((long) (interval.toMillis() * offset))
                : started.plusMillis((long) (interval.toMillis() * (1 - offset * SPREAD)));
    }

    /** When the scrub is overdue unless a pass has finished by then. */
    Instant overdueAt(ScrubProgress progress) {
        Instant finished = progress.finished;
        Instant from =
                finished == null || finished.isBefore(progress.scheduledSince) ? progress.scheduledSince : finished;
        return from.plus(interval).plus(interval.dividedBy(2));
    }

    /** How long reading that many bytes has to take. */
    Duration timeFor(long bytes) {
        return Duration.ofNanos((long) (bytes * 1e9 / bytesPerSecond));
    }
}
