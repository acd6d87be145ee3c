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

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.ThreadClock;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;

/** Writes exported records into a running cluster. It deletes none, and an invalid line changes nothing. */
final class RecordImport {
    private static final int WRITES_IN_FLIGHT = 128;
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(2);

    private RecordImport() {}

    /**
     * What an import did, or would do.
     *
     * @param added records that did not exist
     * @param changed records that had another value
     * @param unchanged records that had the same value
     */
    public record Counts(long added, long changed, long unchanged) {}

    /** Blocks until all records are written. The text waits in a temporary file that only this user can read. */
    static Counts run(ClusterRecords records, InputStream text, boolean dryRun) throws IOException {
        Path spool = Files.createTempFile("pinion-records", null);
        try {
            try (OutputStream out = Files.newOutputStream(spool)) {
                text.transferTo(out);
            }
            Counts expected = pass(records, spool, false);
            return dryRun ? expected : pass(records, spool, true);
        } finally {
            Files.deleteIfExists(spool);
        }
    }

    private static Counts pass(ClusterRecords records, Path file, boolean write) throws IOException {
        long added = 0;
        long changed = 0;
        long unchanged = 0;
        Deque<CompletionStage<Void>> inFlight = new ArrayDeque<>();
        try (InputStream in = Files.newInputStream(file);
                Cursor<ClusterRecord> lines = new JsonRecordText().read(in)) {
            for (ClusterRecord line = lines.next(); line != null; line = lines.next()) {
                Optional<byte[]> old = records.get(line.table(), line.key());
                if (old.isEmpty()) {
                    added++;
                } else if (Arrays.equals(old.get(), line.value())) {
                    unchanged++;
                    continue;
                } else {
                    changed++;
                }
                if (write) {
                    inFlight.add(records.put(line.table(), line.key(), line.value()));
                }
                if (inFlight.size() == WRITES_IN_FLIGHT) {
                    await(inFlight.remove());
                }
            }
        }
        inFlight.forEach(RecordImport::await);
        return new Counts(added, changed, unchanged);
    }

    private static void await(CompletionStage<Void> write) {
        try {
            ThreadClock.current().get(write.toCompletableFuture(), WRITE_TIMEOUT);
        } catch (ExecutionException e) {
            throw ClusterException.of(e);
        } catch (TimeoutException e) {
            throw new ClusterException(
                    ErrorCode.TIMEOUT,
                    "a record was not written within " + WRITE_TIMEOUT.toSeconds() + " s; run the import again",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the import was interrupted; run it again", e);
        }
    }
}
