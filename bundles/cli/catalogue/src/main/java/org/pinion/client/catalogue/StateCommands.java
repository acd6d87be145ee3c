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

import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.common.InputFiles;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.NotRestored;

/** Copies of the pin set. */
final class StateCommands {
    private static final long MIB = 1 << 20;

    private StateCommands() {}

    static List<Command<CommandRun>> all() {
        return List.of(
                new Command<>(
                        "state export",
                        List.of(),
                        "Exports the pin set while the cluster runs",
                        """
                        Writes a snapshot of the pin set, one pin per line, in the format that ipfs-cluster-service \
                        state export writes on a stopped peer. The encoding has no effect. With --output, the file \
                        appears only when it is complete, and the cluster records, if there are any, are written to \
                        FILE.records. Both files show the same moment.
                        """,
                        List.of(Example.of("{} --output /tmp/pins.jsonl", "exports the pin set, one pin per line")),
                        List.of(CommonOptions.OUTPUT),
                        StateCommands::save),
                new Command<>(
                        "state import",
                        List.of(Argument.perhaps("file", Source.FILE)),
                        "Imports pins while the cluster runs",
                        """
                        Adds the pins from a file or from standard input to the pin set, and updates existing pins \
                        that differ. With --replace, pins that are not in the file are removed, after the peer has saved its \
                        pins and records as backups/replaced-N.jsonl.gz. Each pin keeps its \
                        allocations, unless too few of those peers are members.
                        Keys and versions return only with their content. The command lists those that do not return, and then fails.
                        The whole file is validated first: if a line is not a pin, that line is reported and nothing \
                        changes. The file may be compressed with gzip. Pinion peers only.
                        """,
                        List.of(
                                Example.of(
                                        "{} --dry-run --replace /tmp/pins.jsonl", "counts what an import would change"),
                                Example.of("{} /tmp/pins.jsonl", "restores exported pins")),
                        List.of(
                                Option.flag("also remove pins that are not in the file", "replace"),
                                Option.flag("count what would change, and change nothing", "dry-run"),
                                Option.flag("skip lines that are not pins", "skip-invalid"),
                                Option.flag("also add and update the cluster records in FILE.records", "with-records"),
                                Option.text(
                                        "",
                                        "file with the recovery secret of those records, in place of CLUSTER_RECOVERY_SECRET",
                                        ExportedRecords.SECRET_FILE)),
                        StateCommands::bringBack),
                new Command<>(
                        "state compact",
                        List.of(),
                        "Compacts the stored history while the cluster runs",
                        """
                        Prunes old deltas and tombstones on this peer, so that its disk usage depends on the current \
                        pins instead of on all past changes. The pin set does not change, and compaction can be \
                        interrupted at any time. Run it on each peer.
                        IPFS Cluster peers read the whole history when they join. While one \
                        of them is a member or trusted, or a trusted peer is unreachable, nothing is pruned without \
                        --force.
                        """,
                        List.of(
                                Example.of(
                                        "{} --dry-run",
                                        "shows what compaction would prune, and which peers may need it"),
                                Example.of("{}", "compacts this peer's history")),
                        List.of(
                                Option.flag("report what would be pruned, and change nothing", "dry-run"),
                                Option.flag("compact even if other peers may need the history", "force")),
                        StateCommands::compact));
    }

    private static void compact(CommandRun call) {
        boolean dryRun = call.flag("dry-run");
        HistoryReport report = call.client().compactState(dryRun, call.flag("force"));
        if (call.encoding().isJson()) {
            call.print(call.json().of(report));
            return;
        }
        call.print((dryRun ? "would prune: " : "pruned: ") + report.changes() + " deltas, " + report.marks()
                + " tombstones, about " + (report.bytes() + MIB / 2) / MIB + " MiB\n");
        report.needs().forEach(need -> call.print(need.peer() + " " + need.reason() + "\n"));
    }

