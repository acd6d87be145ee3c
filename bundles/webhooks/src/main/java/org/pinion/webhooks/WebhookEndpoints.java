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
package org.pinion.webhooks;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.pinion.api.common.LocalClients;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Documents;
import org.pinion.maintenance.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.HttpStatusException;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.ClusterRecords;

/** The endpoints and commands for webhooks. All of them are for administrators. */
final class WebhookEndpoints {
    private static final String TAG = "Webhooks";
    private static final String NOT_LOCAL =
            "a webhook makes the peers send requests to any address, and this API requires no"
                    + " authentication; add it on the peer's machine, or use an administrator's token";
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Parameter NAME = Parameter.path("name", "The name of the webhook");
    private static final ApiSchema OUTCOME = ApiSchema.OBJECT.field("message", ApiSchema.STRING);

    private static final ApiSchema TARGET = ApiSchema.OBJECT
            .field("name", ApiSchema.STRING)
            .field("url", ApiSchema.STRING)
            .field("events", ApiSchema.arrayOf(ApiSchema.STRING))
            .field("created", ApiSchema.TIME);

    private static final ApiSchema CREATED = TARGET.field("secret", ApiSchema.STRING.describedAs("Shown only here"))
            .field("hint", ApiSchema.STRING.describedAs("The next steps, for a person"))
            .named("NewWebhook");

    private static final ApiSchema LISTED = TARGET.field(
                    "sender", ApiSchema.STRING.describedAs("The peer's name; empty while one is chosen"))
            .field("queued", ApiSchema.INTEGER.describedAs("Events that the receiver has not accepted yet"))
            .field("watched", ApiSchema.INTEGER.describedAs("Pins that do not have their copies yet"))
            .field("dropped", ApiSchema.INTEGER)
            .field("error", ApiSchema.STRING.describedAs("Why the receiver accepts nothing; empty if it does"))
            .named("Webhook");

    private static final ApiSchema DELIVERY = ApiSchema.OBJECT
            .field("time", ApiSchema.TIME)
            .field("webhook", ApiSchema.STRING)
            .field("id", ApiSchema.STRING)
            .field("event", ApiSchema.STRING)
            .field("subject", ApiSchema.STRING.describedAs("The CID or the problem's code"))
            .field("attempt", ApiSchema.INTEGER)
            .field("status", ApiSchema.INTEGER.describedAs("0 if there was no response"))
            .field("result", ApiSchema.STRING.describedAs("delivered or failed"))
            .field("error", ApiSchema.STRING)
            .field("sender", ApiSchema.STRING)
            .named("WebhookDelivery");

    private final WebhookServices services;
    private final Webhooks webhooks;

