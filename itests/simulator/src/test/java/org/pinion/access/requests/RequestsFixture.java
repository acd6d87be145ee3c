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

import static org.pinion.itests.simulator.SimulatedCluster.await;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.cluster.Pinset;

/** Two users and two simulated peers, under CRDT unless a test starts another cluster. */
abstract class RequestsFixture {
    static final Caller ALICE = Caller.user("alice", Role.OWN, "");
    static final Caller BOB = Caller.user("bob", Role.OWN, "");

    @AutoClose
    SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.CRDT, 1).start(2);

    Peer a = new Peer(cluster.peer(0));
    Peer b = new Peer(cluster.peer(1));

    void useRaft() {
        cluster.close();
        cluster = new SimulatedCluster(SimulatedCluster.Mode.RAFT, 1).start(2);
        a = new Peer(cluster.peer(0));
        b = new Peer(cluster.peer(1));
    }

    static Pin pin(int number, UnaryOperator<PinOptions.Builder> options) {
        return Pin.of(cid(number), options.apply(PinOptions.builder()).build());
    }

    static Pin pin(int number) {
        return pin(number, options -> options);
    }

    /** Waits for a command and for the delivery of its writes, but not for background work. */
    <T> T now(CompletionStage<T> command) {
        T result = await(command);
        deliver();
        return result;
    }

    void deliver() {
        cluster.run(Duration.ofMillis(50));
    }

    void releaseRecords() {
        cluster.recordLog.release();
        deliver();
    }

    /** Runs a command on a peer, which is killed at the hook once its earlier writes have been delivered. */
    void crash(SimulatedPeer peer, Deque<Runnable> hook, Supplier<?> command) {
        hook.add(() -> {
            deliver();
            peer.kill();
        });
        CompletableFuture<?> unused = peer.process().call(command);
        cluster.runUntil(Duration.ofMinutes(1), () -> !peer.isUp());
    }

    record Peer(SimulatedPeer machine) {
        void stopBundle() {
            machine.process().stop(Feature.REQUESTS);
        }

        void startBundle() {
            machine.process().start(Feature.REQUESTS);
        }

        PinRequests requests() {
            return machine.get(PinRequests.class);
        }

        Pinset operator() {
            return machine.operator().service(Pinset.class);
        }

        Pinset as(Caller caller) {
            return machine.as(caller).service(Pinset.class);
        }

        /** The options of the shared pin. */
        PinOptions shared(int number) {
            return machine.pin(cid(number)).orElseThrow().options();
        }

        boolean has(int number) {
            return machine.pin(cid(number)).isPresent();
        }

        Usage usage(String user) {
            return new RequestRows(machine.process().parts).usage(user);
        }
    }
}
