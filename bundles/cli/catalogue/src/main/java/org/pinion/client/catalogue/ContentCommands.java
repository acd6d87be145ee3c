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

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.pinion.client.ApiException;
import org.pinion.client.ContentCalls;
import org.pinion.client.ContentEntry;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.common.TextTable;
import org.pinion.spi.config.internal.ByteSize;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.ObjectNames;

/** The commands {@code ls}, {@code cat} and {@code get}. */
final class ContentCommands {
    private static final String TARGETS = "The peer need not hold a copy. Pinion peers only.\n";

    private static final Option BLOCK_TIMEOUT =
            Option.duration("30s", "how long the peer searches for each block", "block-timeout");

    private static final JsonFactory JSON = new JsonFactory();
    private static final int OBJECT_CID_CHARS = 59;

    private ContentCommands() {}

    static List<Command<CommandRun>> all() {
        List<Argument> target = List.of(Argument.one("target", Source.CID));
        return List.of(
                new Command<>(
                        "ls",
                        target,
                        "Lists a directory",
                        "Prints the CID, the size in bytes and the name of each entry. A directory's name ends with a"
                                + " slash, and its size is that of all its blocks.\n" + TARGETS,
                        List.of(
                                Example.of("{} CID", "lists a directory"),
                                Example.of("{} website/images", "lists a directory in the pin named website"),
                                Example.of("{} s3://photos/2024", "lists a folder of the bucket photos")),
                        List.of(BLOCK_TIMEOUT),
                        ContentCommands::list),
                new Command<>(
                        "cat",
                        target,
                        "Prints a file",
                        "Writes the bytes of a file to standard output. In a terminal, control characters are replaced.\n"
                                + TARGETS,
                        List.of(
                                Example.of("{} website/index.html", "prints a file of the pin named website"),
                                Example.of("{} s3://photos/a.txt", "prints an object of the bucket photos"),
                                Example.of("{} --offset 1000 --length 100 CID", "prints a range of a file")),
                        List.of(
                                Option.text("0", "the first byte to print", "offset", "o"),
                                Option.text("", "print at most this many bytes", "length", "l"),
                                BLOCK_TIMEOUT),
                        ContentCommands::cat),
                new Command<>(
                        "get",
                        target,
                        "Downloads a file or a directory",
                        """
                        Saves the content under its name in the current directory. The download is written to a \
                        .part file or directory, and gets its name only when it is complete. After an interruption, \
                        the same command resumes it. Nothing is overwritten without --force.
                        After a power failure, delete the .part and start again, because downloads are not fsynced.
                        """ + TARGETS,
                        List.of(
                                Example.of("{} website", "downloads the pin named website"),
                                Example.of("{} -o logo.png CID/images/logo.png", "downloads one file"),
                                Example.of("{} --car CID", "saves all blocks, verified, as CID.car")),
                        List.of(
                                Option.text(
                                        "",
                                        "the path to create, or with a trailing slash the directory to download into;"
                                                + " with --car, - is standard output",
                                        "output",
                                        "o"),
                                Option.flag("save the blocks as a CAR", "car"),
                                Option.flag("replace an existing file or symbolic link", "force"),
                                Option.flag("leave out entries that cannot be written safely", "skip-unsafe"),
                                CommonOptions.PROGRESS,
                                Option.flag("print neither progress nor the result", "quiet", "q"),
                                BLOCK_TIMEOUT),
                        GetCommand::run));
    }

    static ContentCalls calls(CommandRun call) {
        if (call.argument(0).isEmpty()) {
            throw call.wrong("parsing arguments", "give a CID, an /ipfs/ path or the name of a pin");
        }
        return call.client().content().withBlockTimeout(call.duration("block-timeout"));
    }

