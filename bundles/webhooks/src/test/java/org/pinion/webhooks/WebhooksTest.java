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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.json.model.webhooks.Webhook;
import org.pinion.json.model.webhooks.WebhookDelivery;
import org.pinion.spi.Pin;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.internal.Workload;
import org.pinion.spi.health.ClusterProblem;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.credential.CreatedCredentials;
import org.pinion.toolkit.credential.Creator;
import org.pinion.webhooks.QueuedMessage.Phase;

/** What receivers get from a cluster, whose clocks run a hundred times faster than real ones. */
class WebhooksTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Receiver receiver = new Receiver();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>(List.of(receiver));

    @TempDir
    private Path folder;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
        assertThat(receiver.invalid).hasValue(0);
    }

    private WebhookCluster cluster(int size, Duration timeout, String... events) {
        WebhookCluster cluster = new WebhookCluster(size, timeout, folder);
        opened.push(cluster);
        subscribe(cluster, "ci", receiver, events);
        return cluster;
    }

    /** At the usual speed, a thread that waits 30 ms for a core looks like a lost sender, whose successor repeats its messages. */
    private WebhookCluster slowerCluster(int size, int speed, String... events) {
        WebhookCluster cluster = new WebhookCluster(size, LONG, folder, speed);
        opened.push(cluster);
        subscribe(cluster, "ci", receiver, events);
        return cluster;
    }

    private static void subscribe(WebhookCluster cluster, String name, Receiver to, String... events) {
        to.secret = cluster.peers
                .get(0)
                .endpoints()
                .add(name, to.url(), List.of(events), Creator.OPERATOR)
                .secret();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void aWebhookEndsWithTheRevocationOrTheExpiryOfItsCreator(boolean expires) {
        WebhookCluster cluster = new WebhookCluster(1, LONG, folder);
        opened.push(cluster);
        WebhookCluster.Peer peer = cluster.peers.get(0);
        Instant expiry = expires ? cluster.executors.clock().instant().plusSeconds(600) : null;
        receiver.secret = peer.endpoints()
                .add("ci", receiver.url(), List.of(), new Creator("token a of b", List.of("token/1"), expiry))
                .secret();
        await("the subscription", () -> !peer.status().targets().isEmpty());
        assertThat(peer.service(CreatedCredentials.class).orElseThrow().endingWith("token/1"))
                .containsExactly("webhook ci");

        if (!expires) {
            cluster.records
                    .put(Users.REVOCATIONS_TABLE, "token/1", new byte[1])
                    .toCompletableFuture()
                    .join();
        }

        await("the end of the subscription", () -> peer.status().targets().isEmpty());
        assertThat(peer.endpoints().list().get(0).error()).contains("has ended with the token a of b");
        assertThatThrownBy(() -> peer.endpoints().test("ci")).hasMessageContaining("has ended");
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(
                what,
                Duration.ofSeconds(30),
                () -> condition.getAsBoolean() ? "" : "not yet",
                () -> receiver.received.stream().limit(20).toList().toString());
    }

    private void awaitAccepted(String type, int count) {
        await(count + " times " + type, () -> ids(type).size() == count);
    }

    private Set<String> ids(String type) {
        return receiver.accepted(type).stream().map(Receiver.Delivery::id).collect(Collectors.toSet());
    }

    private static List<String> problems(WebhookCluster.Peer peer) {
        return peer.all(ProblemSource.class)
                .flatMap(source -> source.problems().stream())
                .map(Problem::code)
                .toList();
    }

    @Test
    @Tag("slow")
    void threePeersSendEachEventOfABulkOnce() {
        WebhookCluster cluster = slowerCluster(3, 3);
        await("a sender", () -> cluster.senders().size() == 1);
        List<Pin> pins = IntStream.range(0, 600).mapToObj(cluster::pin).toList();
        awaitAccepted("pin.replicated", pins.size());
        pins.forEach(pin -> cluster.pin(pin.withAllocations(List.of(cluster.peers.get(1).id))));
        pins.forEach(cluster::unpin);
        awaitAccepted("pin.removed", pins.size());
        await("empty queues", () -> cluster.peers.stream().allMatch(peer -> peer.waiting() == 0));

        assertThat(receiver.received).hasSize(2 * pins.size());
        assertThat(receiver.accepted("pin.replicated"))
                .anySatisfy(one -> assertThat(one.body())
                        .contains(
                                "\"cid\":\"" + pins.get(7).cid() + "\",\"name\":\"pin \\\"7\\\" ü\"",
                                "\"holders\":[\"" + cluster.peers.get(0).id + "\"]"));
    }

    @Test
    void aRestoredPinIsReportedAgainAndAnOldOneIsNot() {
        WebhookCluster cluster = cluster(1, LONG);
        cluster.pin(TrackerFakes.on(9, cluster.peers.get(0).id).withTimestamp(Instant.parse("2020-01-01T00:00:00Z")));
        Pin pin = cluster.pin(1);
        awaitAccepted("pin.replicated", 1);
        cluster.unpin(pin);
        cluster.pin(pin);
        awaitAccepted("pin.replicated", 2);
        cluster.unpin(pin);
        awaitAccepted("pin.removed", 2);

        assertThat(receiver.received)
                .allMatch(one -> one.body().contains(pin.cid().toString()));
    }

    @Test
    void aPinFailsWhenItsHolderGivesUpAndMayStillBeReplicated() {
        WebhookCluster cluster = cluster(1, LONG);
        cluster.error = "the first attempt timed out";
        cluster.copies = CopyState.FAILED;
        cluster.pin(1);
        await("several checks", () -> cluster.surveys.get() > 2);
        assertThat(receiver.received).isEmpty();

        cluster.error = PinErrors.TOO_LARGE;
        awaitAccepted("pin.failed", 1);
        cluster.copies = CopyState.COMPLETE;
        awaitAccepted("pin.replicated", 1);

        assertThat(receiver.accepted("pin.failed")).singleElement().asString().contains("\"error\":\"pin too large\"");
    }

    @Test
    void aMessageKeepsItsIdOverRetriesAndARestart() {
        WebhookCluster cluster = cluster(1, LONG, "pin.removed");
        WebhookCluster.Peer peer = cluster.peers.get(0);
        receiver.status = 503;
        cluster.unpin(cluster.pin(1));
        await("retries", () -> receiver.received.size() >= 3);
        cluster.executors.skip(DeliveryJob.PATIENCE);
        await("a problem", () -> problems(peer).equals(List.of("webhook-failing")));
        assertThat(peer.endpoints().deliveries("ci", true, 1).get(0).error()).isEqualTo("the receiver answered 503");

        peer.stop();
        receiver.status = 204;
        peer.start();
        awaitAccepted("pin.removed", 1);

        assertThat(receiver.received)
                .extracting(Receiver.Delivery::id)
                .containsOnly(receiver.received.element().id());
        assertThat(cluster.surveys).hasValue(0);
    }

    @Test
    void aMessageThatIsRefusedForDaysIsDroppedVisibly() {
        WebhookCluster cluster = cluster(1, LONG, "pin.removed");
        receiver.status = 400;
        cluster.unpin(cluster.pin(1));
        await("an attempt", () -> !receiver.received.isEmpty());
        cluster.executors.skip(QueuedMessage.LIFETIME);

        await("a problem", () -> problems(cluster.peers.get(0)).equals(List.of("webhook-events-dropped")));
        assertThat(cluster.peers.get(0).endpoints().list().get(0))
                .returns(1L, Webhook::dropped)
                .returns(0L, Webhook::queued);
    }

    @Test
    void anotherPeerSendsWhatTheDeadSenderHadQueuedAndWhatHappenedSince() {
        WebhookCluster cluster = slowerCluster(3, 12);
        await("a sender", () -> cluster.senders().size() == 1);
        WebhookCluster.Peer sender = cluster.senders().get(0);
        receiver.status = 500;
        cluster.pin(1);
        cluster.problems.add(new ClusterProblem(sender.id, "one", "disk-full", "full", Instant.EPOCH, null));
        await("copies of both messages", () -> cluster.peers.stream().allMatch(peer -> peer.waiting() == 2));
        await("an attempt", () -> !receiver.received.isEmpty());
        String firstId = receiver.received.element().id();

        sender.stop();
        receiver.status = 204;
        cluster.pin(2);
        awaitAccepted("pin.replicated", 2);
        awaitAccepted("problem.began", 1);
        cluster.problems.clear();
        awaitAccepted("problem.ended", 1);
        assertThat(receiver.received).anyMatch(one -> one.accepted() && one.id().equals(firstId));

        int requests = receiver.received.size();
        sender.start();
        await("the old sender learns what was delivered", () -> sender.waiting() == 0);
        assertThat(receiver.received).hasSize(requests);
    }

    @Test
    void bothSidesOfAPartitionSendTheSameIdsAndOneSenderRemains() {
        WebhookCluster cluster = slowerCluster(2, 12, "pin.removed");
        cluster.peers.get(1).isolated = true;
        cluster.unpin(cluster.pin(1));
        await("both send", () -> receiver.received.size() == 2);
        assertThat(ids("pin.removed")).hasSize(1);

        cluster.peers.get(1).isolated = false;
        await("one sender", () -> cluster.senders().size() == 1);
        cluster.unpin(cluster.pin(2));
        awaitAccepted("pin.removed", 2);
        await("empty queues", () -> cluster.peers.stream().allMatch(peer -> peer.waiting() == 0));
        assertThat(receiver.received).hasSize(3);
    }

    @Test
    void aSenderWhoseJobFailsIsOfferedASuccessor() {
        WebhookCluster cluster = new WebhookCluster(2, LONG, folder);
        opened.push(cluster);
        subscribe(cluster, "ci", receiver);
        cluster.peers.get(0).stop();
        await("a sender", () -> cluster.peers.get(1).status().sending());
        cluster.peers.get(0).start();
        cluster.peers.get(1).services.remove(ClusterHealth.class);

        await("the handover", () -> cluster.senders().equals(List.of(cluster.peers.get(0))));
    }

    @Test
    void aSenderThatWasPausedGivesWayToItsSuccessor() {
        WebhookCluster cluster = cluster(2, LONG);
        WebhookCluster.Peer paused = cluster.peers.get(0);
        WebhookCluster.Peer successor = cluster.peers.get(1);
        paused.isolated = true;
        await("two senders", () -> cluster.senders().size() == 2);
        paused.awake = new CompletableFuture<>();
        await("the pause", () -> paused.awake.getNumberOfDependents() > 0);
        Instant end = cluster.executors.clock().instant().plusSeconds(90);
        await("its end", () -> cluster.executors.clock().instant().isAfter(end));
        cluster.pingsArrive = false;
        paused.isolated = false;
        paused.awake.complete(true);

        await("one sender", () -> cluster.senders().equals(List.of(successor)));
    }

    @Test
    @Tag("slow")
    void retryAfterPausesAllRequestsToTheReceiver() {
        for (int status : List.of(429, 503)) {
            try (WebhookCluster cluster = new WebhookCluster(1, LONG, folder)) {
                subscribe(cluster, "ci", receiver, "pin.removed");
                WebhookEndpoints endpoints = cluster.peers.get(0).endpoints();
                receiver.retryAfter = "120";
                receiver.status = status;
                cluster.unpin(cluster.pin(1));
                await("a refusal", () -> !endpoints.deliveries("", true, 1).isEmpty());
                receiver.status = 204;
                cluster.unpin(cluster.pin(2));
                await(
                        "two more attempts",
                        () -> endpoints.deliveries("", false, 9).size() >= 3);

                List<Instant> times = endpoints.deliveries("", false, 9).stream()
                        .map(WebhookDelivery::time)
                        .sorted()
                        .toList();
                assertThat(times.get(1)).isAfterOrEqualTo(times.get(0).plusSeconds(120));
            }
        }
    }

    @Test
    void aReceiverThatIsGoneGetsNothingFromAnySenderUntilItIsEnabled() {
        WebhookCluster cluster = slowerCluster(2, 12, "pin.removed");
        receiver.status = 410;
        cluster.unpin(cluster.pin(1));
        await(
                "a problem",
                () -> cluster.peers.stream().anyMatch(peer -> problems(peer).contains("webhook-disabled")));
        WebhookCluster.Peer sender = cluster.senders().get(0);
        WebhookCluster.Peer other = cluster.peers.get(1 - cluster.peers.indexOf(sender));
        receiver.status = 204;
        cluster.unpin(cluster.pin(2));
        sender.stop();
        await("the next sender's problem", () -> problems(other).equals(List.of("webhook-disabled")));
        Webhook listed = other.endpoints().list().get(0);
        assertThat(listed).returns(true, Webhook::disabled).returns(2L, Webhook::queued);
        assertThat(listed.error()).contains("410", "webhooks enable ci");
        assertThat(receiver.received).hasSize(1);

        other.endpoints().enable("ci");
        awaitAccepted("pin.removed", 2);
        await("no problem", () -> problems(other).isEmpty());
    }

    @Test
    void aReceiverThatHangsDelaysNoOther() {
        WebhookCluster cluster = cluster(1, LONG, "pin.removed");
        Receiver hanging = new Receiver();
        opened.add(hanging);
        hanging.status = Receiver.HANG;
        subscribe(cluster, "a-slow-one", hanging);
        IntStream.range(0, 50).mapToObj(cluster::pin).forEach(cluster::unpin);

        awaitAccepted("pin.removed", 50);
        await("requests that hang", () -> !hanging.received.isEmpty());
        assertThat(hanging.received).hasSizeLessThanOrEqualTo(DeliveryJob.CONCURRENT);
    }

    @Test
    @Tag("slow")
    void redirectsEndlessResponsesAndSilenceAreBounded() {
        WebhookEndpoints endpoints =
                cluster(1, Duration.ofSeconds(2)).peers.get(0).endpoints();
        receiver.status = Receiver.HANG;
        assertThatThrownBy(() -> endpoints.test("ci")).hasMessageEndingWith("no response within 2s");
        receiver.status = 307;
        assertThatThrownBy(() -> endpoints.test("ci")).hasMessageEndingWith("307; redirects are not followed");
        receiver.status = Receiver.ENDLESS;
        assertThat(endpoints.test("ci").message()).endsWith("accepted the test event with status 200");

        assertThat(receiver.received).extracting(Receiver.Delivery::path).containsOnly("/hook");
    }

    @Test
    void unusableTargetsAreRefusedAndTheSecretIsShownOnce() {
        WebhookEndpoints endpoints = cluster(1, LONG).peers.get(0).endpoints();
        for (String url :
                List.of("ftp://127.0.0.1/", "/hook", "http://", "http://127.0.0.1:70000/", "http://127.0.0.1/a\nb")) {
            assertThatThrownBy(() -> endpoints.add("other", url, List.of(), Creator.OPERATOR))
                    .hasMessageStartingWith("the URL");
        }
        assertThatThrownBy(() -> endpoints.add("other", "http://bob:hunter2@127.0.0.1/", List.of(), Creator.OPERATOR))
                .hasMessageContaining("must not contain a user")
                .hasMessageNotContaining("hunter2");
        assertThatThrownBy(() -> endpoints.add("a b", receiver.url(), List.of(), Creator.OPERATOR))
                .hasMessageContaining("letters");
        assertThatThrownBy(() -> endpoints.add("ci", receiver.url(), List.of(), Creator.OPERATOR))
                .hasMessageContaining("exists");

        assertThat(receiver.secret).startsWith("whsec_");
        assertThat(endpoints.list().toString()).contains(receiver.url()).doesNotContain("whsec_");
        endpoints.remove("ci");
        assertThatThrownBy(() -> endpoints.test("ci")).hasMessageContaining("no webhook");
    }

    @Test
    void withoutTargetsNothingRuns() {
        TrackerWorld world = new TrackerWorld();
        world.serve();
        world.services.put(ClusterRecords.class, new MemoryClusterRecords());
        opened.push(new WebhooksComponent(world.services.context(), world.executors, world.secrets)::close);
        long tasks =
                world.executors.workloads().stream().mapToLong(Workload::done).sum();

        assertThat(world.services.part(PinsetListener.class).now()).isNull();
        world.executors.advance(Duration.ofDays(1));

        assertThat(world.executors.workloads().stream()
                        .mapToLong(Workload::done)
                        .sum())
                .isEqualTo(tasks);
    }

    @Test
    void aFullQueueDropsAndCountsEachEventOnce() {
        Part<Datastore> store = Part.of(new TrackerFakes.Store());
        MessageQueue.Change change = new MessageQueue(store, "target", 2).change();
        for (int number : List.of(1, 2, 3, 3)) {
            change.add(QueuedMessage.ready("%032d".formatted(number), "pin.removed", "", Map.of(), number));
        }
        change.commit();

        MessageQueue reopened = new MessageQueue(store, "target", 2);
        assertThat(reopened.due(Phase.READY, 10, 10))
                .extracting(QueuedMessage::dueMillis)
                .containsExactly(1L, 2L);
        assertThat(reopened.dropped()).isEqualTo(1);
    }
}
