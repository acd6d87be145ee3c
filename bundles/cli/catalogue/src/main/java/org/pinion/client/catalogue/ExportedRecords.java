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

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.common.RecoverySecrets;
import org.pinion.json.model.records.ImportedRecords;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.records.RecordText;

/** The file with the cluster records that accompanies a pin set exported from a running peer. */
final class ExportedRecords {
    /** The responses of a peer or a consensus without cluster records. */
    private static final Set<Integer> UNSUPPORTED = Set.of(404, 405, 501);

    /** The option with the file of the recovery secret. */
    static final String SECRET_FILE = "recovery-secret-file";

    private static final int FORBIDDEN = 403;
    private static final String RECORD_START = "{\"table\":";

    private ExportedRecords() {}

    private static Path beside(String pins) {
        return Path.of(pins + RecordText.FILE_SUFFIX);
    }

    /**
     * Writes the pins and the records of one moment. An existing file of records is replaced even if there are none, so that it is never
     * outdated.
     *
     * @return false, with nothing written, if the peer has no records or the caller may not read them
     */
    static boolean export(CommandRun call, String pins) throws IOException {
        Path file = beside(pins);
        InputStream response;
        try {
            response = call.client().request("GET", "/state/backup");
        } catch (ApiException e) {
            if (e.code() != FORBIDDEN && !UNSUPPORTED.contains(e.code())) {
                throw e;
            }
            if (e.code() == FORBIDDEN || Files.exists(file)) {
                note(call, "the cluster records were not exported to " + file + ": " + e.getMessage());
            }
            return false;
        }

        // This charset passes every byte through.
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(response, StandardCharsets.ISO_8859_1))) {
            // Neither file is replaced before the response has ended.
            DurableFiles.replace(Path.of(pins), pinsOut -> {
                String line = lines.readLine();
                for (; line != null && !line.startsWith(RECORD_START); line = lines.readLine()) {
                    pinsOut.write((line + "\n").getBytes(StandardCharsets.ISO_8859_1));
                }
                pinsOut.flush();
                if (line != null || Files.exists(file)) {
                    writeRecords(file, line, lines);
                }
            });
        }

        if (Files.exists(file)) {
            note(call, "the cluster records are in " + file);
            if (hasSealedKeys(file)) {
                note(call, RecoverySecrets.REMINDER);
            }
        }
        return true;
    }

    private static void writeRecords(Path file, @Nullable String first, BufferedReader rest) throws IOException {
        DurableFiles.replacePrivately(file, out -> {
            for (String line = first; line != null; line = rest.readLine()) {
                out.write((line + "\n").getBytes(StandardCharsets.ISO_8859_1));
            }
        });
    }

    private static boolean hasSealedKeys(Path file) throws IOException {
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.anyMatch(line -> line.contains("\"table\":\"" + RecoverySecrets.TABLE + '"'));
        }
    }

    /** Fails unless the file is valid and a given recovery secret fits it. Returns that secret, because a pipe can be read only once. */
    static String check(CommandRun call, String pins) throws IOException {
        if (pins.isEmpty() || pins.equals("-")) {
            throw call.wrong("reading the cluster records", "--with-records needs the name of a file");
        }
        String secrets;
        try {
            secrets = RecoverySecrets.read(
                    call.option(SECRET_FILE), call.surroundings().environment());
        } catch (IllegalArgumentException e) {
            throw call.failed("reading the recovery secret", String.valueOf(e.getMessage()));
        }
        try (InputStream in = open(call, pins)) {
            call.client().restoreRecords(in, secrets, true);
        }
        return secrets;
    }

    /** Imports the file, and reports by table what that did. Returns the label and the reason of what has not returned. */
    static List<String> restore(CommandRun call, InputStream records, String secrets, boolean dryRun) {
        ImportedRecords result = call.client().restoreRecords(records, secrets, dryRun);
        note(
                call,
                "cluster records " + (dryRun ? "would be " : "") + "added: " + result.added() + ", changed: "
                        + result.changed() + ", removed: 0, unchanged: " + result.unchanged() + ", left out: "
                        + result.leftOut());
        result.tableLines().forEach(line -> note(call, line));
        if (!dryRun
                && result.tables().stream().anyMatch(table -> table.table().equals("tokens") && table.added() > 0)) {
            note(
                    call,
                    "the imported tokens are in force; if the API was open, it now needs one of them in CLUSTER_TOKEN");
        }
        if (result.warning() != null) {
            note(call, "Warning: " + result.warning());
        }
        return Objects.requireNonNullElse(result.notRestored(), List.of());
    }

    static InputStream open(CommandRun call, String pins) throws IOException {
        try {
            return Files.newInputStream(beside(pins));
        } catch (NoSuchFileException e) {
            throw call.failed(
                    "reading the cluster records",
                    "open " + beside(pins) + ": no such file or directory"
                            + call.surroundings().where());
        }
    }

    /** Points out a file that an import has left alone. */
    static void mention(CommandRun call, String pins) {
        if (!pins.isEmpty() && Files.exists(beside(pins))) {
            note(call, "the cluster records in " + beside(pins) + " were not imported; --with-records does that");
        }
    }

    private static void note(CommandRun call, String text) {
        call.surroundings().progress().println(text);
    }
}
