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
package org.pinion.itests.acceptance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Keeps calling the APIs of some peers without credentials, also while they start and stop. */
final class AnonymousClient implements AutoCloseable {
    private static final String CID = "bafkqaaib";

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final Set<Call> refused = ConcurrentHashMap.newKeySet();
    private final Set<String> admitted = ConcurrentHashMap.newKeySet();

    private record Call(String peer, int port, String method, String path) {}

    /** Enables all APIs that can change pins in a peer's configuration, and adds them to those that are called. */
    void watch(TestPeer peer, ObjectNode json) {
        int pinning = listen(json, "pinsvcapi", "http_listen_multiaddress");
        int rpc = listen(json, "kuborpc", "listen_multiaddress");
        int proxy = listen(json, "ipfsproxy", "listen_multiaddress");
        json.withObject("/api/ipfsproxy").put("node_multiaddress", "/ip4/127.0.0.1/tcp/" + rpc);
        calls.addAll(List.of(
                new Call(peer.name(), peer.apiPort(), "GET", "/version"),
                new Call(peer.name(), peer.apiPort(), "POST", "/pins/" + CID),
                new Call(peer.name(), pinning, "GET", "/pins"),
                new Call(peer.name(), rpc, "POST", "/api/v0/version"),
                new Call(peer.name(), proxy, "POST", "/api/v0/pin/add?arg=" + CID)));
    }

    private static int listen(ObjectNode json, String api, String key) {
        int port = TestPeer.freePort();
        json.withObject("/api/" + api).put(key, "/ip4/127.0.0.1/tcp/" + port);
        return port;
    }

    /** Stops calling a peer. */
    void ignore(TestPeer peer) {
        calls.removeIf(call -> call.peer.equals(peer.name()));
    }

    void start() {
        timer.scheduleWithFixedDelay(() -> calls.forEach(this::send), 0, 100, TimeUnit.MILLISECONDS);
    }

    private void send(Call call) {
        try {
            Rest.Answer answer = Rest.send(call.method, call.port, call.path);
            if (answer.status() == 401) {
                refused.add(call);
            } else if (answer.status() != 503) {
                admitted.add(call + ": " + answer);
            }
        } catch (IOException notListening) {
            // The peer has not started yet, or is gone.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The calls that have never got 401, which shows that they reach their API. */
    List<?> neverRefused() {
        return calls.stream().filter(call -> !refused.contains(call)).toList();
    }

    /** The responses other than 401 and 503. */
    Set<String> admitted() {
        return Set.copyOf(admitted);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
