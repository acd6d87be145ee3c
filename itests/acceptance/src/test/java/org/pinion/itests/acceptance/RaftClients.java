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

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/**
 * Clients who pin, unpin and look through any peer, and remember what they were told of each pin: at the end it must have one order
 * of changes, whatever happened to the peers meanwhile.
 */
final class RaftClients {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int CLIENTS = 12;
    /** Clients in a group use the same pin at the same time. */
    private static final int GROUPS = 3;

    private static final int STEPS_OF_A_PIN = 24;
    private static final int THINKING_MILLIS = 10;
    private static final int PAUSE_MILLIS = 50;

    private final RaftPeers peers;
    private final Map<Integer, PinHistory> histories = new ConcurrentHashMap<>();
    private final AtomicInteger steps = new AtomicInteger();
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean enough;
    private long since;
    private volatile long firstAfter;

    /** They begin at once; the same seed gives the same choices. */
    RaftClients(RaftPeers peers, long seed) {
        this.peers = peers;
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        for (int i = 0; i < CLIENTS; i++) {
            Random random = new Random(seed * CLIENTS + i);
            int group = i % GROUPS;
            clients.add(threads.submit(() -> {
                while (!enough) {
                    act(group, random);
                    Thread.sleep(THINKING_MILLIS); // the peers that start meanwhile need the processor, too
                }
                return null;
            }));
        }
        threads.shutdown();
    }

    private void act(int group, Random random) throws Exception {
        int step = steps.getAndIncrement();
        int number = step / (STEPS_OF_A_PIN * GROUPS) * GROUPS + group;
        PinHistory history = histories.computeIfAbsent(
                number, one -> new PinHistory(peers.all().size()));
        int peer = random.nextInt(peers.all().size());
        int port = peers.all().get(peer).apiPort();
        int choice = random.nextInt(5);
        String name = choice < 2 ? "step" + step : PinHistory.NONE;
        long asked = System.nanoTime();
        try {
            Rest.Answer answer = switch (choice) {
                case 0, 1 -> Rest.send("POST", port, "/pins/" + cid(number) + "?name=" + name);
                case 2 -> Rest.send("DELETE", port, "/pins/" + cid(number));
                default -> Rest.send("GET", port, "/allocations/" + cid(number));
            };
            long answered = System.nanoTime();
            if (answer.status() == 200 && choice <= 2) {
                acknowledged(asked, answered);
            }
            synchronized (history) {
                if (answer.status() == 404) {
                    history.shown(peer, PinHistory.NONE, asked, answered);
                } else if (answer.status() == 200 && choice <= 2) {
                    history.changed(peer, name, asked, answered);
                } else if (answer.status() == 200) {
                    history.shown(
                            peer, JSON.readTree(answer.body()).path("name").asText(), asked, answered);
                } else {
                    assertThat(answer.status()).as(answer.body()).isEqualTo(503);
                    perhaps(history, choice, peer, name, asked);
                }
            }
        } catch (ConnectException notAsked) {
            Thread.sleep(PAUSE_MILLIS);
        } catch (IOException noAnswer) {
            synchronized (history) {
                perhaps(history, choice, peer, name, asked);
            }
        }
    }

    private static void perhaps(PinHistory history, int choice, int peer, String name, long asked) {
        if (choice <= 2) {
            history.perhapsChanged(peer, name, asked);
        }
    }

    /** A CID that has its content inside, so that no peer looks for it. */
    private static String cid(int number) {
        return "f01550008" + HexFormat.of().formatHex("%08d".formatted(number).getBytes(StandardCharsets.US_ASCII));
    }

    private synchronized void acknowledged(long asked, long answered) {
        if (asked >= since && firstAfter == 0) {
            firstAfter = answered;
        }
    }

    /** Waits until a change is acknowledged that was asked for after that time of this process, and gives how long it took. */
    Duration awaitChangeSince(long nanoTime) {
        synchronized (this) {
            since = nanoTime;
            firstAfter = 0;
        }
        Await.until(
                "a change is acknowledged",
                RaftPeers.LIMIT,
                () -> firstAfter != 0 ? "" : "there is none",
                () -> peers.all().get(0).log());
        return Duration.ofNanos(firstAfter - nanoTime);
    }

    /** Waits until they did so much more. */
    void awaitSteps(int more) {
        int goal = steps.get() + more;
        Await.until(
                more + " more steps",
                RaftPeers.LIMIT,
                () -> steps.get() >= goal ? "" : goal - steps.get() + " are missing",
                () -> peers.all().get(0).log());
    }

    /** Stops them; all peers have the same pins then, and everything that was seen of each has an explanation. */
    void end() throws Exception {
        enough = true;
        for (Future<?> client : clients) {
            client.get();
        }
        Await.until(
                "all peers have the same pins",
                RaftPeers.LIMIT,
                () -> {
                    List<String> lists = new ArrayList<>();
                    for (TestPeer peer : peers.all()) {
                        lists.add(peer.get("/allocations").body());
                    }
                    return lists.stream().distinct().count() == 1 ? "" : "there are differences";
                },
                () -> peers.all().get(0).log());
        assertThat(histories.values().stream().filter(history -> !history.isExplained()))
                .as("histories that are not linearizable")
                .isEmpty();
    }
}
