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
package org.pinion.itests.testkit.fakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** What a component may rely on when another one comes, goes and is replaced. */
@Timeout(20)
class PartTest {
    private final TestServices services = new TestServices();
    private final Parts parts = new Parts(services.context());
    private final Parts patient = patient();
    private final AtomicInteger changes = new AtomicInteger();

    /** Something to look for. */
    interface Greeter {
        String greet();

        default CompletionStage<String> greetLater() {
            return CompletableFuture.completedFuture(greet());
        }
    }

    /** What these wait for comes before the time is over. */
    private Parts patient() {
        services.property(Parts.WAIT, "15000");
        return new Parts(services.context());
    }

    private static Greeter greeter(String greeting) {
        return () -> greeting;
    }

    private Part<Greeter> part() {
        return parts.of(Greeter.class);
    }

    private static Map<String, Integer> ranked(int ranking) {
        return Map.of(Constants.SERVICE_RANKING, ranking);
    }

    @Test
    void whatIsThereIsUsedAndNotStartedBefore() {
        AtomicInteger starts = new AtomicInteger();
        services.add(
                Greeter.class,
                () -> {
                    starts.incrementAndGet();
                    return greeter("hello");
                },
                Map.of());
        Part<Greeter> part = part();

        assertThat(starts).hasValue(0);
        assertThat(part.get().greet()).isEqualTo("hello");
        assertThat(part.now()).isSameAs(part.get());
        assertThat(part.call(Greeter::greetLater)).isCompletedWithValue("hello");
        assertThat(starts).hasValue(1);
    }

    @Test
    void whatIsAwayIsNullNowAndAnErrorWithItsNameAfterTheWait() {
        Part<Greeter> part = part();

        assertThat(part.now()).isNull();
        assertThatThrownBy(part::get)
                .hasMessageStartingWith("Greeter is not available; waited ")
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
        assertThat(part.call(Greeter::greetLater))
                .failsWithin(10, TimeUnit.SECONDS)
                .withThrowableThat()
                .withMessageContaining("Greeter is not available");
    }

    @Test
    void callersGoOnWhenItComes() throws Exception {
        Part<Greeter> part = patient.of(Greeter.class);
        CompletionStage<String> called = part.call(Greeter::greetLater);
        CompletableFuture<Greeter> waited = new CompletableFuture<>();
        Thread waiting = new Thread(() -> waited.complete(part.get()));
        waiting.start();

        assertThat(called).isNotDone();
        services.put(Greeter.class, greeter("hello"));

        assertThat(called).isCompletedWithValue("hello");
        assertThat(waited.get(10, TimeUnit.SECONDS).greet()).isEqualTo("hello");
        waiting.join();
    }

    @Test
    void cancellingACallCancelsWhatTheComponentDoes() {
        CompletableFuture<String> early = new CompletableFuture<>();
        CompletableFuture<String> late = new CompletableFuture<>();
        Part<Greeter> part = patient.of(Greeter.class);

        CompletionStage<String> waiting = part.call(greeter -> late);
        services.put(Greeter.class, greeter("hello"));
        CompletionStage<String> running = part.call(greeter -> early);
        waiting.toCompletableFuture().cancel(true);
        running.toCompletableFuture().cancel(true);

        assertThat(late).isCancelled();
        assertThat(early).isCancelled();
    }

    @Test
    void aCallThatThrowsIsAStageThatFails() {
        services.put(Greeter.class, greeter("hello"));

        assertThat(part().call(greeter -> {
                    throw new IllegalStateException("no voice");
                }))
                .isCompletedExceptionally();
    }

    @Test
    void theHighestRankedIsTakenAndTheNextWhenItGoes() {
        services.add(Greeter.class, () -> greeter("plain"), ranked(0));
        Part<Greeter> part = part();
        assertThat(part.get().greet()).isEqualTo("plain");
        part.listen(changes::incrementAndGet);

        ServiceRegistration<Greeter> better = services.add(Greeter.class, () -> greeter("better"), ranked(5));
        services.add(Greeter.class, () -> greeter("worse"), ranked(-5));
        assertThat(part.get().greet()).isEqualTo("better");
        assertThat(changes).hasValue(1);

        better.setProperties(new Hashtable<>(ranked(-1)));
        assertThat(part.get().greet()).isEqualTo("plain");

        better.setProperties(new Hashtable<>(ranked(1)));
        better.unregister();
        assertThat(part.get().greet()).isEqualTo("plain");
        assertThat(changes).hasValue(4);
    }

