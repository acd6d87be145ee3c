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
package org.pinion.toolkit.job.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.part.Parts;

class DormantTest {
    @Test
    void aPartIsBuiltByItsFirstUseThatSucceeds() {
        AtomicInteger attempts = new AtomicInteger();
        Dormant<Integer> part = new Dormant<>(() -> {
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("not yet");
            }
            return attempts.get();
        });

        assertThat(part.ifBuilt()).isEmpty();
        assertThatIllegalStateException().isThrownBy(part::get);
        assertThat(List.of(part.get(), part.get())).containsOnly(2);
        assertThat(part.ifBuilt()).contains(2);
    }

    @Test
    void aListenerIsRegisteredOnceWhileItIsInUseAndNeverAfterItsPartsAreClosed() {
        TestServices services = new TestServices();
        List<Runnable> registered = new Parts(services.context()).all(Runnable.class, () -> {});
        Parts parts = new Parts(services.context());
        AtomicBoolean inUse = new AtomicBoolean();
        DormantListener<Runnable> listener = new DormantListener<>(parts, Runnable.class, () -> {}, inUse::get);

        for (boolean use : List.of(false, true, true, false, true)) {
            inUse.set(use);
            listener.update();
            assertThat(registered).hasSize(use ? 1 : 0);
        }
        parts.close();
        listener.update();
        assertThat(registered).isEmpty();
    }
}
