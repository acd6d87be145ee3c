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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.pinion.common.Redaction;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.webhooks.NewWebhook;
import org.pinion.json.model.webhooks.Webhook;
import org.pinion.json.model.webhooks.WebhookDelivery;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.query.Query;
import org.pinion.webhooks.WebhookProtocol.PeerQueues;
import org.pinion.webhooks.WebhookProtocol.QueueCounts;

/** The endpoints and commands for webhooks. All of them are for administrators. */
final class WebhookEndpoints {
    private static final String TAG = "Webhooks";
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Parameter NAME =
            Parameter.path("name", ApiSchema.STRING.with("format", "webhook"), "The name of the webhook");
    private static final int MAX_NAME_CHARS = 64;

    private final WebhookServices services;
    private final Webhooks webhooks;

    WebhookEndpoints(WebhookServices services, Webhooks webhooks) {
        this.services = services;
        this.webhooks = webhooks;
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<WebhookEndpoints>> declarations() {
        return List.of(
                Endpoint.post(
                                "WebhookAdd",
                                "/webhooks/{name}",
                                "Adds a receiver of events, and prints its signing secret")
                        .tag(TAG)
                        .sensitive()
                        .parameters(
                                Parameter.path("name", "A name for the webhook"),
                                Parameter.query(
                                                "url",
                                                ApiSchema.STRING,
                                                "The receiver, such as https://example.org/hook")
                                        .asRequired()
                                        .asSecret(),
                                Parameter.query(
                                        "event",
                                        ApiSchema.arrayOf(ApiSchema.choice(
                                                EventType.texts().toArray(String[]::new))),
                                        "An event to send; may be repeated, and all are sent by default"))
                        .response(Documents.json(NewWebhook.class))
                        .command(EndpointCommand.of("webhooks create", "name", "url")
                                .describedAs("""
                                        A cluster can have 16 webhooks. To change a URL or a secret without a gap, add a second webhook and \
                                        then remove the first.
                                        """)
                                .example("{} ci https://ci.example.org/hooks/ipfs", "sends all events to that URL")
                                .shownAs("{secret}"))
                        .jsonOf((self, call) -> self.add(
                                call.text("name"),
                                call.text("url"),
                                call.texts("event"),
                                self.services.creators().of(call.exchange().caller()))),
                Endpoint.get("WebhookList", "/webhooks", "Lists the webhooks with their queues")
                        .tag(TAG)
                        .response(Documents.lines(Webhook.class))
                        .command(EndpointCommand.of("webhooks ls")
                                .describedAs("""
                                        QUEUED counts the events that wait for delivery, WATCHED the new pins that still lack their copies, \
                                        and DROPPED the events that were given up.
                                        """)
                                .example("{}", "shows whether events are waiting")
                                .column("NAME", "name")
                                .column("URL", "url")
                                .column("EVENTS", "events")
                                .column("SENDER", "sender")
                                .column("QUEUED", "queued")
                                .column("WATCHED", "watched")
                                .column("DROPPED", "dropped")
                                .column("ERROR", "error"))
                        .jsonOf((self, call) -> call.maySeeSecrets()
                                ? self.list()
                                : self.list().stream()
                                        .map(WebhookEndpoints::redacted)
                                        .toList()),
                Endpoint.delete(
                                "WebhookRemove",
                                "/webhooks/{name}",
                                "Removes a webhook and the events that wait for it")
                        .tag(TAG)
                        .parameters(NAME)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("webhooks rm", "name")
                                .example("{} ci", "sends no more events to ci")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.remove(call.text("name"))),
                Endpoint.post("WebhookTest", "/webhooks/{name}/test", "Sends a signed test event from this peer")
                        .tag(TAG)
                        .parameters(NAME)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("webhooks test", "name")
                                .example("{} ci", "fails with the reason unless ci accepts the event")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.test(call.text("name"))),
                Endpoint.post(
                                "WebhookEnable",
                                "/webhooks/{name}/enable",
                                "Enables a webhook that its receiver has disabled with the status 410")
                        .tag(TAG)
                        .parameters(NAME)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("webhooks enable", "name")
                                .example("{} ci", "resumes the deliveries to ci")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.enable(call.text("name"))),
                Endpoint.post(
                                "WebhookSecret",
                                "/webhooks/{name}/secret",
                                "Prints the signing secret of a webhook, which the removal of a peer can replace")
                        .tag(TAG)
                        .sensitive()
                        .parameters(NAME)
                        .response(Documents.json(NewWebhook.class))
                        .command(EndpointCommand.of("webhooks secret", "name")
                                .example("{} ci", "prints the secret for the receiver")
                                .shownAs("{secret}"))
                        .jsonOf((self, call) -> self.secret(call.text("name"))),
                deliveriesEndpoint());
    }

    private static Declaration<WebhookEndpoints> deliveriesEndpoint() {
        return Endpoint.get(
                        "WebhookDeliveries",
                        "/webhook-deliveries",
                        "Lists the latest attempts to deliver events, the newest first")
                .tag(TAG)
                .parameters(
                        Parameter.query("name", NAME.schema(), "Only the attempts for this webhook"),
                        Parameter.query("failed", ApiSchema.BOOLEAN, "Only the attempts that failed"),
                        Parameter.query(
                                "limit",
                                ApiSchema.INTEGER
                                        .with("default", 20)
                                        .with("minimum", 1)
                                        .with("maximum", DeliveryHistory.KEPT),
                                "The most attempts to show"))
                .response(Documents.lines(WebhookDelivery.class))
                .command(EndpointCommand.of("webhooks deliveries", "name")
                        .describedAs("""
                                Each peer remembers 200 successful and 200 failed attempts until it restarts.
                                """)
                        .example("{} --failed ci", "shows why deliveries to ci failed")
                        .column("TIME", "time")
                        .column("WEBHOOK", "webhook")
                        .column("EVENT", "event")
                        .column("SUBJECT", "subject")
                        .column("ATTEMPT", "attempt")
                        .column("RESULT", "result")
                        .column("ERROR", "error"))
                .jsonOf((self, call) -> self.deliveries(call.text("name"), call.flag("failed"), call.integer("limit")));
    }

    synchronized NewWebhook add(String name, String url, List<String> events, Creator creator) {
        WebhookTarget target = WebhookTarget.create(
                name,
                url,
                events,
                services.nowMillis(),
                creator,
                services.epochs().current());
        if (services.targets().contains(name)) {
            throw new HttpStatusException(409, "the " + target + " exists; choose another name, or remove it first");
        }
        if (services.rows().size() >= Webhooks.MAX_TARGETS) {
            throw new HttpStatusException(
                    409, "the cluster has " + Webhooks.MAX_TARGETS + " webhooks, the limit; remove one first");
        }
        webhooks.sealing().add(target);
        // The record's listeners may be notified after this response, and the caller's next pin must not be missed.
        webhooks.targetsChanged();
        return withSecret(
                target,
                "To restore the webhook from a backup, keep the output of \"ipfs-cluster-ctl secrets recovery\". "
                        + (creator.isOperator() ? "" : creator.hint("This webhook") + " "));
    }

    NewWebhook secret(String name) {
        WebhookRow row = find(name);
        if (services.epochs().isVoid(row.epoch())) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the secret of the " + row + " is being replaced; try again in a minute");
        }
        return withSecret(open(row), "");
    }

    private static NewWebhook withSecret(WebhookTarget target, String notes) {
        String name = target.name();
        return new NewWebhook(
                name,
                target.url().toString(),
                target.events(),
                Instant.ofEpochMilli(target.createdMillis()),
                target.secret(),
                notes + "Give the signing secret to the receiver. Then run: ipfs-cluster-ctl webhooks test " + name);
    }

    CommandResult remove(String name) {
        if (name.length() > MAX_NAME_CHARS || !services.targets().contains(name)) {
            throw notFound();
        }
        Optional<String> id = services.targets().get(name).map(WebhookRow::id);
        services.targets().delete(name);
        id.filter(services.disabled()::contains).ifPresent(services.disabled()::delete);
        return new CommandResult("the webhook " + name + " was removed");
    }

    CommandResult enable(String name) {
        WebhookRow target = find(name);
        if (!services.disabled().contains(target.id())) {
            return new CommandResult("the " + target + " is not disabled");
        }
        services.disabled().delete(target.id());
        return new CommandResult("the " + target + " is enabled, and gets the events that have waited");
    }

    private WebhookTarget open(WebhookRow row) {
        if (services.hasEnded(row)) {
            throw new HttpStatusException(409, row.explainEnded());
        }
        return services.open(row).orElseThrow(() -> new ClusterException(ErrorCode.UNAVAILABLE, row.explainLocked()));
    }

    CommandResult test(String name) {
        WebhookTarget target = open(find(name));
        WebhookClient.Outcome outcome =
                Waits.await(services.inLane(() -> webhooks.test(target)).thenCompose(sent -> sent), WAIT, "the test");
        if (!outcome.accepted()) {
            throw new HttpStatusException(502, "the " + target + " did not accept the test event: " + outcome.error());
        }
        return new CommandResult("the " + target + " accepted the test event with status " + outcome.status());
    }

    private WebhookRow find(String name) {
        return services.rows().stream()
                .filter(target -> target.name().equals(name))
                .findFirst()
                .orElseThrow(WebhookEndpoints::notFound);
    }

    private static ClusterException notFound() {
        return new ClusterException(
                ErrorCode.NOT_FOUND, "there is no webhook with that name; \"webhooks ls\" lists them");
    }

    /** The counts are the sender's, or this peer's while there is no sender. */
    List<Webhook> list() {
        List<WebhookRow> targets = services.rows();
        if (targets.isEmpty()) {
            return List.of();
        }
        Map<PeerId, PeerQueues> statuses = statuses();
        Optional<PeerId> sender = statuses.entrySet().stream()
                .filter(peer -> peer.getValue().sending())
                .map(Map.Entry::getKey)
                .findFirst();
        PeerQueues queues = Objects.requireNonNull(statuses.get(sender.orElse(services.self())));
        return targets.stream()
                .map(target -> describe(target, sender.map(this::peername).orElse(""), queues))
                .toList();
    }

    private static Webhook redacted(Webhook hook) {
        return new Webhook(
                hook.name(),
                Redaction.redact(hook.url()),
                hook.events(),
                hook.created(),
                hook.sender(),
                hook.queued(),
                hook.watched(),
                hook.dropped(),
                hook.error(),
                hook.disabled());
    }

    private Webhook describe(WebhookRow target, String sender, PeerQueues queues) {
        QueueCounts queue = queues.targets().stream()
                .filter(one -> one.id().equals(target.id()))
                .findFirst()
                .orElse(new QueueCounts(target.id(), 0, 0, 0, ""));
        boolean disabled = services.disabled().contains(target.id());
        Optional<WebhookTarget> opened = services.open(target);
        return new Webhook(
                target.name(),
                opened.map(one -> one.url().toString()).orElse(""),
                target.events(),
                Instant.ofEpochMilli(target.createdMillis()),
                sender,
                queue.queued(),
                queue.watched(),
                queue.dropped(),
                services.hasEnded(target)
                        ? target.explainEnded()
                        : opened.map(one -> disabled ? DisabledTarget.explain(one) : queue.error())
                                .orElseGet(target::explainLocked),
                disabled);
    }

    List<WebhookDelivery> deliveries(String name, boolean onlyFailed, long limit) {
        if (!name.isEmpty()) {
            find(name);
        }
        return statuses().entrySet().stream()
                .flatMap(peer -> peer.getValue().deliveries().stream()
                        .map(one -> new WebhookDelivery(
                                Instant.ofEpochMilli(one.time()),
                                one.webhook(),
                                one.id(),
                                one.event(),
                                one.subject(),
                                one.attempt(),
                                one.status(),
                                one.result(),
                                one.error(),
                                peername(peer.getKey()))))
                .filter(row -> name.isEmpty() || name.equals(row.webhook()))
                .filter(row -> !onlyFailed || row.result().equals("failed"))
                .sorted(Comparator.comparing(WebhookDelivery::time).reversed())
                .limit(limit)
                .toList();
    }

    private Map<PeerId, PeerQueues> statuses() {
        Map<PeerId, PeerQueues> all = new TreeMap<>();
        services.queries()
                .askAll(services.otherPeers(), WebhookProtocol.STATUS, Query.EMPTY)
                .forEach(outcome -> outcome.response().ifPresent(status -> all.put(outcome.peer(), status)));
        all.put(services.self(), Waits.await(services.inLane(webhooks::status), WAIT, "reading the queues"));
        return all;
    }

    private String peername(PeerId peer) {
        return services.require(PeerNames.class).name(peer);
    }
}