    @Test
    void listenersHearThatItWent() {
        Part<Greeter> part = part();
        part.listen(() -> changes.addAndGet(part.now() == null ? 100 : 1));

        services.put(Greeter.class, greeter("hello"));
        services.remove(Greeter.class);

        assertThat(changes).hasValue(101);
    }

    @Test
    void partsTellOfChangesOfEachOfThem() {
        parts.listen(changes::incrementAndGet);
        assertThat(part()).isSameAs(part());
        parts.of(Runnable.class);

        services.put(Greeter.class, greeter("hello"));
        services.put(Runnable.class, () -> {});

        assertThat(changes).hasValue(2);
    }

    @Test
    void aComponentThatDoesNotStartLeavesTheNextInItsPlace() {
        services.add(Greeter.class, () -> null, ranked(5));
        services.add(Greeter.class, () -> greeter("plain"), ranked(0));

        assertThat(part().get().greet()).isEqualTo("plain");
    }

    @Test
    void aComponentThatDidNotStartIsAskedAgain() {
        AtomicInteger asked = new AtomicInteger();
        services.add(Greeter.class, () -> asked.incrementAndGet() < 3 ? null : greeter("at last"), Map.of());
        Part<Greeter> part = patient.of(Greeter.class);

        assertThat(part.now()).isNull();
        assertThat(part.now()).isNull();
        assertThat(asked).as("not with every use").hasValue(1);
        assertThat(part.get().greet()).isEqualTo("at last");
    }

    @Test
    void aListenerIsNotifiedOfAComponentThatStartsLateWithoutAnyCallerWaiting() {
        AtomicInteger asked = new AtomicInteger();
        Part<Greeter> part = part();
        CompletableFuture<Greeter> notified = new CompletableFuture<>();
        part.listen(() -> notified.complete(part.now()));

        services.add(Greeter.class, () -> asked.incrementAndGet() < 3 ? null : greeter("at last"), Map.of());

        assertThat(notified.thenApply(Greeter::greet))
                .succeedsWithin(Duration.ofSeconds(30))
                .isEqualTo("at last");
    }

    @Test
    void twoComponentsMayUseEachOther() {
        Greeter[] both = new Greeter[2];
        services.add(
                Greeter.class,
                () -> {
                    Part<Runnable> other = parts.of(Runnable.class);
                    return both[0] = () -> other.now() == null ? "alone" : "together";
                },
                Map.of());
        services.add(
                Runnable.class,
                () -> {
                    Part<Greeter> other = part();
                    return () -> both[1] = other.get();
                },
                Map.of());

        assertThat(part().get().greet()).isEqualTo("together");
        parts.of(Runnable.class).get().run();
        assertThat(both[1]).isSameAs(both[0]);
    }

    @Test
    void aFilterChoosesAmongServicesOfOneType() {
        services.add(Greeter.class, () -> greeter("public"), Map.of("pinion.host", "ipfs"));
        services.add(Greeter.class, () -> greeter("cluster"), Map.of("pinion.host", "cluster"));

        assertThat(parts.of(Greeter.class, "(pinion.host=cluster)").get().greet())
                .isEqualTo("cluster");
        assertThatThrownBy(() -> parts.of(Greeter.class, "pinion.host"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("pinion.host");
    }

    @Test
    void closedPartsLetGoOfTheirServicesAndOfWhoWaits() {
        AtomicInteger starts = new AtomicInteger();
        services.add(
                Greeter.class,
                () -> {
                    starts.incrementAndGet();
                    return greeter("hello");
                },
                Map.of());
        Part<Greeter> greeter = patient.of(Greeter.class);
        greeter.get();
        CompletionStage<Object> waiting =
                patient.of(Runnable.class).call(none -> CompletableFuture.completedFuture(null));

        patient.close();

        assertThat(greeter.now()).isNull();
        assertThat(waiting).isCompletedExceptionally();
        assertThatThrownBy(greeter::get).hasMessage("what needs Greeter is stopping, try again");
        part().get();
        assertThat(starts).as("the last user let it go").hasValue(2);
    }

    @Test
    void aPartMayBeMadeOfAValue() {
        Part<String> part = Part.of("always");

        assertThat(part.get()).isEqualTo("always");
        assertThat(part.call(CompletableFuture::completedFuture)).isCompletedWithValue("always");
    }
}
