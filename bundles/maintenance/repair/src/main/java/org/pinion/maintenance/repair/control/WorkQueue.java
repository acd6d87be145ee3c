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
package org.pinion.maintenance.repair.control;

import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.spi.Pin;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.GroupScan;

/**
 * The pins that wait for a move, by urgency, in bounded memory. Each need that a census has found reads the pins of its groups
 * as moves can start, so pins that cannot be helped never keep others out. Owned by the controller's lane.
 */
final class WorkQueue {
    /** The most pins of one need that are held in memory. */
    static final int MAX_QUEUED = 8192;

    private static final int READ_AHEAD = 256;

    private final RepairParts parts;
    private final Triage triage;
    private final Map<PinNeed, Level> levels = new EnumMap<>(PinNeed.class);

    private static final class Level {
        final Set<Cid> queued = new LinkedHashSet<>();

        @Nullable
        GroupScan reader;

        /** An estimate of the pins that the reader has yet to find. */
        long unread;

        boolean hasWork() {
            return reader != null || !queued.isEmpty();
        }
    }

    /** Decides which pins are queued. */
    interface Triage {
        /** What a pin needs; null if nothing. */
        @Nullable
        PinNeed need(Pin pin);

        /** Whether any pin of a group that has a need could be helped. */
        boolean isWorkable(PinGroups.Group group, Pin template);

        /** Whether a pin that has a need is worth a move. */
        boolean isWorkable(Pin pin);
    }

    WorkQueue(RepairParts parts, Triage triage) {
        this.triage = triage;
        this.parts = parts;
    }

    private Level level(PinNeed need) {
        return levels.computeIfAbsent(need, key -> new Level());
    }

    void clear() {
        levels.clear();
    }

    /** Makes each need of a census read its pins, unless it is still doing so. */
    void plan(Map<PinNeed, Long> counts) {
        counts.forEach((need, count) -> {
            Level level = level(need);
            if (level.reader == null) {
                level.reader = parts.scans.pins(group -> isWanted(group, need));
                level.unread = count;
            }
        });
    }

    private boolean isWanted(PinGroups.Group group, PinNeed need) {
        Pin template = parts.scans.template(group.key());
        if (triage.need(template) != need) {
            return false;
        }
        boolean workable = triage.isWorkable(group, template);
        if (!workable) {
            level(need).unread = Math.max(0, level(need).unread - group.pins());
        }
        return workable;
    }

    /** Adds one pin; returns false if there are too many. */
    boolean offer(PinNeed need, Cid cid) {
        Set<Cid> queued = level(need).queued;
        if (queued.size() >= MAX_QUEUED) {
            return false;
        }
        queued.add(cid);
        return true;
    }

    /** The most urgent need that has work; null if there is none. */
    @Nullable
    PinNeed mostUrgent() {
        return levels.entrySet().stream()
                .filter(level -> level.getValue().hasWork())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    /** Takes the next pin of a need; null if the pin set has to be read first. */
    @Nullable
    Cid poll(PinNeed need) {
        Iterator<Cid> queued = level(need).queued.iterator();
        if (!queued.hasNext()) {
            return null;
        }
        Cid cid = queued.next();
        queued.remove();
        return cid;
    }

    /** Reads one batch of the pins that have a need, and returns when to go on. */
    Next read(PinNeed need) {
        Level level = level(need);
        GroupScan reader = Objects.requireNonNull(level.reader);
        boolean ended = reader.advance(pin -> {
            if (triage.need(pin) == need) {
                level.unread = Math.max(0, level.unread - 1);
                if (triage.isWorkable(pin)) {
                    level.queued.add(pin.cid());
                }
            }
            return level.queued.size() < READ_AHEAD;
        });
        if (ended) {
            level.reader = null;
            level.unread = 0;
        }
        return ended || !level.queued.isEmpty() ? Next.NOW : reader.next();
    }

    /** About how many pins wait, by reason. */
    Map<String, Long> waiting() {
        Map<String, Long> waiting = new TreeMap<>();
        levels.forEach((need, level) -> {
            if (level.unread + level.queued.size() > 0) {
                waiting.merge(need.reason(), level.unread + level.queued.size(), Long::sum);
            }
        });
        return waiting;
    }
}
