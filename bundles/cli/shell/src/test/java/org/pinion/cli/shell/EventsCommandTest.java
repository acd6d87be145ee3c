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
package org.pinion.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pinion.events.MemoryEventLog;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.events.EventReader;
import org.pinion.spi.query.PeerNames;

class EventsCommandTest {
    private static final String CID = "bafkqaaa";

    private final FakePeer peer = new FakePeer();
    private final MemoryEventLog log = new MemoryEventLog(peer.executors);

    @AfterEach
    void close() {
        peer.close();
    }

    /** Runs the command, and the task as soon as the command has opened its reader. */
    private List<String> lines(Runnable afterOpen, String... words) {
        whenOpened(afterOpen);
        return peer.run(words)
                .lines()
                .map(line -> line.replaceFirst("^\\S+Z \\| ", ""))
                .toList();
    }

    private void whenOpened(Runnable task) {
        peer.put(EventLog.class, (name, arguments) -> {
            EventReader reader = log.open("", (Runnable) arguments[1]);
            task.run();
            return reader;
        });
    }

    private void publishSome() {
        log.publish(new Event("peer_up", Map.of("peer", FakePeer.PEER)));
        log.publish(new Event("pin_added", Map.of("pin", peer.hold(CID, "a\nb"))));
        log.publish(new Event(
                "status_changed",
                Map.of(
                        "cid",
                        Cid.parse(CID),
                        "peer",
                        FakePeer.PEER,
                        "status",
                        "pin_error",
                        "error",
                        "gone",
                        "attempt_count",
                        2)));
        log.publish(new Event("greeter.greeted", Map.of("message", "Hello", "times", 2)));
        log.publish(new Event("greeter.counted", Map.of("status", 7)));
    }

    @Test
    void builtInAndContributedEventsAreShownAndFiltered() {
        assertThat(lines(this::publishSome, "events", "--count", "4"))
                .containsExactly(
                        "pin | " + CID + " | a b",
                        "status | " + CID + " | PIN_ERROR: gone | Attempts: 2",
                        "greeter.greeted | Hello",
                        "greeter.counted | status=7");
        assertThat(lines(this::publishSome, "events", "--types", "unpin,greeter.counted", "--count", "1"))
                .containsExactly("greeter.counted | status=7");
    }

    @Test
    void readersAreClosedSoThatTheLogsLimitIsNeverReached() {
        for (int i = 0; i < 300; i++) {
            assertThat(lines(this::publishSome, "events", "--count", "1")).hasSize(1);
        }
    }

    @Test
    void theCommandFailsWhenTheLogStops() {
        assertThatThrownBy(() -> lines(log::close, "events")).hasMessage("the event log has stopped");
    }

    @Test
    void aTerminalGetsSentencesWithNames() {
        peer.put(PeerNames.class, (name, arguments) -> "oslo$1");
        whenOpened(this::publishSome);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        peer.run(
                new Screen(new PrintStream(out, false, UTF_8), CommandsTest.terminal(new ArrayDeque<>())),
                "events",
                "--count",
                "5");
        assertThat(out.toString(UTF_8))
                .contains(
                        "| peer | oslo$1 connected",
                        "| pin | a b (" + CID + ") was added or changed",
                        "| status | " + CID + " failed on oslo$1: gone",
                        "| greeter.greeted | Hello",
                        "| a bundle reported greeter.counted with status 7");
    }
}
