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
package org.pinion.state;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.privacy.Privacy;

/**
 * Writes stored pins as lines of JSON, in their order. The thread that reads the rows hands them on in parts, and does a
 * part itself whenever the others are busy: so all processors have work, be it two or many.
 */
final class PinExport {
    private static final int PINS_PER_PART = 1000;
    private static final int BYTES_PER_PIN = 512;
    private static final int PARTS_WAITING = 4;

    private final StoredPins pins;
    private final ZoneId zone;
    private final Privacy privacy;
    private final int partsAhead = Runtime.getRuntime().availableProcessors();

    PinExport(StoredPins pins, ZoneId zone, Privacy privacy) {
        this.privacy = privacy;
        this.pins = pins;
        this.zone = zone;
    }

    /** Returns the number of pins; rows that are none are left out. */
    long write(Cursor<Row> rows, OutputStream out) throws IOException {
        long count = 0;
        Deque<CompletableFuture<Part>> parts = new ArrayDeque<>();
        boolean isLast = false;
        while (!isLast) {
            List<Row> read = Cursors.nextPage(rows, PINS_PER_PART);
            isLast = read.size() < PINS_PER_PART;
            if (parts.size() < partsAhead && !isLast) {
                parts.add(CompletableFuture.supplyAsync(() -> part(read)));
            } else {
                parts.add(CompletableFuture.completedFuture(part(read)));
            }
            while (!parts.isEmpty()
                    && (isLast || parts.element().isDone() || parts.size() > PARTS_WAITING * partsAhead)) {
                count += parts.remove().join().writeTo(out);
            }
        }
        return count;
    }

    private Part part(List<Row> rows) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream(rows.size() * BYTES_PER_PIN);
        int count = 0;
        try (ExportWriter json = new ExportWriter(lines, zone, privacy)) {
            for (Row row : rows) {
                @Nullable Pin pin = pins.decode(row);
                if (pin != null) {
                    json.write(pin);
                    count++;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
        return new Part(lines, count);
    }

    /** Some whole lines. */
    private record Part(ByteArrayOutputStream lines, int count) {
        int writeTo(OutputStream out) throws IOException {
            lines.writeTo(out);
            return count;
        }
    }
}
