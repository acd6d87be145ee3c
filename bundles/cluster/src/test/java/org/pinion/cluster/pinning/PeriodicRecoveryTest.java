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
package org.pinion.cluster.pinning;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.PeriodicRecovery;

/** Periodic recovery does not retry permanent failures. */
class PeriodicRecoveryTest {
    @Test
    void aTrackerThatKnowsPermanentFailuresIsAskedOnlyForTheRetryableOnes() {
        Fakes fakes = new Fakes();
        List<String> calls = new ArrayList<>();
        Object tracker = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PinTracker.class, PeriodicRecovery.class},
                (proxy, method, arguments) -> {
                    calls.add(method.getName());
                    return method.getName().equals("recoverRetryable")
                            ? Cursor.empty()
                            : method.invoke(fakes.tracker, arguments);
                });
        fakes.services.put(PinTracker.class, (PinTracker) tracker);

        fakes.pinning().peerReady();
        fakes.executors.advance(Duration.ofMinutes(12));

        assertThat(calls).contains("recoverRetryable").doesNotContain("recoverAll");
    }
}
