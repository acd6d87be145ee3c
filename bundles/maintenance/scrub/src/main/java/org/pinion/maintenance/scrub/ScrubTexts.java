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

import java.util.Map;
import org.pinion.maintenance.common.Documents;
import org.pinion.maintenance.common.ReportTexts;

/** The text that commands show for the documents of {@link ScrubQueries}. Pure. */
final class ScrubTexts {
    private ScrubTexts() {}

    /** The state in one line. */
    static String state(Map<String, Object> status) {
        String percent = status.containsKey("percent") ? ", " + status.get("percent") + "% of the pin set done" : "";
        if (status.containsKey("paused_until")) {
            return "paused until " + status.get("paused_until") + percent;
        }
        if (!percent.isEmpty()) {
            return "running" + percent;
        }
        String last = status.containsKey("finished") ? "last finished " + status.get("finished") : "never scrubbed";
        String next = status.containsKey("next") ? ", next at " + status.get("next") : "";
        return "idle, " + last + (Boolean.TRUE.equals(status.get("automatic")) ? next : ", not automatic");
    }

    /** The state, and the counts of the running or the last pass. */
    static String status(Map<String, Object> status) {
        StringBuilder text = new StringBuilder(state(status));
        if (status.containsKey("started")) {
            text.append("\n  read: " + status.get("pins") + " pins, " + status.get("blocks") + " blocks, "
                    + ReportTexts.size(Documents.numberOrZero(status, "bytes")));
        }
        if (status.containsKey("started") || Documents.numberOrZero(status, "found") > 0) {
            text.append("\n  damaged blocks: " + status.get("found") + " found, " + status.get("repaired")
                    + " repaired, " + status.get("unrepairable") + " unrepairable");
        }
        if (Documents.numberOrZero(status, "skipped") > 0) {
            text.append("\n  skipped: " + status.get("skipped") + " pins");
        }
        if (status.get("error") instanceof String error && !error.isEmpty()) {
            text.append("\n  error: " + error);
        }
        return text.toString();
    }

    static String copy(Map<String, Object> copy) {
        String verified = copy.containsKey("verified") ? "last verified " + copy.get("verified") : "never verified";
        return switch (String.valueOf(copy.get("state"))) {
            case "absent" -> "has no copy";
            case "damaged" -> "damaged, " + verified;
            default -> verified;
        };
    }

    static String damage(Map<String, Object> damage) {
        return "block " + damage.get("block") + " of pin " + damage.get("cid") + ", since " + damage.get("since")
                + "\n  " + damage.get("error");
    }
}