    WebhookEndpoints(WebhookServices services, Webhooks webhooks) {
        this.services = services;
        this.webhooks = webhooks;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.post(
                                "WebhookAdd",
                                "/webhooks/{name}",
                                "Adds a receiver of events, and prints its signing secret once")
                        .tag(TAG)
                        .parameters(
                                NAME,
                                Parameter.query(
                                                "url",
                                                ApiSchema.STRING,
                                                "The receiver, such as https://example.org/hook")
                                        .asRequired(),
                                Parameter.query(
                                        "event",
                                        ApiSchema.arrayOf(ApiSchema.choice(
                                                EventType.texts().toArray(String[]::new))),
                                        "An event to send; may be repeated, and all are sent by default"))
                        .response(Payload.json(CREATED))
                        .command(EndpointCommand.of("webhooks add", "name", "url")
                                .shownAs("{secret}"))
                        .json(call -> {
                            LocalClients.requireUnlessAuthenticated(call.exchange(), NOT_LOCAL);
                            return add(call.text("name"), call.text("url"), call.texts("event"));
                        }),
                Endpoint.get("WebhookList", "/webhooks", "Lists the webhooks with their queues")
                        .tag(TAG)
                        .response(Payload.lines(LISTED))
                        .command(EndpointCommand.of("webhooks ls")
                                .column("NAME", "name")
                                .column("URL", "url")
                                .column("EVENTS", "events")
                                .column("SENDER", "sender")
                                .column("QUEUED", "queued")
                                .column("WATCHED", "watched")
                                .column("DROPPED", "dropped")
                                .column("ERROR", "error"))
                        .json(call -> list()),
                Endpoint.delete(
                                "WebhookRemove",
                                "/webhooks/{name}",
                                "Removes a webhook and the events that wait for it")
                        .tag(TAG)
                        .parameters(NAME)
                        .response(Payload.json(OUTCOME))
                        .command(EndpointCommand.of("webhooks rm", "name").shownAs("{message}"))
                        .json(call -> remove(call.text("name"))),
                Endpoint.post("WebhookTest", "/webhooks/{name}/test", "Sends a signed test event from this peer")
                        .tag(TAG)
                        .parameters(NAME)
                        .response(Payload.json(OUTCOME))
                        .command(EndpointCommand.of("webhooks test", "name").shownAs("{message}"))
                        .json(call -> test(call.text("name"))),
                deliveriesEndpoint());
    }

    private Endpoint deliveriesEndpoint() {
        return Endpoint.get(
                        "WebhookDeliveries",
                        "/webhook-deliveries",
                        "Lists the latest attempts to deliver events, the newest first")
                .tag(TAG)
                .parameters(
                        Parameter.query("name", ApiSchema.STRING, "Only the attempts for this webhook"),
                        Parameter.query("failed", ApiSchema.BOOLEAN, "Only the attempts that failed"),
                        Parameter.query(
                                "limit",
                                ApiSchema.INTEGER
                                        .with("default", 20)
                                        .with("minimum", 1)
                                        .with("maximum", DeliveryHistory.KEPT),
                                "The most attempts to show"))
                .response(Payload.lines(DELIVERY))
                .command(EndpointCommand.of("webhooks deliveries", "name")
                        .column("TIME", "time")
                        .column("WEBHOOK", "webhook")
                        .column("EVENT", "event")
                        .column("SUBJECT", "subject")
                        .column("ATTEMPT", "attempt")
                        .column("RESULT", "result")
                        .column("ERROR", "error"))
                .json(call -> deliveries(call.text("name"), call.flag("failed"), call.integer("limit")));
    }

    private ClusterRecords records() {
        return services.parts().of(ClusterRecords.class).get();
    }

    synchronized Map<String, Object> add(String name, String url, List<String> events) {
        WebhookTarget target = WebhookTarget.create(name, url, events, services.nowMillis());
        ClusterRecords records = records();
        if (records.get(WebhookTarget.TABLE, name).isPresent()) {
            throw new HttpStatusException(409, "the " + target + " exists; choose another name, or remove it first");
        }
        if (Webhooks.read(records).size() >= Webhooks.MAX_TARGETS) {
            throw new HttpStatusException(
                    409, "the cluster has " + Webhooks.MAX_TARGETS + " webhooks, the limit; remove one first");
        }
        Waits.await(records.put(WebhookTarget.TABLE, name, target.encode()), WAIT, "storing the " + target);
        // The record's listeners may be notified after this response, and the caller's next pin must not be missed.
        webhooks.reloadSoon();
        Map<String, Object> created = describe(target);
        created.put("secret", target.secret());
        created.put(
                "hint",
                "Give this secret to the receiver; it is not shown again. Then run: ipfs-cluster-ctl webhooks test "
                        + name);
        return created;
    }

    Map<String, String> remove(String name) {
        ClusterRecords records = records();
        if (name.length() > ClusterRecords.MAX_KEY_BYTES / 4
                || records.get(WebhookTarget.TABLE, name).isEmpty()) {
            throw notFound();
        }
        Waits.await(records.delete(WebhookTarget.TABLE, name), WAIT, "removing the webhook");
        return Map.of("message", "the webhook " + name + " was removed");
    }

    Map<String, String> test(String name) {
        WebhookTarget target = find(name);
        WebhookClient.Outcome outcome =
                Waits.await(services.inLane(() -> webhooks.test(target)).thenCompose(sent -> sent), WAIT, "the test");
        if (!outcome.accepted()) {
            throw new HttpStatusException(502, "the " + target + " did not accept the test event: " + outcome.error());
        }
        return Map.of("message", "the " + target + " accepted the test event with status " + outcome.status());
    }

    private WebhookTarget find(String name) {
        return Webhooks.read(records()).stream()
                .filter(target -> target.name().equals(name))
                .findFirst()
                .orElseThrow(WebhookEndpoints::notFound);
    }

    private static ClusterException notFound() {
        return new ClusterException(
                ErrorCode.NOT_FOUND, "there is no webhook with that name; \"webhooks ls\" lists them");
    }

    /** The counts are the sender's, or this peer's while there is no sender. */
    List<Map<String, Object>> list() {
        List<WebhookTarget> targets = Webhooks.read(records());
        if (targets.isEmpty()) {
            return List.of();
        }
        Map<PeerId, Map<String, Object>> statuses = statuses();
        Optional<PeerId> sender = statuses.keySet().stream()
                .filter(peer -> Documents.flag(Objects.requireNonNull(statuses.get(peer)), "sending"))
                .min(Comparator.comparing(PeerId::toString));
        List<Map<?, ?>> queues =
                Documents.documents(Objects.requireNonNull(statuses.get(sender.orElse(services.self()))), "targets");
        List<Map<String, Object>> rows = new ArrayList<>();
        for (WebhookTarget target : targets) {
            Map<?, ?> queue = queues.stream()
                    .filter(one -> target.id().equals(one.get("id")))
                    .findFirst()
                    .orElse(Map.of());
            Map<String, Object> row = describe(target);
            row.put("sender", sender.map(this::peername).orElse(""));
            List.of("queued", "watched", "dropped")
                    .forEach(field -> row.put(field, Documents.numberOrZero(queue, field)));
            row.put("error", Documents.textOrEmpty(queue, "error"));
            rows.add(row);
        }
        return rows;
    }

    List<Map<String, Object>> deliveries(String name, boolean onlyFailed, long limit) {
        if (!name.isEmpty()) {
            find(name);
        }
        List<Map<String, Object>> rows = new ArrayList<>();
        statuses().forEach((peer, status) -> {
            for (Map<?, ?> attempt : Documents.documents(status, "deliveries")) {
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("time", Instant.ofEpochMilli(Documents.number(attempt, "time")));
                List.of("webhook", "id", "event", "subject", "result", "error")
                        .forEach(field -> row.put(field, Documents.text(attempt, field)));
                List.of("attempt", "status").forEach(field -> row.put(field, Documents.number(attempt, field)));
                row.put("sender", peername(peer));
                rows.add(row);
            }
        });
        return rows.stream()
                .filter(row -> name.isEmpty() || name.equals(row.get("webhook")))
                .filter(row -> !onlyFailed || "failed".equals(row.get("result")))
                .sorted(Comparator.comparing(
                                (Map<String, Object> row) -> (Instant) Objects.requireNonNull(row.get("time")))
                        .reversed())
                .limit(limit)
                .toList();
    }

    private Map<PeerId, Map<String, Object>> statuses() {
        Map<PeerId, Map<String, Object>> all = new HashMap<>(Waits.await(
                services.askAll(services.otherPeers(), Webhooks.STATUS_QUERY, Map.of()), WAIT, "asking the peers"));
        all.put(
                services.self(),
                Waits.await(
                        services.inLane(() -> webhooks.answer(Webhooks.STATUS_QUERY, Map.of())),
                        WAIT,
                        "reading the queues"));
        return all;
    }

    private String peername(PeerId peer) {
        return services.require(PeerNames.class).name(peer);
    }

    private static Map<String, Object> describe(WebhookTarget target) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", target.name());
        fields.put("url", target.url().toString());
        fields.put("events", target.events());
        fields.put("created", Instant.ofEpochMilli(target.createdMillis()));
        return fields;
    }
}
