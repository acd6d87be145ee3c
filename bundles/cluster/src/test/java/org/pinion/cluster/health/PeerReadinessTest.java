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
package org.pinion.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.heartbeat.FakeIpfs;
import org.pinion.cluster.host.FakeHost;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.start.internal.StartProgress;

class PeerReadinessTest {
    private final Fakes fakes = new Fakes();
    private final FakeHost host = new FakeHost();
    private final FakeIpfs ipfs = new FakeIpfs();

    @Test
    void peerIsReadyWhenConsensusIsAndTheIpfsNodeAnswered() {
        List<String> told = new ArrayList<>();
        PeerReadiness readiness = new PeerReadiness(fakes.peer, () -> {}, () -> told.add("ready"));
        HealthService health = new HealthService(fakes.peer, readiness, new AlertHistory(fakes.peer));
        fakes.host(host);
        readiness.partsChanged();
        assertThat(health.missing()).containsExactly("IpfsConnector is not available", "consensus is not ready yet");

        ipfs.down = true;
        fakes.services.put(IpfsConnector.class, ipfs);
        fakes.consensus.ready.complete(null);
        readiness.partsChanged();
        assertThat(health.missing()).containsExactly("the IPFS node has not responded yet");
        assertThat(told).isEmpty();

        ipfs.down = false;
        fakes.executors.advance(Duration.ofSeconds(1));
        assertThat(health.isReady()).isTrue();
        assertThat(told).containsExactly("ready");

        fakes.services.remove(PinTracker.class);
        assertThat(health.missing()).containsExactly("PinTracker is not available");
    }

    @Test
    void peerIsNotReadyWithoutAnAllocator() {
        List<String> told = new ArrayList<>();
        PeerReadiness readiness = new PeerReadiness(fakes.peer, () -> {}, () -> told.add("ready"));
        Allocator allocator = fakes.peer.part(Allocator.class).get();
        fakes.services.remove(Allocator.class);
        fakes.host(host);
        fakes.services.put(IpfsConnector.class, ipfs);
        fakes.consensus.ready.complete(null);
        readiness.partsChanged();
        assertThat(readiness.missing()).containsExactly("Allocator is not available");
        assertThat(told).isEmpty();

        fakes.services.put(Allocator.class, allocator);
        readiness.partsChanged();
        assertThat(readiness.missing()).isEmpty();
        assertThat(told).containsExactly("ready");
    }

    @Test
    void peerTakesPartInTheClusterButIsNotReadyUntilItsApisListen() {
        List<String> steps = new ArrayList<>();
        CompletableFuture<Void> finished = new CompletableFuture<>();
        fakes.services.put(StartProgress.class, new StartProgress() {
            @Override
            public List<String> pending() {
                return finished.isDone() ? List.of() : List.of("the API gateway does not listen yet");
            }

            @Override
            public CompletionStage<Void> finished() {
                return finished;
            }
        });
        PeerReadiness readiness =
                new PeerReadiness(fakes.peer, () -> steps.add("operational"), () -> steps.add("ready"));
        fakes.host(host);
        fakes.services.put(IpfsConnector.class, ipfs);
        fakes.consensus.ready.complete(null);
        readiness.partsChanged();
        readiness.partsChanged();
        assertThat(readiness.missing()).containsExactly("the API gateway does not listen yet");
        assertThat(steps).containsExactly("operational");

        finished.complete(null);
        assertThat(readiness.missing()).isEmpty();
        assertThat(steps).containsExactly("operational", "ready");
    }

    @Test
    void lostDatastoreIsMissingAndOneThatNeverWasIsNot() {
        Datastore datastore = (Datastore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Datastore.class},
                (self, method, arguments) -> method.getName().equals("equals") ? self == arguments[0] : null);
        PeerReadiness readiness = new PeerReadiness(fakes.peer, () -> {}, () -> {});
        assertThat(readiness.missing()).doesNotContain("Datastore is not available");
        fakes.services.put(Datastore.class, datastore);
        assertThat(readiness.missing()).doesNotContain("Datastore is not available");
        fakes.services.remove(Datastore.class);
        assertThat(readiness.missing()).contains("Datastore is not available");
    }
}