    private static void list(CommandRun call) throws IOException {
        TextTable table = new TextTable(
                List.of("cid", "type", "size", "name"), call.output().columns());
        try (Cursor<ContentEntry> entries = calls(call).list(call.argument(0))) {
            for (ContentEntry entry = entries.next(); entry != null; entry = entries.next()) {
                boolean isPrefix = isPrefix(entry);
                String cid = isPrefix ? "-" : entry.cid().toString();
                String name = printable(entry.name())
                        + (entry.type() == ContentEntry.Type.DIRECTORY && !isPrefix ? "/" : "")
                        + (entry.type() == ContentEntry.Type.SYMLINK ? " -> " + printable(entry.linkTarget()) : "");
                String size = isPrefix ? "-" : Long.toString(entry.size());
                if (call.encoding().isJson()) {
                    call.output().raw(json(entry, "name", entry.name()));
                } else if (call.encoding() == Encoding.TABLE) {
                    call.print(table.add(
                            List.of(cid, entry.type().text(), isPrefix ? size : ByteSize.format(entry.size()), name)));
                } else {
                    // A folder and an empty object line up with the other objects of their bucket.
                    int width = 13 + (entry.cid().equals(ObjectNames.EMPTY) ? OBJECT_CID_CHARS - cid.length() : 0);
                    call.print(cid + " ".repeat(Math.max(1, width - size.length())) + size + " " + name + "\n");
                }
            }
        }
        if (call.encoding() == Encoding.TABLE) {
            call.print(table.finish());
        }
    }

    /** Whether an entry is a folder of a bucket, which has neither a CID nor a size, and whose name has its slash. */
    private static boolean isPrefix(ContentEntry entry) {
        return entry.type() == ContentEntry.Type.DIRECTORY && entry.cid().equals(ObjectNames.EMPTY);
    }

    /** An entry as a line of JSON that begins with one more field. It is ASCII, and so safe in a terminal. */
    static String json(ContentEntry entry, String key, String value) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text).setHighestNonEscapedChar(127)) {
            out.writeStartObject();
            out.writeStringField(key, value);
            if (!isPrefix(entry)) {
                out.writeStringField("cid", entry.cid().toString());
            }
            out.writeStringField("type", entry.type().text());
            out.writeNumberField("size", entry.size());
            if (entry.type() == ContentEntry.Type.SYMLINK) {
                out.writeStringField("target", entry.linkTarget());
            }
            out.writeEndObject();
        }
        return text + "\n";
    }

    /** A name on one line, with escapes for control characters and for those that change the direction of text. */
    static String printable(String name) {
        StringBuilder out = new StringBuilder(name.length());
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (Character.isISOControl(c) || (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069)) {
                out.append('\\').append('u').append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        return out.toString();
    }

    private static void cat(CommandRun call) throws IOException {
        long offset = byteCount(call, "offset", 0);
        long length = byteCount(call, "length", Long.MAX_VALUE);
        try {
            cat(call, calls(call), offset, length);
        } catch (ApiException failure) {
            throw onStandardError(call, failure);
        }
    }

    private static void cat(CommandRun call, ContentCalls content, long offset, long length) throws IOException {
        ContentEntry file = content.stat(call.argument(0));
        String problem = switch (file.type()) {
            case FILE -> offset > file.size() ? "has only " + file.size() + " bytes, but --offset is " + offset : "";
            case DIRECTORY -> "is a directory; list it with ls, or download it with get";
            case SYMLINK -> "is a symbolic link to " + printable(file.linkTarget()) + "; read that path instead";
            case OTHER -> "is not a UnixFS file; download it with get --car";
        };
        if (!problem.isEmpty()) {
            throw call.failed("reading content", printable(call.argument(0)) + " " + problem);
        }
        boolean terminal = call.output().isTerminal();
        TransferProgress progress = new TransferProgress(
                call, call.surroundings().shown() && !terminal, Math.min(length, file.size() - offset));
        try (progress;
                InputStream in = content.read(file, offset, length)) {
            if (terminal) {
                printText(call, in);
            } else {
                progress.copy(in, standardOutput(call));
            }
        }
    }

    /** The usual report of a failed request goes to standard output, where it would become part of the content. */
    static RuntimeException onStandardError(CommandRun call, ApiException failure) {
        return call.failed("reading content", printable(String.valueOf(failure.getMessage())));
    }

    static OutputStream standardOutput(CommandRun call) {
        return new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] data, int offset, int length) {
                call.output().write(data, offset, length);
            }
        };
    }

    private static void printText(CommandRun call, InputStream in) throws IOException {
        Reader text = new InputStreamReader(in, StandardCharsets.UTF_8);
        char[] buffer = new char[8192];
        for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
            call.output().raw(TerminalText.safe(new String(buffer, 0, count).replace("\r", "")));
        }
    }

    private static long byteCount(CommandRun call, String option, long otherwise) {
        String text = call.option(option);
        if (!text.matches("[0-9]{0,18}")) {
            throw call.unusable(option, "\"" + printable(text) + "\" is not a number of bytes");
        }
        return text.isEmpty() ? otherwise : Long.parseLong(text);
    }
}
