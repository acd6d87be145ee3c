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
package org.pinion.cli.shell;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.client.TableRows;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.common.EventSentences;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.events.EventReader;
import org.pinion.spi.events.LoggedEvent;
import org.pinion.spi.query.PeerNames;

/** {@code events}: follows the event log of this peer. */
final class EventsCommand {
    private static final List<String> KINDS = List.of("pin", "unpin", "status", "alert", "peer");
    private static final Map<String, String> KIND_OF_TYPE = Map.of(
            "pin_added",
            "pin",
            "pin_removed",
            "unpin",
            "status_changed",
            "status",
            "peer_up",
            "peer",
            "peer_down",
            "peer");
    private static final Pattern PEER_ID = Pattern.compile("\\b(12D3Koo|16Uiu2|Qm)\\w{44,47}\\b");
    private static final int MAX_WAITING = 10_000;
    /** How soon the command notices that the log has stopped. */
    private static final long CHECK_SECONDS = 1;

    private final ShellCall call;
    private final List<String> kinds;
    private final @Nullable PeerNames names;
    private final BlockingQueue<LoggedEvent> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final AtomicLong lost = new AtomicLong();
    private volatile @Nullable EventReader reader;
    private volatile @Nullable ClusterException failure;

    private EventsCommand(ShellCall call) {
        this.call = call;
        this.names = call.optionalService(PeerNames.class).orElse(null);
        String types = call.option("types");
        this.kinds = types.isEmpty() ? List.of() : List.of(types.split(","));
        if (!kinds.stream().allMatch(kind -> KINDS.contains(kind) || (isContributed(kind) && Event.isType(kind)))) {
            throw ShellFailure.usage("--types: \"" + types + "\"; use " + String.join(", ", KINDS)
                    + ", or a bundle's type such as greeter.greeted");
        }
    }

    static Command<ShellCall> command() {
        return new Command<>(
                "events",
                List.of(),
                "Follows the events of this peer until Ctrl-C",
                """
                Prints a line for each pin and unpin in the shared pin set, each status change on this peer, each alert, and \
                each event that a bundle publishes. A terminal shows sentences, and also the peers that connect and disconnect. \
                If the output is read too slowly, events are dropped and counted.
                """,
                List.of(Example.of("{} --types status,alert", "follows status changes and alerts until Ctrl-C")),
                List.of(
                        Option.text(
                                        "",
                                        "comma-separated types: pin, unpin, status, alert, peer, or a bundle's type; all if omitted",
                                        "types")
                                .such(KINDS),
                        Option.number("0", "stop after this many events; 0 means never", "count")),
                call -> new EventsCommand(call).run());
    }

    private void run() {
        try (EventReader opened = call.service(EventLog.class).open("", this::drain)) {
            reader = opened;
            drain();
            print(call.number("count"));
        }
    }

    /** Runs on a publisher's thread and never blocks. The queue lets a paused terminal count what it misses. */
    private void drain() {
        EventReader source = reader;
        if (source == null) {
            return;
        }
        try {
            for (LoggedEvent next = source.poll(); next != null; next = source.poll()) {
                String kind = kind(next.event());
                boolean wanted =
                        kinds.isEmpty() ? call.output().isTerminal() || !kind.equals("peer") : kinds.contains(kind);
                if (wanted && !waiting.offer(next)) {
                    lost.incrementAndGet();
                }
            }
        } catch (ClusterException e) {
            failure = e;
        }
    }

    private void print(int wanted) {
        call.output().endless();
        int shown = 0;
        while (wanted == 0 || shown < wanted) {
            LoggedEvent next = take();
            ClusterException ended = failure;
            if (next != null) {
                String text = call.output().isTerminal() ? sentence(next.event()) : text(next.event());
                call.print(TableRows.time(next.at()) + " | " + kind(next.event()) + " | " + text.replaceAll("\\s+", " ")
                        + "\n");
                shown++;
            } else if (ended != null) {
                throw ended;
            }
            long missing = lost.getAndSet(0);
            if (missing > 0) {
                call.print(missing + " events were dropped because they arrived faster than they were shown\n");
            }
        }
    }

    private @Nullable LoggedEvent take() {
        try {
            return waiting.poll(CHECK_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ShellFailure.interrupted();
        }
    }

    private static boolean isContributed(String type) {
        return type.indexOf('.') >= 0;
    }

    private static String kind(Event event) {
        return KIND_OF_TYPE.getOrDefault(event.type(), event.type());
    }

    private String sentence(Event event) {
        String sentence = withPeerNames(EventSentences.of(event));
        if (event.fields().get("pin") instanceof Pin pin
                && !pin.options().name().isEmpty()) {
            return sentence.replace(pin.cid().toString(), pin.options().name() + " (" + pin.cid() + ")");
        }
        Object error = isContributed(event.type()) ? "" : event.fields().getOrDefault("error", "");
        return error.equals("") ? sentence : sentence + ": " + error;
    }

    private String withPeerNames(String sentence) {
        PeerNames known = names;
        if (known == null) {
            return sentence;
        }
        return PEER_ID.matcher(sentence).replaceAll(id -> {
            try {
                return Matcher.quoteReplacement(known.name(PeerId.parse(id.group())));
            } catch (IllegalArgumentException | ClusterException unknown) {
                return id.group();
            }
        });
    }

    /** The columns that scripts read. */
    private static String text(Event event) {
        if (kind(event).equals("peer")) {
            return EventSentences.of(event);
        }
        Map<String, Object> fields = event.fields();
        if (event.type().equals("status_changed")) {
            String status = fields.get("cid") + " | "
                    + String.valueOf(fields.get("status")).toUpperCase(Locale.ROOT);
            Object error = fields.getOrDefault("error", "");
            return error.equals("") ? status : status + ": " + error + " | Attempts: " + fields.get("attempt_count");
        }
        Object main = fields.get(
                isContributed(event.type()) ? "message" : event.type().equals("alert") ? "alert" : "pin");
        return main != null
                ? text(main)
                : fields.entrySet().stream()
                        .map(field -> field.getKey() + "=" + text(field.getValue()))
                        .collect(Collectors.joining(" "));
    }

    private static String text(Object value) {
        if (value instanceof Pin pin) {
            return pin.cid()
                    + (pin.options().name().isEmpty()
                            ? ""
                            : " | " + pin.options().name());
        }
        if (value instanceof Alert alert) {
            return alert.metric().peer() + " | " + alert.metric().name() + " has expired";
        }
        return value.toString();
    }
}