    private static void save(CommandRun call) throws IOException {
        String name = call.option("output");
        if (name.isEmpty()) {
            call.client().exportState().forEach(call::print);
            return;
        }

        Path file = Path.of(name);
        try {
            if (Files.exists(file) && !Files.isRegularFile(file)) {
                try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
                    writePins(call, out);
                }
            } else if (!ExportedRecords.export(call, name)) {
                DurableFiles.replace(file, out -> writePins(call, out));
            }
        } catch (NoSuchFileException e) {
            throw call.failed("creating output file", name + ": its folder is not there");
        }
    }

    private static void writePins(CommandRun call, OutputStream out) throws IOException {
        try (Cursor<String> lines = call.client().exportState()) {
            for (String some = lines.next(); some != null; some = lines.next()) {
                out.write(some.getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private static void bringBack(CommandRun call) throws IOException {
        PinsetImport.Wishes wishes =
                new PinsetImport.Wishes(call.flag("replace"), call.flag("skip-invalid"), call.flag("dry-run"));
        String name = call.argument(0);
        if (call.flag("with-records")) {
            String secrets = ExportedRecords.check(call, name);
            // It is opened first, because the backup that precedes an import may move or delete it.
            try (InputStream records = ExportedRecords.open(call, name)) {
                long missing = wishes.replace() || !isEmpty(call, name) ? importPins(call, name, wishes, true) : 0;
                // This request is the last, because its tokens can close the API.
                List<String> keys = ExportedRecords.restore(call, records, secrets, wishes.dryRun());
                keys.forEach(key -> nameMissing(call, key, wishes));
                failIfMissing(call, missing + keys.size(), wishes);
            }
            return;
        }
        if (!call.option(ExportedRecords.SECRET_FILE).isEmpty()) {
            throw call.wrong(
                    "reading the recovery secret", "--" + ExportedRecords.SECRET_FILE + " needs --with-records");
        }
        long missing = importPins(call, name, wishes, false);
        ExportedRecords.mention(call, name);
        failIfMissing(call, missing, wishes);
    }

    private static void nameMissing(CommandRun call, String line, PinsetImport.Wishes wishes) {
        String text = (wishes.dryRun() ? "would not be restored: " : "not restored: ") + line;
        if (call.encoding().isJson()) {
            call.surroundings().progress().println(text);
        } else {
            call.print(text + "\n");
        }
    }

    private static void failIfMissing(CommandRun call, long missing, PinsetImport.Wishes wishes) {
        if (missing > 0) {
            throw call.failed(
                    "importing state",
                    wishes.dryRun()
                            ? "what is listed above would not be restored"
                            : "what is listed above was not restored; the rest was");
        }
    }

    /** The backup of a cluster can have records and no pins, which the import of pins refuses. */
    private static boolean isEmpty(CommandRun call, String name) throws IOException {
        if (!Files.isRegularFile(Path.of(name))) {
            return false;
        }
        try (InputStream file = open(call, name);
                InputStream unpacked = new GZIPInputStream(file)) {
            return unpacked.read() < 0;
        } catch (ZipException | EOFException notCompressed) {
            return Files.size(Path.of(name)) == 0;
        }
    }

    /** Returns how much has not returned, without what the import of the records is going to decide. */
    private static long importPins(CommandRun call, String name, PinsetImport.Wishes wishes, boolean withRecords)
            throws IOException {
        long missing = 0;
        PinsetImport.Progress result = null;
        try (InputStream in = open(call, name);
                Cursor<PinsetImport.Progress> all = call.client().importState(in, wishes)) {
            for (PinsetImport.Progress some = all.next(); some != null; some = all.next()) {
                result = call.unlessInterrupted(some);
                for (NotRestored one : some.notRestored()) {
                    if (!withRecords || !one.isUpToRecords()) {
                        nameMissing(call, one.toString(), wishes);
                        missing++;
                    }
                }
                if (!some.done() && call.surroundings().shown()) {
                    call.surroundings().progress().print("\r" + counts(some) + " ");
                }
            }
        }
        if (result == null || !result.done()) {
            throw call.failed("importing state", "the response ended early; run the same import again to continue");
        }
        show(call, result, wishes.dryRun());
        return missing;
    }

    private static InputStream open(CommandRun call, String name) throws IOException {
        if (name.isEmpty() || name.equals("-")) {
            InputStream input = call.surroundings().input();
            if (input == null) {
                throw call.wrong("reading import file", "state import needs the name of a file");
            }
            return input;
        }
        try {
            return InputFiles.open(Path.of(name));
        } catch (NoSuchFileException e) {
            throw call.failed(
                    "reading import file",
                    "open " + name + ": no such file or directory"
                            + call.surroundings().where());
        }
    }

    private static void show(CommandRun call, PinsetImport.Progress result, boolean dryRun) {
        if (call.encoding().isJson()) {
            call.print(call.json().of(result));
            return;
        }
        result.reasons().forEach(reason -> call.print("left out: " + reason + "\n"));
        if (result.leftOut() > result.reasons().size()) {
            call.print("left out: " + (result.leftOut() - result.reasons().size()) + " more lines\n");
        }
        call.print((dryRun ? "would be " : "") + counts(result) + "\n");
    }

    private static String counts(PinsetImport.Progress progress) {
        StringJoiner counts = new StringJoiner(", ");
        counts.add("added: " + progress.added());
        counts.add("changed: " + progress.changed());
        counts.add("removed: " + progress.removed());
        counts.add("unchanged: " + progress.unchanged());
        if (progress.expired() > 0) {
            counts.add("expired: " + progress.expired());
        }
        return counts.toString();
    }
}
