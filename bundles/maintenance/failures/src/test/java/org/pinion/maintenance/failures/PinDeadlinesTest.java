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
package org.pinion.maintenance.failures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.config.TestSection;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.health.Problem;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.internal.PinFailurePolicy;
import org.pinion.spi.pintracker.internal.StatusListener;

class PinDeadlinesTest {
    private static final String ERROR = "no block was received (pin_timeout)";

    private final ManualExecutors executors = new ManualExecutors();
    private final TestServices services = new TestServices();
    private final Pin pin = TrackerFakes.everywhere(1);

    private FailuresComponent start(Map<String, ?> settings) {
        if (services.part(Datastore.class).now() == null) {
            services.put(Datastore.class, new TrackerFakes.Store());
        }
        return new FailuresComponent(
                services.context(),
                TestSection.of("maintenance.failures", settings),
                executors,
                TrackerFakes.secrets());
    }

    private String review(Pin failed, String error, int attempts) {
        return services.part(PinFailurePolicy.class).get().review(failed, error, attempts);
    }

    private void pass(int hours) {
        executors.setClock(Duration.ofHours(hours));
    }

    private Pin withDeadline(String deadline) {
        return pin.withOptions(PinOptions.builder()
                .metadata(Map.of("pinion.deadline", deadline))
                .build());
    }

    @Test
    void thereIsNoDeadlineByDefault() {
        start(Map.of());
        review(pin, ERROR, 1);
        pass(10_000);
        assertThat(review(pin, ERROR, 2)).isEqualTo(ERROR);
    }

    @Test
    void theDeadlineCountsFromTheFirstFailureAcrossRestarts() {
        pass(1000);
        FailuresComponent failures = start(Map.of("deadline", "2h"));
        assertThat(review(pin, ERROR, 1)).isEqualTo(ERROR);
        pass(1);
        assertThat(review(pin, ERROR, 2)).isEqualTo(ERROR);

        failures.close();
        failures = start(Map.of("deadline", "2h"));
        pass(1);
        assertThat(review(pin, ERROR, 3))
                .matches(PinErrors::isPermanent)
                .contains("2h0m0s")
                .endsWith(ERROR);
        assertThat(failures.problems()).extracting(Problem::code).containsExactly("pins-past-deadline");
    }

    @Test
    void aSuccessEndsTheProblemAndALaterFailureGetsTheWholeTime() {
        FailuresComponent failures = start(Map.of("deadline", "2h"));
        review(pin, ERROR, 1);
        pass(3);
        review(pin, ERROR, 2);

        services.part(StatusListener.class).get().statusChanged(pin.cid(), TrackerStatus.PINNED, "", 0);
        assertThat(services.part(StatusListener.class).now()).isNull();

        assertThat(failures.problems()).isEmpty();
        assertThat(review(pin, ERROR, 1)).isEqualTo(ERROR);
    }

    @Test
    void pinningAgainRestartsTheDeadline() {
        start(Map.of("deadline", "2h"));
        review(pin, ERROR, 1);
        pass(3);
        assertThat(review(pin.withTimestamp(executors.clock().instant()), ERROR, 2))
                .isEqualTo(ERROR);
    }

    @Test
    void thePinsOwnDeadlineOverridesTheDefault() {
        start(Map.of("deadline", "2h"));
        review(pin, ERROR, 1);
        pass(1);
        assertThat(review(withDeadline("30m"), ERROR, 2)).startsWith(PinErrors.DEADLINE_PASSED);
        pass(100);
        assertThat(review(withDeadline("0s"), ERROR, 3)).isEqualTo(ERROR);
        assertThat(review(withDeadline("soon"), ERROR, 4)).startsWith(ERROR).contains("is not a duration");
        assertThat(review(pin, "pin too large: 2 MB", 5)).isEqualTo("pin too large: 2 MB");
    }

    @Test
    void aPassedDeadlineIsAnnouncedOnceAndTheProblemDatesFromTheFirst() {
        List<Event> events = new ArrayList<>();
        services.put(EventLog.class, stub(EventLog.class, Map.of("publish", event -> events.add((Event) event[0]))));
        FailuresComponent failures = start(Map.of("deadline", "2h"));
        Pin other = TrackerFakes.everywhere(2);
        review(pin, ERROR, 1);
        review(other, ERROR, 1);
        pass(3);
        Instant first = executors.clock().instant();
        review(pin, ERROR, 2);
        pass(1);
        review(pin, ERROR, 3);
        review(other, ERROR, 2);

        assertThat(events).hasSize(2);
        assertThat(failures.problems()).extracting(Problem::since).containsExactly(first);
        assertThat(review(pin, ERROR, 1)).as("an operator's retry").isEqualTo(ERROR);
    }

    @Test
    void aRestartCountsTheFailuresThatHaveNotEnded() {
        FailuresComponent failures = start(Map.of("deadline", "2h"));
        List<Pin> failing = List.of(pin, TrackerFakes.everywhere(2), TrackerFakes.everywhere(3));
        failing.forEach(one -> review(one, ERROR, 1));
        pass(3);
        failing.forEach(one -> review(one, ERROR, 2));
        services.part(StatusListener.class).get().statusChanged(pin.cid(), TrackerStatus.PINNED, "", 0);
        failures.close();

        FailuresComponent restarted = start(Map.of());
        executors.advance(Duration.ofMinutes(2));

        assertThat(restarted.problems()).singleElement().asString().contains("2 pins failed");
        assertThat(services.part(StatusListener.class).now()).isNotNull();
    }

    @Test
    void aFailureThatCannotBeRecordedKeepsItsError() {
        start(Map.of("deadline", "2h"));
        services.put(Datastore.class, stub(Datastore.class, Map.of("get", key -> {
            throw new ClusterException(ErrorCode.STORAGE, "input/output error");
        })));

        assertThat(review(pin, ERROR, 2)).isEqualTo(ERROR);
    }
}
