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
package org.pinion.cluster.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Turns the results of periodic checks into events: a problem began, persists, or is over. A problem that disappears
 * and recurs within {@link #QUIET_PERIOD} counts as one. No I/O; not thread-safe.
 */
final class ProblemDebouncer {
    /** The interval at which a persisting problem is reported again. */
    static final Duration REPEAT = Duration.ofMinutes(1);
    /** How long a problem has to be absent before it is over. */
    static final Duration QUIET_PERIOD = Duration.ofSeconds(30);

    private final Map<ProblemKey, Episode> episodes = new HashMap<>();

    /** Identifies a problem by its peer and its code. */
    record ProblemKey(PeerId peer, String code) {}

    /** The kind of an event. */
    enum Step {
        BEGAN,
        LASTS,
        OVER
    }

    /**
     * An event to report.
     *
     * @param text the latest text of the problem
     * @param lasted the time since the problem began
     */
    record Change(Step step, ProblemKey key, String text, Duration lasted) {}

    private static final class Episode {
        private final long beganNanos;
        private long reportedNanos;
        private long seenNanos;
        private String text = "";

        private Episode(long nowNanos) {
            beganNanos = nowNanos;
            reportedNanos = nowNanos;
        }
    }

    /**
     * Takes the result of one round of checks and returns the events that follow from it.
     *
     * @param current all current problems, with their texts
     * @param nowNanos the time of a monotonic clock
     */
    List<Change> update(Map<ProblemKey, String> current, long nowNanos) {
        List<Change> changes = new ArrayList<>();
        current.forEach((key, text) -> {
            Episode episode = episodes.get(key);
            Step step = null;
            if (episode == null) {
                episode = new Episode(nowNanos);
                episodes.put(key, episode);
                step = Step.BEGAN;
            } else if (nowNanos - episode.reportedNanos >= REPEAT.toNanos()) {
                episode.reportedNanos = nowNanos;
                step = Step.LASTS;
            }
            episode.seenNanos = nowNanos;
            episode.text = text;
            if (step != null) {
                changes.add(new Change(step, key, text, Duration.ofNanos(nowNanos - episode.beganNanos)));
            }
        });
        Iterator<Map.Entry<ProblemKey, Episode>> all = episodes.entrySet().iterator();
        while (all.hasNext()) {
            Map.Entry<ProblemKey, Episode> entry = all.next();
            Episode episode = entry.getValue();
            if (!current.containsKey(entry.getKey()) && nowNanos - episode.seenNanos >= QUIET_PERIOD.toNanos()) {
                all.remove();
                Duration lasted = Duration.ofNanos(episode.seenNanos - episode.beganNanos);
                changes.add(new Change(Step.OVER, entry.getKey(), episode.text, lasted));
            }
        }
        return changes;
    }
}
