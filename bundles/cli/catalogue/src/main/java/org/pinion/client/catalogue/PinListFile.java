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

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.ListCalls;
import org.pinion.client.ListResult;
import org.pinion.client.TerminalText;
import org.pinion.client.command.Option;
import org.pinion.common.InputFiles;
import org.pinion.json.PlainJson;
import org.pinion.json.RecordWriter;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;

/** Runs {@code pin add --file} and {@code pin rm --file}: the peer reads the list, and this class reports the results. */
final class PinListFile {
    private static final String READING = "reading the list";
    /** Beyond these, bad lines are only counted on a terminal. */
    private static final int MAX_SHOWN_FAILURES = 100;

    private final CommandRun call;
    private final boolean pinning;
    private final boolean dryRun;
    private final PrintStream messages;
    private long failures;
    private int progressWidth;

    private PinListFile(CommandRun call, boolean pinning) {
        this.call = call;
        this.pinning = pinning;
        this.dryRun = call.flag("dry-run");
        this.messages = call.surroundings().progress();
    }

    static List<Option> options() {
        return List.of(
                Option.text("", "read the CIDs from this list (text, CSV or JSON); - is standard input", "file"),
                Option.flag("with --file, show what would change, and change nothing", "dry-run"),
                Option.texts("with --file, use only the CIDs in this column or JSON field; can be repeated", "field"),
                Option.flag("with --file, use the CIDs in every column or JSON field", "all-fields"),
                Option.flag("with --file, accept a list that is only a part of an export", "partial"),
                Option.text(
                        "",
                        "with --file, the encoding of a list without a byte-order mark; UTF-8 by default",
                        "charset"));
    }

    /** Whether the command has a list. Fails if its words contradict each other. */
    static boolean isGiven(CommandRun call) {
        if (!call.given("file")) {
            for (String option : List.of("dry-run", "field", "all-fields", "partial", "charset")) {
                if (call.given(option)) {
                    throw call.unusable(option, "it needs --file");
                }
            }
            if (call.arguments().isEmpty() && !call.isLenient()) {
                throw call.wrong("parsing arguments", "the command needs a CID|Path, or a list with --file");
            }
            return false;
        }
        if (!call.arguments().isEmpty()) {
            throw call.unusable("file", "give either a list or CIDs as arguments, not both");
        }
        if (call.flag("wait")) {
            throw call.unusable(
                    "wait",
                    "it cannot be combined with --file; status --filter pinning,queued,error shows what is left");
        }
        return true;
    }

    static void pin(CommandRun call, PinOptions defaults) throws IOException {
        PinMode mode = call.given("mode") ? defaults.mode() : null;
        new PinListFile(call, true).run((lists, request) -> lists.pin(request, defaults, mode));
    }

    static void unpin(CommandRun call) throws IOException {
        new PinListFile(call, false).run(ListCalls::unpin);
    }

    private void run(BiFunction<ListCalls, ListCalls.Request, Cursor<ListResult>> send) throws IOException {
        ListCalls.Selection selection =
                new ListCalls.Selection(call.options("field"), call.flag("all-fields"), call.flag("partial"));
        ListResult.Summary summary = null;
        try (InputStream list = open();
                Cursor<ListResult> results = send.apply(
                        call.client().lists(),
                        new ListCalls.Request(list, call.option("charset"), dryRun, call.sender(), selection))) {
            for (ListResult result = results.next(); result != null; result = results.next()) {
                clearProgress();
                summary = call.unlessInterrupted(result) instanceof ListResult.Summary counts ? counts : summary;
                show(result);
            }
        } catch (UncheckedIOException e) {
            throw call.failed(
                    READING, Objects.requireNonNullElse(e.getCause(), e).getMessage());
        } catch (ApiException e) {
            clearProgress();
            if (summary != null) {
                messages.println(stopped(summary));
            }
            throw e;
        }
        clearProgress();
        if (summary == null || !summary.done()) {
            throw call.failed(READING, summary == null ? "the response ended early" : stopped(summary));
        }
        finish(summary);
    }

    private String stopped(ListResult.Summary summary) {
        return "the list was not finished (so far " + counts(summary) + "); it is safe to run the same command again";
    }

    private InputStream open() throws IOException {
        String name = call.option("file");
        CommandRun.Surroundings around = call.surroundings();
        if (name.equals("-") || name.isEmpty()) {
            InputStream input = around.input();
            if (input == null || name.isEmpty()) {
                throw call.unusable("file", "it needs the name of a file");
            }
            return input;
        }
        Path file = Path.of(name);
        if (Files.isDirectory(file) || (!around.pipes() && Files.exists(file) && !Files.isRegularFile(file))) {
            throw call.failed(READING, name + " is not a file");
        }
        try {
            return InputFiles.open(file);
        } catch (NoSuchFileException e) {
            throw call.failed(READING, "open " + name + ": no such file or directory" + around.where());
        } catch (AccessDeniedException e) {
            throw call.failed(READING, "open " + name + ": permission denied");
        }
    }

