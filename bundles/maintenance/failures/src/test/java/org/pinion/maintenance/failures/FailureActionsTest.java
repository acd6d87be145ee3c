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

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.OTHER;
import static org.pinion.itests.testkit.fakes.TrackerFakes.SELF;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.maintenance.failures.CopyInspector.Copy;
import org.pinion.maintenance.failures.SurveyedPin.PeerFailure;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.toolkit.job.internal.MaintenanceParts;

class FailureActionsTest {
    private final TestServices services = new TestServices();
    private final FailureActions actions =
            new FailureActions(new MaintenanceParts(SELF, new ManualExecutors(), new Parts(services.context())));
    private final List<String> calls = new ArrayList<>();
    private CompletableFuture<?> response = completedFuture(null);

    @BeforeEach
    void provideServices() {
        services.put(
                PeerNames.class,
                stub(PeerNames.class, Map.of("name", peer -> SELF.equals(peer[0]) ? "here" : "there")));
        services.put(Pinset.class, stub(Pinset.class, Map.of("unpin", cid -> call("unpin"))));
        services.put(PinTracker.class, stub(PinTracker.class, Map.of("recover", cid -> call("recover"))));
        services.put(RpcClient.class, stub(RpcClient.class, Map.of("call", peer -> call("recover at " + peer[0]))));
        services.put(EventLog.class, stub(EventLog.class, Map.of("publish", event -> call("event"))));
    }

    private CompletableFuture<?> call(String name) {
        calls.add(name);
        return response;
    }

    private static SurveyedPin failed(Map<PeerId, Copy> copies) {
        return new SurveyedPin(
                TrackerFakes.everywhere(1),
                Stream.of(SELF, OTHER)
                        .map(peer -> new PeerFailure(peer, "timeout", 1, Instant.EPOCH, false))
                        .toList(),
                copies);
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPLETE", "DAMAGED", "UNKNOWN"})
    void aPinThatMayHaveACopyIsDroppedOnlyByForce(Copy copy) {
        SurveyedPin pin = failed(Map.of(OTHER, copy));
        assertThatThrownBy(() -> actions.drop(pin, false)).hasMessageContaining("there; --force");

        assertThat(actions.drop(pin, true)).endsWith("was dropped");
        assertThat(calls).containsExactly("unpin", "event");
    }

    @Test
    void aRetryReachesEveryPeerOnWhichThePinFailed() {
        assertThat(actions.retry(failed(Map.of()))).endsWith("retried on here, there");
        assertThat(calls).containsExactly("recover", "recover at " + OTHER);
    }

    @Test
    void aCallThatFailsIsNoSuccess() {
        response = failedFuture(new ClusterException(ErrorCode.UNAVAILABLE, "no quorum"));

        assertThatThrownBy(() -> actions.retry(failed(Map.of())))
                .hasMessageEndingWith("was not retried on here: no quorum");
        assertThatThrownBy(() -> actions.drop(failed(Map.of()), false))
                .hasMessageEndingWith("was not dropped: no quorum");
    }
}
