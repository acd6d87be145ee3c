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
package org.pinion.client.catalogue;

import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.client.catalogue.importing.ImportContext;
import org.pinion.client.catalogue.importing.ImportListener;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.json.PlainJson;
import org.pinion.spi.config.internal.ByteSize;

/** Connects an import to the run of its command: prints a line for each pin, the progress and the summary. */
final class ImportPrinter implements ImportContext, ImportListener {
    private final CommandRun call;
    private final PrintStream screen;
    private final @Nullable UploadProgress progress;
    private final Map<Result, Long> counts = new EnumMap<>(Result.class);
    private long bytes;
    private boolean incomplete;

    ImportPrinter(CommandRun call) {
        this.call = call;
        this.screen = call.surroundings().progress();
        boolean shown = call.flag("progress") || call.surroundings().shown();
        this.progress = shown ? new UploadProgress(screen, () -> bytes, -1, System::nanoTime) : null;
    }

    @Override
    public Instant now() {
        return call.now();
    }

    @Override
    public void pause(Duration time) {
        call.pause(time);
    }

    @Override
    public void execute(Runnable task) {
        call.sender().execute(task);
    }

    @Override
    public void notice(String text) {
        clearProgress();
        screen.println(RowPrinter.line(text));
        screen.flush();
    }

    @Override
    public void result(Result result, String cid, String name, String detail) {
        counts.merge(result, 1L, Long::sum);
        print(
                PlainJson.object("result", word(result), "cid", cid, "name", name, "detail", detail),
                word(result) + " " + cid + (name.isEmpty() ? "" : " " + name)
                        + (detail.isEmpty() ? "" : ": " + detail));
    }

    @Override
    public void incomplete(String reason) {
        incomplete = true;
        print(Map.of("incomplete", reason), "incomplete list: " + reason);
    }

    @Override
    public void progress(String phase, long uploaded) {
        bytes = call.unlessInterrupted(uploaded);
        if (progress != null) {
            progress.tick(phase);
        }
    }

    void clearProgress() {
        if (progress != null) {
            progress.clear();
        }
    }

    /** Prints the summary, and fails the command if something is missing. */
    void finish(boolean dryRun) {
        Map<String, Object> summary = new LinkedHashMap<>();
        for (Result result : Result.values()) {
            summary.put(word(result), count(result));
        }
        summary.put("bytes", bytes);
        print(
                Map.of("summary", summary),
                (dryRun ? "Dry run: " + count(Result.PLANNED) + " to import" : count(Result.IMPORTED) + " imported")
                        + (bytes == 0 ? "" : " (" + ByteSize.format(bytes) + " sent)")
                        + ", " + count(Result.PRESENT) + " already in the cluster, "
                        + (count(Result.DUPLICATE) == 0 ? "" : count(Result.DUPLICATE) + " listed twice, ")
                        + count(Result.FAILED) + " failed");
        long failed = count(Result.FAILED);
        if (failed > 0 || incomplete) {
            throw call.failed(
                    "importing",
                    failed == 0
                            ? "the source's list is incomplete or cannot be confirmed; keep the source"
                            : failed + (failed == 1 ? " pin has" : " pins have")
                                    + " not arrived; keep the source, and run the same command again to resume");
        }
    }

    private long count(Result result) {
        return counts.getOrDefault(result, 0L);
    }

    private static String word(Result result) {
        return result.name().toLowerCase(Locale.ROOT);
    }

    private void print(Map<String, ?> json, String text) {
        clearProgress();
        call.print((call.encoding().isJson() ? JsonRows.json(json, false) : RowPrinter.line(text)) + "\n");
        call.output().flush();
    }
}
