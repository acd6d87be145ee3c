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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.client.command.Option;
import org.pinion.spi.datastore.internal.DurableFiles;

/** The commands of the group {@code names} that wait or use files. The peer contributes the others. */
final class NameCommands {
    private static final int MAX_KEY_BYTES = 64 << 10;

    private NameCommands() {}

    static List<Command<CommandRun>> all() {
        Argument name = Argument.one("name", Source.SITE);
        Argument file = Argument.one("file", Source.FILE);
        return List.of(
                new Command<>(
                        "names rollback",
                        List.of(name, Argument.perhaps("version|cid", Source.CID)),
                        "Switches a site back to an earlier version",
                        "Without a version it restores the previous one, and repeating it goes further back. \"names history\" lists the versions.",
                        List.of(
                                Example.of("{} blog", "undoes the last publish"),
                                Example.of("{} blog v2", "restores the second version")),
                        List.of(NameCalls.waitTimeout(), Option.flag("print the /ipns/ path only", "quiet", "q")),
                        NameCommands::rollBack),
                new Command<>(
                        "names import-key",
                        List.of(name, file),
                        "Gives a site the key of an existing IPNS name",
                        "The file is one that \"ipfs key export\" writes, in either format. The site keeps that IPNS name, and continues above its sequence. Stop publishing with that key elsewhere.",
                        List.of(Example.of("{} blog blog.key", "takes over the address of a key from Kubo")),
                        List.of(Option.text(
                                "0",
                                "the last sequence that the key signed, in case the network lacks its record",
                                "sequence")),
                        NameCommands::importKey),
                new Command<>(
                        "names export-key",
                        List.of(name, file),
                        "Writes the private key of a site to a new file",
                        "\"ipfs key import\" reads the file. Whoever has it can publish under the site's IPNS name.",
                        List.of(Example.of("{} blog blog.key", "saves the key, for Kubo or as a backup")),
                        List.of(Option.text(
                                "libp2p-protobuf-cleartext",
                                "libp2p-protobuf-cleartext or pem-pkcs8-cleartext",
                                "format",
                                "f")),
                        NameCommands::exportKey));
    }

    private static void rollBack(CommandRun call) {
        String version = call.argument(1);
        new NameCalls(call, call.argument(0))
                .awaitSwitch(
                        version.isEmpty()
                                ? "/rollback"
                                : "/rollback?cid=" + (version.matches("v[0-9]+") ? version : call.cid(1)));
    }

    private static void importKey(CommandRun call) throws IOException {
        NameCalls name = new NameCalls(call, call.argument(0));
        Path file = file(call);
        if (!Files.isRegularFile(file) || Files.size(file) > MAX_KEY_BYTES) {
            throw call.failed(
                    "", file + " is not a key file" + call.surroundings().where());
        }
        String body = "{\"key\":\"" + Base64.getEncoder().encodeToString(Files.readAllBytes(file)) + "\"}";
        Object imported = name.document(
                "POST",
                "/key?sequence=" + NameCalls.encode(call.option("sequence")),
                body.getBytes(StandardCharsets.UTF_8));
        name.print(imported, RowPrinter.line(JsonRows.text(imported, "path")) + "\n");
    }

    private static void exportKey(CommandRun call) throws IOException {
        NameCalls name = new NameCalls(call, call.argument(0));
        Path file = file(call);
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw call.failed("", file + " exists and may hold another key; choose a new file");
        }
        Object exported =
                name.document("POST", "/key/export?format=" + NameCalls.encode(call.option("format")), new byte[0]);
        byte[] key = Base64.getDecoder().decode(JsonRows.text(exported, "key"));
        DurableFiles.replacePrivately(file, out -> out.write(key));
        String path = RowPrinter.line(JsonRows.text(exported, "path"));
        long sequence = Long.parseLong(JsonRows.text(exported, "sequence"));
        name.print(
                Map.of("path", path, "sequence", sequence),
                "the key of " + path + " is in " + file + "\nto continue in Kubo, run \"names rm " + call.argument(0)
                        + "\" here, and give \"ipfs name publish\" the option --sequence " + (sequence + 1) + "\n");
    }

    private static Path file(CommandRun call) {
        if (call.argument(1).isEmpty()) {
            throw call.wrong("", "need a name and a file");
        }
        return Path.of(call.argument(1));
    }
}
