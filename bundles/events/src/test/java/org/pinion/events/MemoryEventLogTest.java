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
package org.pinion.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventReader;
import org.pinion.spi.events.LoggedEvent;

class MemoryEventLogTest {
    private final MemoryEventLog log = new MemoryEventLog(new ExecutorsComponent());
    private final AtomicInteger notified = new AtomicInteger();

    private static Event event(int number) {
        return new Event("test.counted", Map.of("number", number));
    }

    private EventReader open(String after) {
        return log.open(after, notified::incrementAndGet);
    }

    private static LoggedEvent next(EventReader reader) {
        return Objects.requireNonNull(reader.poll());
    }

    @Test
    void aReaderIsNotifiedOnceAndResumesAfterAnId() {
        log.publish(event(0));
        EventReader reader = open("");
        assertThat(reader.poll()).isNull();
        log.publish(event(1));
        log.publish(event(2));

        assertThat(notified).hasValue(1);
        LoggedEvent first = next(reader);
        assertThat(first.event()).isEqualTo(event(1));
        EventReader resumed = open(first.id());
        assertThat(resumed.missedEvents()).isFalse();
        assertThat(next(resumed).event()).isEqualTo(event(2));
    }

    @Test
    void overwrittenEventsAreReported() {
        EventReader slow = open("");
        for (int i = 0; i <= MemoryEventLog.CAPACITY; i++) {
            log.publish(event(i));
        }

        assertThatThrownBy(slow::poll).hasMessageContaining("4097 events behind");
        EventReader again = open(slow.position());
        assertThat(again.missedEvents()).isTrue();
        assertThat(next(again).event()).isEqualTo(event(1));
    }

    @Test
    void aFailingReaderDisturbsNeitherThePublisherNorOtherReaders() {
        EventReader failing = log.open("", () -> {
            throw new IllegalStateException("a bug");
        });
        assertThat(failing.poll()).isNull();
        assertThat(open("").poll()).isNull();

        log.publish(event(1));

        assertThat(notified).hasValue(1);
    }

    @Test
    void readersAreBoundedAndEndWithTheLog() {
        EventReader first = open("");
        for (int i = 1; i < MemoryEventLog.MAX_READERS; i++) {
            open("");
        }
        assertThatThrownBy(() -> open("")).hasMessageContaining("256 readers");
        first.close();
        EventReader last = open("");
        assertThat(last.poll()).isNull();

        log.close();

        assertThat(notified).hasValue(1);
        assertThatThrownBy(last::poll).hasMessageContaining("has stopped");
    }

    @Test
    void anEventCannotBreakTheStreamOrGrowWithoutBound() {
        assertThatThrownBy(() -> new Event("reset", Map.of())).hasMessageContaining("joined with dots");
        assertThatThrownBy(() -> new Event("a.b\ndata: x", Map.of())).hasMessageContaining("joined with dots");
        assertThatThrownBy(() -> new Event("a.b", Map.of("at", 1))).hasMessageContaining("field at");
        assertThatThrownBy(() -> new Event("a.b", Map.of("log", log))).hasMessageContaining("MemoryEventLog");
        assertThatThrownBy(() -> new Event("a.b", Map.of("text", "x".repeat(20_000))))
                .hasMessageContaining("16384");
    }
}
