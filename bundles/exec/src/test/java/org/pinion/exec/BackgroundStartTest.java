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
package org.pinion.exec;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.start.internal.PendingStart;
import org.pinion.spi.start.internal.Restartable;

class BackgroundStartTest {
    private final TestServices services = new TestServices();
    private final ManualExecutors executors = new ManualExecutors();
    private final Part<AutoCloseable> registered =
            new Parts(services.context()).of(AutoCloseable.class, "(component.name=store)");
    private final Part<PendingStart> pending = services.part(PendingStart.class);
    private final AtomicInteger closes = new AtomicInteger();
    private final AutoCloseable service = closes::incrementAndGet;
    private BackgroundStart start;

    private void begin(Supplier<AutoCloseable> factory) {
        start = new BackgroundStart(
                new BackgroundStart.Target(
                        services.context(),
                        List.of(AutoCloseable.class),
                        new Hashtable<>(Map.of("component.name", "store"))),
                factory,
                executors);
        start.begin(Duration.ZERO);
    }

    @Test
    void theServiceIsRegisteredOnlyFromItsCreationUntilItIsClosed() {
        executors.pause();
        begin(() -> service);
        assertThat(registered.now()).isNull();
        assertThat(pending.now()).isEqualTo(new PendingStart("store"));

        executors.run();
        assertThat(registered.now()).isSameAs(service);
        assertThat(pending.now()).isNull();

        start.close();
        start.close();
        assertThat(registered.now()).isNull();
        assertThat(closes).hasValue(1);
    }

    @Test
    void aFailureIsPublishedUntilARetrySucceeds() {
        RuntimeException locked = new IllegalStateException("the folder is locked");
        AtomicInteger attempts = new AtomicInteger();
        begin(() -> {
            if (attempts.incrementAndGet() == 1) {
                throw locked;
            }
            return service;
        });
        assertThat(pending.now().failure()).contains(locked);

        executors.advance(Duration.ofMinutes(1));
        assertThat(attempts).hasValue(2);
        assertThat(registered.now()).isSameAs(service);
        assertThat(pending.now()).isNull();
    }

    @Test
    void aServiceWhoseComponentStoppedMeanwhileIsClosedAndNeverRegistered() {
        AtomicInteger changes = new AtomicInteger();
        registered.listen(changes::incrementAndGet);
        begin(() -> {
            start.close();
            return service;
        });

        assertThat(closes).hasValue(1);
        assertThat(changes).hasValue(0);
        assertThat(pending.now()).isNull();
    }

    private record Failing(CompletableFuture<String> restartRequested, Runnable onClose)
            implements Restartable, AutoCloseable {
        @Override
        public void close() {
            onClose.run();
        }
    }

    @Test
    void aServiceThatAsksForItIsReplacedWithBackoff() {
        begin(() -> new Failing(new CompletableFuture<>(), closes::incrementAndGet));

        for (int seconds : List.of(1, 2, 4)) {
            Failing failed = (Failing) registered.now();
            failed.restartRequested().complete("an fsync has failed");
            executors.advance(Duration.ofSeconds(seconds).minusMillis(1));
            assertThat(registered.now()).isSameAs(failed);

            executors.advance(Duration.ofMillis(1));
            assertThat(registered.now()).isNotNull().isNotSameAs(failed);
        }
        assertThat(closes).hasValue(3);
    }
}
