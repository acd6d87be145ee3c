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
package org.pinion.common;

import java.util.Map;
import java.util.stream.Collectors;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.events.Event;

/**
 * Describes events for the console and the shell. The events of every pin have no message of their own, so that their sentences cost
 * nothing until somebody reads them. Any thread.
 */
public final class EventSentences {
    /** The field in which a publisher gives the sentence. */
    public static final String MESSAGE = "message";

    private EventSentences() {}

    /** Returns the event's message, or builds one from its fields. It has whole CIDs and peer IDs, which a viewer may replace by names. */
    public static String of(Event event) {
        Object message = event.fields().get(MESSAGE);
        if (message != null) {
            return text(message);
        }
        return switch (event.type()) {
            case "pin_added" -> field(event, "pin") + " was added or changed";
            case "pin_removed" -> field(event, "pin") + " was unpinned";
            case "status_changed" ->
                field(event, "cid") + " " + step(TrackerStatus.ofText(field(event, "status"))) + " on "
                        + field(event, "peer");
            case "peer_up" -> field(event, "peer") + " connected";
            case "peer_down" -> field(event, "peer") + " disconnected";
            case "alert" -> field(event, "alert");
            case "request.added" -> "user " + field(event, "user") + " requested a pin of " + field(event, "cid");
            case "request.removed" ->
                "user " + field(event, "user") + " no longer requests a pin of " + field(event, "cid");
            default -> "a bundle reported " + event.type() + listed(event.fields());
        };
    }

    private static String step(TrackerStatus status) {
        return switch (status) {
            case PIN_QUEUED -> "is queued";
            case PINNING -> "is being fetched";
            case PINNED -> "is pinned";
            case PIN_ERROR -> "failed";
            case UNPIN_QUEUED -> "is queued for unpinning";
            case UNPINNING -> "is being unpinned";
            case UNPINNED -> "is unpinned";
            case UNPIN_ERROR -> "could not be unpinned";
            case UNEXPECTEDLY_UNPINNED -> "was lost";
            case REMOTE -> "is not kept";
            case SHARDED -> "is tracked as shards";
            case UNDEFINED, CLUSTER_ERROR -> "has an unknown status";
        };
    }

    /** An alert is an expired metric or a new problem. A problem has no lifetime, and its value is its text. */
    private static String alert(Metric metric) {
        if (metric.expireUnixNanos() == metric.receivedUnixNanos()) {
            return metric.peer() + " has a problem: " + metric.value();
        }
        return metric.peer()
                + (metric.name().equals("ping") ? " is unreachable" : " stopped reporting the metric " + metric.name());
    }

    private static String listed(Map<String, Object> fields) {
        return fields.isEmpty()
                ? ""
                : fields.entrySet().stream()
                        .map(field -> field.getKey() + " " + text(field.getValue()))
                        .collect(Collectors.joining(", ", " with ", ""));
    }

    /** Any bundle can publish any type, so a field may be missing. */
    private static String field(Event event, String name) {
        Object value = event.fields().get(name);
        return value == null ? "an unknown " + name : text(value);
    }

    private static String text(Object value) {
        if (value instanceof Alert alert) {
            return alert(alert.metric());
        }
        return value instanceof Pin pin ? pin.cid().toString() : value.toString();
    }
}
