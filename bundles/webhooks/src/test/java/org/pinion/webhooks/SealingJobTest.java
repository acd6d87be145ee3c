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

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.json.model.webhooks.NewWebhook;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.internal.SecretReplacement;

/** The URL and the secret of a webhook are sealed in the records. */
class SealingJobTest {
    private final Receiver receiver = new Receiver();
    private final WebhookCluster cluster;
    private final WebhookCluster.Peer first;
    private final WebhookCluster.Peer second;

    SealingJobTest(@TempDir Path folder) {
        cluster = new WebhookCluster(2, Duration.ofSeconds(60), folder);
        first = cluster.peers.get(0);
        second = cluster.peers.get(1);
    }

    @AfterEach
    void close() {
        cluster.close();
        receiver.close();
    }

    private String add() {
        NewWebhook added = first.endpoints().add("ci", receiver.url() + "?key=hunter2", List.of(), Creator.OPERATOR);
        receiver.secret = added.secret();
        return added.hint();
    }

    private String row() {
        return new String(cluster.records.get("webhooks", "ci").orElseThrow(), StandardCharsets.UTF_8);
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, Duration.ofSeconds(30), () -> condition.getAsBoolean() ? "" : "not yet", this::row);
    }

    private void assertSecondDeliversAlone() {
        first.stop();
        await("the second peer has a queue", () -> second.waiting() >= 0);
        cluster.pin(1);
        await("a delivery", () -> !receiver.accepted("pin.replicated").isEmpty());
        assertThat(receiver.invalid).hasValue(0);
    }

    @Test
    void aNewRowRevealsNeitherTheUrlNorTheSecret() {
        assertThat(add()).contains("secrets recovery");

        assertThat(row()).doesNotContain("hunter2", receiver.secret);
        assertThat(second.endpoints().list().get(0).url()).endsWith("hunter2");
        assertSecondDeliversAlone();
    }

    @Test
    void aRowThatIsStoredInTheClearIsSealedAndKeepsItsTarget() {
        add();
        String[] lines = row().split("\n", -1);
        String plain = String.join("\n", lines[0], lines[1], lines[2], receiver.url(), receiver.secret);
        cluster.records.put("webhooks", "ci", plain.getBytes(StandardCharsets.UTF_8));

        await("the row is sealed", () -> !row().contains(receiver.secret));

        assertSecondDeliversAlone();
    }

    @Test
    void aPeerThatGetsNoSealingSecretDeliversFromItsCopyAlsoAfterARestart() {
        cluster.trustsEverybody = true;

        add();
        assertThat(row()).doesNotContain("hunter2", receiver.secret);
        second.stop();
        second.start();
        assertSecondDeliversAlone();
    }

    @Test
    void suchAPeerGetsItsCopyIfItComesLaterAndDropsItWithTheWebhook() {
        second.stop();
        add();
        cluster.trustsEverybody = true;
        second.start();

        await("the copy", () -> second.endpoints().list().get(0).url().endsWith("hunter2"));
        assertThat(row()).doesNotContain("hunter2", receiver.secret);
        assertSecondDeliversAlone();

        TargetCopies copies =
                new TargetCopies(Part.of(second.service(Datastore.class).orElseThrow()));
        assertThat(copies.ids(2)).hasSize(1);
        second.endpoints().remove("ci");
        Await.until("no copy is left", Duration.ofSeconds(30), () -> String.join(" ", copies.ids(1)), () -> "");
    }

    @Test
    void resealingChangesTheRowAndKeepsItsTarget() {
        add();
        String before = row();

        assertThat(first.service(SealedValues.class).orElseThrow().reseal()).isZero();

        assertThat(row()).isNotEqualTo(before).doesNotContain(receiver.secret);
        assertSecondDeliversAlone();
    }

    @Test
    void aVoidSecretIsReplacedOnceAlsoInTheCopyOfAPeerThatGetsNoSealingSecret() {
        cluster.trustsEverybody = true;
        add();
        String former = receiver.secret;
        voidEpochZero();

        assertThat(replaceSecrets().orElseThrow()).contains("(ci)", "webhooks secret");
        assertThat(replaceSecrets()).isEmpty();

        receiver.secret = first.endpoints().secret("ci").secret();
        assertThat(receiver.secret).isNotEqualTo(former);
        assertSecondDeliversAlone();
    }

    @Test
    void theSenderReplacesAVoidSecretThatIsLeftInTheRecords() {
        add();
        String before = row();
        voidEpochZero();

        await("a new row", () -> !row().equals(before));

        assertThat(first.endpoints().secret("ci").secret()).isNotEqualTo(receiver.secret);
    }

    private void voidEpochZero() {
        for (String key : List.of("ended/0", "void/0")) {
            cluster.records
                    .put("secret-epochs", key, new byte[0])
                    .toCompletableFuture()
                    .join();
        }
    }

    private Optional<String> replaceSecrets() {
        return first.all(SecretReplacement.class)
                .filter(WebhookSecretReplacement.class::isInstance)
                .findFirst()
                .orElseThrow()
                .replace(TrackerFakes.peer(9), SecretReplacement.Cause.UNCONFIRMED);
    }

    @Test
    void aWebhookWhoseSealingSecretIsLostIsExplainedAndCanBeRemoved() {
        second.stop();
        add();
        first.stop();
        second.start();

        assertThat(second.endpoints().list().get(0).error()).contains("cannot decrypt", "recovery secret");
        assertThatThrownBy(() -> second.endpoints().test("ci")).hasMessageContaining("cannot decrypt");
        await(
                "the problem",
                () -> second.all(ProblemSource.class)
                        .flatMap(source -> source.problems().stream())
                        .anyMatch(problem -> problem.code().equals("webhook-secret-missing")));
        second.endpoints().remove("ci");
        assertThat(second.endpoints().list()).isEmpty();
    }
}