    private void show(ListResult result) throws IOException {
        if (call.encoding().isJson() && !(result instanceof ListResult.Summary summary && !summary.done())) {
            call.print(json(result));
        } else if (result instanceof ListResult.Success success) {
            PinOptions options = success.pin().options();
            String line = success.change() + " " + success.pin().cid() + " "
                    + options.mode().text() + " " + options.name();
            call.print(oneLine(line.stripTrailing()) + "\n");
        } else if (result instanceof ListResult.Failure failure) {
            if (++failures <= MAX_SHOWN_FAILURES || !call.surroundings().shown()) {
                messages.println(
                        oneLine("line " + failure.line() + ": " + (failure.cid() == null ? "" : failure.cid() + ": ")
                                + failure.error().getMessage()));
            }
        } else if (result instanceof ListResult.Summary summary
                && !summary.done()
                && call.surroundings().shown()) {
            call.output().flush();
            String line = counts(summary);
            messages.print(line);
            messages.flush();
            progressWidth = line.length();
        }
    }

    private void clearProgress() {
        if (progressWidth > 0) {
            messages.print("\r" + " ".repeat(progressWidth) + "\r");
            messages.flush();
            progressWidth = 0;
        }
    }

    private void finish(ListResult.Summary summary) {
        if (failures > MAX_SHOWN_FAILURES && call.surroundings().shown()) {
            messages.println((failures - MAX_SHOWN_FAILURES)
                    + " more lines failed; redirect standard error to a file to see all");
        }
        if (!call.encoding().isJson()) {
            call.output().flush();
            summary.notes().forEach(note -> messages.println(oneLine("note: " + note)));
            call.print((dryRun ? "would be " : "") + counts(summary) + "\n");
        }
        long used = summary.added() + summary.changed() + summary.unchanged() + summary.removed();
        if (summary.failed() > 0) {
            throw call.failed(pinning ? "pinning the list" : "unpinning the list", oneLine(problems(summary, used)));
        }
        if (used == 0) {
            throw call.failed(READING, summary.skipped() == 0 ? "it has no CIDs" : "all of its CIDs were skipped");
        }
    }

    private static String problems(ListResult.Summary summary, long used) {
        ListResult.Details details = summary.details();
        StringJoiner problems = new StringJoiner("; ");
        if (failedItems(summary) > 0) {
            problems.add(failedItems(summary) + " of " + (failedItems(summary) + used) + " items failed");
        }
        if (details.leftOut() > 0) {
            StringJoiner fields = new StringJoiner(", ");
            details.fields().forEach((name, count) -> fields.add('"' + name + "\" (" + count + ")"));
            problems.add(details.leftOut() + (details.leftOut() == 1 ? " CID was" : " CIDs were")
                    + " left out: pass --all-fields, or choose with --field from " + fields);
        }
        if (details.incomplete()) {
            problems.add("the list is incomplete: put all pages into one file, or pass --partial");
        }
        return problems.toString();
    }

    private static long failedItems(ListResult.Summary summary) {
        return summary.failed()
                - summary.details().leftOut()
                - (summary.details().incomplete() ? 1 : 0);
    }

    private String counts(ListResult.Summary summary) {
        ListResult.Details details = summary.details();
        StringJoiner counts = new StringJoiner(", ");
        counts.add(
                pinning
                        ? "added: " + summary.added() + ", changed: " + summary.changed() + ", unchanged: "
                                + summary.unchanged()
                        : "removed: " + summary.removed());
        if (details.pathPins() > 0) {
            counts.add("direct pins along paths: " + details.pathPins());
        }
        details.skipReasons().forEach((reason, count) -> counts.add("skipped (" + oneLine(reason) + "): " + count));
        if (details.leftOut() > 0) {
            counts.add("left out: " + details.leftOut());
        }
        return counts.add("failed: " + failedItems(summary)).toString();
    }

    private static String oneLine(String text) {
        return TerminalText.safe(text.replace('\n', ' '));
    }

    /** One line for each result, with the keys of the REST API. */
    private static String json(ListResult result) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        if (result instanceof ListResult.Success success) {
            Pin pin = success.pin();
            fields = PlainJson.object(
                    "line",
                    success.line(),
                    "cid",
                    pin.cid(),
                    "change",
                    success.change(),
                    "name",
                    pin.options().name());
        } else if (result instanceof ListResult.Failure failure) {
            Object error = PlainJson.object(
                    "code", failure.error().code(), "message", failure.error().getMessage());
            fields = PlainJson.object("line", failure.line(), "cid", failure.cid(), "error", error);
            fields.remove("cid", null);
        } else if (result instanceof ListResult.Summary summary) {
            Map<String, @Nullable Object> counts = RecordWriter.fields(summary);
            counts.keySet().removeAll(List.of("done", "details", "notes"));
            counts.putAll(RecordWriter.fields(summary.details()));
            counts.put("notes", summary.notes());
            fields.put("summary", counts);
        }
        return PlainJson.text(fields, "") + "\n";
    }
}
