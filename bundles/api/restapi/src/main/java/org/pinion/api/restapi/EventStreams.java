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
package org.pinion.api.restapi;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.common.EventSentences;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.access.internal.PinView;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.events.EventReader;
import org.pinion.spi.events.LoggedEvent;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * Serves the {@link EventLog} as server-sent events. One lane serves all clients, so a client costs no thread.
 *
 * @spec https://html.spec.whatwg.org/multipage/server-sent-events.html
 */
final class EventStreams implements AutoCloseable {
    private static final int MAX_CLIENTS = 128;
    private static final int MAX_CLIENTS_OF_USER = 16;
    private static final int MAX_QUEUED = 16 * MAX_CLIENTS;
    private static final int CHUNK_BYTES = 32 << 10;

    /** Keeps clients and proxies from closing a quiet stream. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(10);

    private final Part<EventLog> log;
    private final Part<PinRequests> requests;
    private final Lane lane;
    private final Set<Client> clients = new HashSet<>();
    private boolean heartbeatScheduled;
    private boolean closed;

    EventStreams(Parts parts, Executors executors) {
        this.log = parts.of(EventLog.class);
        this.requests = parts.of(PinRequests.class);
        this.lane = executors.lane("api.restapi.events", MAX_QUEUED);
    }

    static List<Declaration<EventStreams>> declarations() {
        return List.of(Endpoint.get("Events", "/events", "Streams the events of this peer")
                .tag(Tags.PINION)
                .permission(Permission.READ)
                .callerScoped()
                .parameters(
                        Parameter.query("types", ApiSchema.STRING, "Event types, separated by commas; all by default"),
                        Parameter.query("after", ApiSchema.STRING, "Last-Event-ID for clients that cannot set headers"),
                        Parameter.header("Last-Event-ID", "The ID of the last event that was received"))
                .response(new Payload("text/event-stream", ApiSchema.STRING))
                .rawOf(EventStreams::stream));
    }

    private CompletionStage<Void> stream(Exchange exchange) {
        Exchange.Request request = exchange.request();
        Set<String> types = types(request.parameter("types"));
        String after = request.header("last-event-id").orElseGet(() -> request.parameter("after"));
        if (!CallerPart.isOperator(exchange.caller())) {
            // Fails with status 503 while that can still be sent.
            requests.get();
        }
        Client client = new Client(exchange, types, log.get(), after);
        if (!lane.executeAlways(client::begin)) {
            client.reader.close();
            throw stopping();
        }
        return client.ended;
    }

    private static ClusterException stopping() {
        return new ClusterException(ErrorCode.UNAVAILABLE, "event streams are stopping; try again");
    }

    /** Empty means all types. */
    private static Set<String> types(String list) {
        Set<String> types = list.isEmpty() ? Set.of() : Set.copyOf(List.of(list.split(",", -1)));
        for (String type : types) {
            if (!Event.isType(type)) {
                throw PinParameters.bad("invalid types value: \"" + type + "\"; known are "
                        + String.join(", ", new TreeSet<>(Event.BUILT_IN_TYPES))
                        + " and the dotted types of other bundles");
            }
        }
        return types;
    }

    private static void notice(JsonBuffer out, String type, String reason) {
        out.raw("event: ").raw(type).raw("\ndata: {\"reason\":").string(reason).raw("}\n\n");
    }

    private static void write(JsonBuffer out, LoggedEvent logged, Event event) {
        out.raw("id: ").raw(logged.id()).raw("\nevent: ").raw(event.type());
        out.raw("\ndata: {\"at\":").time(logged.at());
        if (!event.fields().containsKey(EventSentences.MESSAGE)) {
            HandlerResults.field(out.raw(','), EventSentences.MESSAGE, EventSentences.of(event));
        }
        event.fields().forEach((name, value) -> HandlerResults.field(out.raw(','), name, value));
        out.raw("}\n\n");
    }

    private void heartbeat() {
        for (Client client : List.copyOf(clients)) {
            if (!client.writing) {
                client.send(new JsonBuffer(8).raw(":\n\n"));
            }
        }
        heartbeatScheduled = false;
        scheduleHeartbeat();
    }

