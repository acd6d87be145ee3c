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
package org.pinion.api.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Queue;
import org.eclipse.jetty.util.thread.Invocable;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ReliefTest {
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final HandDrivenTimers scheduler = new HandDrivenTimers();
    private final Queue<Runnable> timers = scheduler.tasks;
    private final Runnable select = () -> {};
    private long now;
    private final Relief relief = relief(true);
    private final Relief.Client one = relief.new Client();
    private final Relief.Client other = relief.new Client();
    private final Runnable slow = () -> now += Relief.SHORT_NANOS;

    /** Its pool has no thread in reserve, so that Jetty hears "yes" only when nobody is woken. */
    private Relief relief(boolean fewProcessors) {
        return new Relief(threads::add, scheduler, () -> now, fewProcessors);
    }

    private boolean wakesNobody(Relief of, Relief.Client client, Runnable request) {
        Runnable task = client.selected(request);
        boolean putOff = of.tryExecute(select);
        task.run();
        return putOff;
    }

    @Test
    void nobodyIsWokenForWhoseLastRequestWasShort() {
        assertThat(wakesNobody(relief, one, () -> {})).as("not known yet").isFalse();
        assertThat(wakesNobody(relief, other, slow)).isFalse();

        assertThat(wakesNobody(relief, one, slow)).isTrue();
        assertThat(wakesNobody(relief, other, slow)).isFalse();
        assertThat(wakesNobody(relief, one, slow)).isFalse();
    }

    @Test
    void withManyProcessorsOnlyWhoIsAloneKeepsTheSelector() {
        Relief large = relief(false);
        Relief.Client alone = large.new Client();
        for (int turn = 1; turn < Relief.ALONE; turn++) {
            assertThat(wakesNobody(large, alone, () -> {})).isFalse();
        }
        assertThat(wakesNobody(large, alone, slow)).isTrue();
        assertThat(wakesNobody(large, alone, slow)).isTrue();

        assertThat(wakesNobody(large, large.new Client(), slow)).isFalse();
        assertThat(wakesNobody(large, alone, slow)).isFalse();
    }

    @Test
    void behindARequestThatBlocksAnotherThreadSelectsAndNothingIsGuessedForAWhile() {
        wakesNobody(relief, one, () -> {});
        wakesNobody(relief, other, () -> {});

        assertThat(wakesNobody(relief, one, () -> timers.remove().run())).isTrue();

        assertThat(threads).containsExactly(select);
        assertThat(wakesNobody(relief, other, () -> {})).isFalse();
        now += Relief.WARY_NANOS;
        assertThat(wakesNobody(relief, other, () -> {})).isTrue();
    }

    @Test
    void whileRequestsComeNobodyIsSentAndSilenceLeavesNoTimer() {
        wakesNobody(relief, one, () -> {});
        wakesNobody(relief, one, () -> {});
        wakesNobody(relief, one, () -> {});

        timers.remove().run();
        assertThat(threads).isEmpty();

        timers.remove().run();
        assertThat(timers).isEmpty();
        assertThat(wakesNobody(relief, one, () -> {})).isTrue();
    }

    /** Holds Jetty to what {@link Relief} expects of it. */
    @Test
    @Timeout(30)
    void aClientThatWasAloneAndBlocksItsThreadKeepsNobodyOut() throws IOException {
        try (ApiServer server =
                        ApiServer.open(new EchoApi(EchoApi.settings("/ip4/127.0.0.1/tcp/0")), InstantSource.system());
                Socket alone = Surroundings.socket(server.addresses().get(0))) {
            BufferedReader answers = new BufferedReader(new InputStreamReader(alone.getInputStream(), US_ASCII));
            for (int number = 0; number < 20 * Relief.ALONE; number++) {
                ask(alone, "GET /items/" + number + "%0A", 0);
                String last = Integer.toString(number);
                assertThat(answers.lines().anyMatch(last::equals)).isTrue();
            }
            ask(alone, "POST /echo", 1); // waits for its body

            try (Socket second = Surroundings.socket(server.addresses().get(0))) {
                second.setSoTimeout(20_000);
                ask(second, "GET /id", 0);
                assertThat(new String(second.getInputStream().readNBytes(12), US_ASCII))
                        .isEqualTo("HTTP/1.1 200");
            }
        }
    }

    private static void ask(Socket socket, String line, int bodyBytes) throws IOException {
        String head = line + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + bodyBytes + "\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(US_ASCII));
    }

    @Test
    void aTaskThatNeverBlocksStaysOne() {
        Runnable task = one.selected(Invocable.from(InvocationType.NON_BLOCKING, () -> {}));

        assertThat(Invocable.getInvocationType(task)).isEqualTo(InvocationType.NON_BLOCKING);
    }
}
