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
 * Which problems began, last, and are over. One that comes and goes within {@link #QUIET_PERIOD} is one that lasts. Pure; not for
 * several threads.
 */
final class ProblemDebouncer {
    /** How often one that lasts is told again. */
    static final Duration REPEAT = Duration.ofMinutes(1);
    /** How long one has to be away until it is over. */
    static final Duration QUIET_PERIOD = Duration.ofSeconds(30);

    private final Map<ProblemKey, Episode> episodes = new HashMap<>();

    /** One kind of problem of one peer. */
    record ProblemKey(PeerId peer, String code) {}

    /** What there is to tell of a problem. */
    enum Step {
        BEGAN,
        LASTS,
        OVER
    }

    /**
     * Something to tell.
     *
     * @param text the problem as it was seen last
     * @param lasted time since it began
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
     * One look.
     *
     * @param there all problems that there are now, with their texts
     * @param nowNanos the time on a clock that only goes forward
     */
    List<Change> update(Map<ProblemKey, String> there, long nowNanos) {
        List<Change> changes = new ArrayList<>();
        there.forEach((trouble, text) -> {
            Episode episode = episodes.get(trouble);
            Step step = null;
            if (episode == null) {
                episode = new Episode(nowNanos);
                episodes.put(trouble, episode);
                step = Step.BEGAN;
            } else if (nowNanos - episode.reportedNanos >= REPEAT.toNanos()) {
                episode.reportedNanos = nowNanos;
                step = Step.LASTS;
            }
            episode.seenNanos = nowNanos;
            episode.text = text;
            if (step != null) {
                changes.add(new Change(step, trouble, text, Duration.ofNanos(nowNanos - episode.beganNanos)));
            }
        });
        Iterator<Map.Entry<ProblemKey, Episode>> all = episodes.entrySet().iterator();
        while (all.hasNext()) {
            Map.Entry<ProblemKey, Episode> entry = all.next();
            Episode episode = entry.getValue();
            if (!there.containsKey(entry.getKey()) && nowNanos - episode.seenNanos >= QUIET_PERIOD.toNanos()) {
                all.remove();
                Duration lasted = Duration.ofNanos(episode.seenNanos - episode.beganNanos);
                changes.add(new Change(Step.OVER, entry.getKey(), episode.text, lasted));
            }
        }
        return changes;
    }
}