    private void scheduleHeartbeat() {
        if (!heartbeatScheduled && !clients.isEmpty()) {
            heartbeatScheduled = true;
            lane.schedule(HEARTBEAT, this::heartbeat);
        }
    }

    /** Ends all streams. */
    @Override
    public void close() {
        lane.executeAlways(() -> {
            closed = true;
            List.copyOf(clients).forEach(Client::end);
        });
        lane.close();
    }

    /** One stream. Its mutable fields and its methods belong to the lane. */
    private final class Client {
        private final Exchange exchange;
        private final Caller caller;
        private final Set<String> types;
        private final EventReader reader;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private boolean writing;
        private boolean last;

        Client(Exchange exchange, Set<String> types, EventLog source, String after) {
            this.exchange = exchange;
            this.caller = exchange.caller();
            this.types = types;
            this.reader = source.open(after, () -> lane.executeAlways(this::pump));
        }

        void begin() {
            ClusterException refusal = refusal();
            if (refusal != null) {
                reader.close();
                ended.completeExceptionally(refusal);
                return;
            }
            clients.add(this);
            scheduleHeartbeat();
            JsonBuffer head = new JsonBuffer(256);
            if (reader.missedEvents()) {
                notice(head, "reset", "events before this one are lost: read the state again");
            }
            head.raw("retry: 2000\nid: ").raw(reader.position()).raw("\n\n");
            exchange.header("Content-Type", "text/event-stream").header("Cache-Control", "no-cache");
            // nginx would hold events back until its buffer is full
            exchange.header("X-Accel-Buffering", "no");
            exchange.onStop(() -> lane.executeAlways(this::end));
            send(head);
        }

        /** Sends the events that the client has not seen. If a write is in progress, its completion calls this again. */
        void pump() {
            if (writing || ended.isDone()) {
                return;
            }
            JsonBuffer out = new JsonBuffer(512);
            try {
                PinView view = view();
                while (out.size() < CHUNK_BYTES) {
                    LoggedEvent logged = reader.poll();
                    if (logged == null) {
                        break;
                    }
                    Event event = view == null
                            ? logged.event()
                            : view.visible(logged.event()).orElse(null);
                    if (event != null && (types.isEmpty() || types.contains(event.type()))) {
                        write(out, logged, event);
                    }
                }
            } catch (ClusterException e) {
                last = true;
                if (e.code() == ErrorCode.TOO_LARGE) {
                    notice(out, "cut", e.getMessage());
                }
            }
            if (out.size() > 0) {
                send(out);
            } else if (last) {
                end();
            }
        }

        /** Null for an operator, who sees every event. The lane must not wait for a service. */
        private @Nullable PinView view() {
            if (CallerPart.isOperator(caller)) {
                return null;
            }
            PinRequests all = requests.now();
            if (all == null) {
                throw stopping();
            }
            return all.view(caller);
        }

        /** Why the stream cannot begin; null if it can. */
        private @Nullable ClusterException refusal() {
            if (closed) {
                return stopping();
            }
            if (clients.size() >= MAX_CLIENTS) {
                return new ClusterException(
                        ErrorCode.UNAVAILABLE, "events have " + MAX_CLIENTS + " readers already; close one");
            }
            if (!CallerPart.isOperator(caller)
                    && clients.stream()
                                    .filter(other -> other.caller.user().equals(caller.user()))
                                    .count()
                            >= MAX_CLIENTS_OF_USER) {
                return new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "user " + caller.user() + " has " + MAX_CLIENTS_OF_USER + " event streams already; close one");
            }
            return null;
        }

        void send(JsonBuffer text) {
            writing = true;
            try {
                exchange.write(text.view()).whenComplete((done, failure) -> lane.executeAlways(() -> sent(failure)));
            } catch (RuntimeException e) {
                end();
            }
        }

        private void sent(@Nullable Throwable failure) {
            writing = false;
            if (failure != null || last) {
                end();
            } else {
                pump();
            }
        }

        void end() {
            clients.remove(this);
            reader.close();
            ended.complete(null);
        }
    }
}
