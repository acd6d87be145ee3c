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
package org.pinion.access.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** The permit of a caller that blocks on the result reaches the component that does the work. */
class InlinePermitsTest extends RequestsFixture {
    private static <T> T withPermit(SimulatedClient client, Class<T> type) {
        return InlinePermit.forCurrentThread().grantTo(type, client.service(type));
    }

    private boolean mayWriteInline(Supplier<CompletionStage<?>> command) {
        long before = a.machine().pinWrites;
        CompletionStage<?> done = command.get();
        boolean isInline = a.machine().pinWrites > before && a.machine().lastWriteAllowedInline;
        now(done);
        return isInline;
    }

    @Test
    void anOperatorsPinAndUnpinMayBeWrittenInlineOnlyWithAPermit() {
        SimulatedClient operator = a.machine().operator();

        assertThat(mayWriteInline(() -> withPermit(operator, Pinset.class).pin(pin(1))))
                .isTrue();
        assertThat(mayWriteInline(() -> withPermit(operator, Pinset.class).unpin(cid(1))))
                .isTrue();
        assertThat(mayWriteInline(() -> a.operator().pin(pin(1)))).isFalse();
        assertThat(mayWriteInline(() -> a.operator().unpin(cid(1)))).isFalse();
    }

    @Test
    void aUsersPinAndUnpinMayBeWrittenInlineOnlyWithAPermit() {
        SimulatedClient alice = a.machine().as(ALICE);
        PinRequests requests = InlinePermit.forCurrentThread().grantTo(PinRequests.class, a.requests());

        assertThat(mayWriteInline(() -> withPermit(alice, Pinset.class).pin(pin(1))))
                .isTrue();
        assertThat(mayWriteInline(() -> withPermit(alice, Pinset.class).unpin(cid(1))))
                .isTrue();
        assertThat(mayWriteInline(() -> requests.create(ALICE, pin(2)))).isTrue();
        assertThat(mayWriteInline(() -> a.as(ALICE).pin(pin(3)))).isFalse();
    }

    @Test
    void aStatusIsCheckedWithTheNodeInlineOnlyWithAPermit() {
        now(a.as(ALICE).pin(pin(1)));
        cluster.settle();
        AtomicReference<@Nullable Thread> permitted = new AtomicReference<>();
        a.machine().override(IpfsConnector.class, "pinStatus", arguments -> {
            if (arguments.length > 1 && arguments[1] instanceof InlinePermit permit && permit.allowsCurrentThread()) {
                permitted.set(Thread.currentThread());
            }
            return CompletableFuture.completedFuture(IpfsPinStatus.RECURSIVE);
        });
        cluster.settle();
        Function<PinStatuses, @Nullable Thread> permittedThread = statuses -> {
            now(statuses.status(cid(1)));
            return permitted.getAndSet(null);
        };
        SimulatedClient operator = a.machine().operator();

        assertThat(permittedThread.apply(withPermit(operator, PinStatuses.class)))
                .isSameAs(Thread.currentThread());
        assertThat(permittedThread.apply(withPermit(a.machine().as(ALICE), PinStatuses.class)))
                .isSameAs(Thread.currentThread());
        assertThat(permittedThread.apply(operator.service(PinStatuses.class))).isNull();
    }
}
