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
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.Download;
import org.pinion.client.ReplaceOptions;
import org.pinion.client.TerminalText;
import org.pinion.client.VersionCalls;
import org.pinion.client.add.AddFlags;
import org.pinion.client.add.FileSelection;
import org.pinion.client.add.FileTree;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.client.pin.PinFlags;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.adder.AddOutput.Added;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.cluster.PinMerge;

/** {@code add}: sends files while it prints what was added. */
final class AddCommand {
    private static final String ABOUT = """
            Adds files, directories and the content of http and https URLs. The contacted peer builds the blocks and \
            sends them to the peers that will pin them. The CIDs are the same as those of ipfs add with the same \
            options. Several paths are wrapped in one directory. In a peer's shell, files are read on the peer's \
            machine with the peer's permissions.
            Of files and directories of 4 MiB or more, only the blocks that the cluster lacks are sent, and a broken \
            upload resumes.
            With --replace, the content becomes the new version of your --name once it is stored, and the name releases the versions \
            beyond --keep. Content that has another name or owner stays pinned. "versions ls" lists the versions. \
            Content that has shrunk to less than a quarter does not release the last good version. In a private cluster, hidden \
            files are included unless --hidden=false.

            With --format car, a CAR file with a single root is imported, and the options about blocks have no effect.
            If a CAR is split into parts, add them with --no-pin, and within an hour the part with the root without it.
            With --local, the command waits only for the contacted peer, which is faster; the others fetch what they lack \
            when they pin.
            If the content is pinned already, that pin keeps its name and placement rules, and never gets fewer copies or an earlier expiry; \
            "pin set" changes these.
            """;

    private final CommandRun call;
    private final CommandRun.Surroundings around;
    private final boolean quiet;
    private final boolean quieter;
    private final boolean stream;
    private final List<Added> collected = new ArrayList<>();
    private @Nullable UploadDisplay progress;
    private @Nullable ReplaceOptions replacing;
    private VersionCalls.@Nullable Replaced version;
    private @Nullable Added last;

    /** The last line that is content: the lines of a sharded add end with its shards and their list. */
    private @Nullable Added lastContent;

    private AddCommand(CommandRun call) {
        this.call = call;
        this.around = call.surroundings();
        this.quiet = call.flag("quiet");
        this.quieter = call.flag("quieter");
        this.stream = !call.flag("no-stream");
    }

    static Command<CommandRun> command() {
        List<Option> options = new ArrayList<>();
        options.addAll(AddFlags.scope());
        options.add(Option.flag("print the output at the end instead of streaming it", "no-stream"));
        options.add(CommonOptions.PROGRESS);
        options.add(Option.flag("wait only for the contacted peer to store the blocks", "local"));
        options.addAll(PinFlags.common());
        options.add(PinEdits.MERGE);
        options.addAll(ReplaceFlags.OPTIONS);
        options.add(UploadDisplay.REHASH);
        options.add(UploadDisplay.RETRY);
        options.addAll(FileChoices.options());
        options.addAll(AddFlags.metadata());
        options.addAll(AddFlags.blocks());
        options.add(Option.flag("inline small blocks into their CIDs", "inline"));
        options.add(Option.number("32", "largest block to inline, in bytes", "inline-limit"));
        options.addAll(AddFlags.shards());
        options.add(
                Option.flag("reference the content of URLs instead of copying it; Pinion peers refuse this", "nocopy"));
        return new Command<>(
                "add",
                List.of(new Argument("path", true, true, Source.FILE)),
                "Adds files and directories and pins them; - is standard input",
                ABOUT,
                List.of(
                        Example.of(
                                "{} -r --name photos --copies 2 photos/", "adds a directory and pins it on two peers"),
                        Example.of("{} --format car -Q site.car", "imports a CAR file and prints only its root"),
                        Example.of(
                                "{} --profile unixfs-v1-2025 site.html",
                                "produces the same CIDs as Kubo with this import profile"),
                        Example.outside(
                                "tar c . | {} --expire-in 72h -", "adds standard input with a pin that expires")),
                options,
                call -> new AddCommand(call).run());
    }

    private void run() throws IOException {
        List<String> paths = call.arguments().stream()
                .map(path -> FileChoices.followed(call, path))
                .toList();
        if (paths.isEmpty()) {
            throw call.wrong("", "need at least one path");
        }
        AddParams params = AddFlags.read(call, PinFlags.read(call, this::peer), paths.size() > 1);
        check(params);
        paths.forEach(path -> check(path, params));
        replacing = ReplaceFlags.read(call, params);
        EarlierPins earlier = new EarlierPins(call, params, call.flag("replace") && replacing == null);
        Map<String, String> replaced = send(paths, params);
        Added content = lastContent;
        Cid root = content == null ? null : content.cid();
        if (content == null || root == null) {
            return;
        }
        if (!params.noPin()) {
            KeptOptions.report(call, root, params.pin(), replaced);
        }
        if (version != null) {
            call.note(version.message());
        } else if (call.flag("wait") && !params.noPin()) {
            StatusWait.untilStored(call, root);
        }
        // For a CAR file the peer reports the bytes of its blocks, and a size only if the root is a file.
        long bytes = Math.max(content.size(), content.bytes());
        earlier.succeededBy(root, bytes);
        boolean readByPerson = call.output().isTerminal()
                && !quiet
                && !quieter
                && !call.encoding().isJson();
        if (readByPerson) {
            call.print(AddSummary.of(call, root, bytes));
        }
        Objects.requireNonNull(progress).requireWhole();
    }

    /** Returns the replaced options. */
    private Map<String, String> send(List<String> paths, AddParams params) throws IOException {
        boolean includesHidden = ReplaceFlags.includesHidden(call, replacing != null);
        FileSelection selection = FileChoices.read(call, params, includesHidden);
        List<Path> local = FileSource.local(paths);
        long bytes = FileChoices.survey(call, local, selection, includesHidden);
        boolean shown = call.flag("progress") || (around.shown() && !quiet && !quieter);
        UploadDisplay display = new UploadDisplay(call, shown, local.size() == paths.size() ? bytes : -1);
        progress = display;
        if (local.size() == paths.size()) {
            try (FileTree files = new FileTree(local, selection, display.options())) {
                return send(files, params, display);
            }
        }
        try (FileSource mixed =
                new FileSource(paths, call.option("stdin-name"), selection, display.options(), around)) {
            return send(mixed, params, display);
        }
    }

    private Map<String, String> send(AddSource source, AddParams params, UploadDisplay display) throws IOException {
        boolean complete = false;
        try {
            Map<String, String> replaced = upload(source, params, display);
            display.complete();
            complete = true;
            return replaced;
        } catch (DownloadException e) {
            // as the reference: a source on the network counts as a failed call
            throw new ApiException(String.valueOf(e.getMessage()), e);
        } finally {
            display.clear();
            // before an error, what came is shown too, unless its last CID would be taken for the root
            if (complete || !quieter) {
                finish();
            }
        }
    }

    private Map<String, String> upload(AddSource source, AddParams params, UploadDisplay display) throws IOException {
        if (replacing != null) {
            ReplaceOptions options = call.flag("live") ? replacing.incompleteIf(display::hasUnreadable) : replacing;
            version = call.client().versions().replace(source, params, options, call.sender(), this::added);
        } else if (call.flag("merge")) {
            call.client().pinEdits().addMerging(source, params, PinMerge.KEEP, call.sender(), this::added);
        } else {
            return call.client().pinEdits().addReplacing(source, params, call.sender(), this::added);
        }
        return Map.of();
    }

    private void added(Added line) {
        if (line.cid() == null) {
            return;
        }
        last = line;
        if (!call.flag("shard") || !line.name().matches("(?s)shard-[0-9]+|.*-clusterDAG")) {
            lastContent = line;
        }
        if (quieter) {
            return;
        }
        if (!stream) {
            collected.add(line);
        } else {
            if (progress != null) {
                progress.clear();
            }
            call.print(one(line));
            call.output().flush();
        }
    }

    private String one(Added line) {
        if (call.encoding().isJson()) {
            return call.json().of(line);
        }
        return quiet || quieter ? line.cid() + "\n" : "added " + line.cid() + " " + line.name() + "\n";
    }

    private void finish() {
        Added end = last;
        if (stream) {
            if (quieter && end != null) {
                call.print(one(end));
            }
            return;
        }
        List<Added> shown = quieter ? (end == null ? List.of() : List.of(end)) : collected;
        if (call.encoding().isJson()) {
            call.print(call.json().of(shown));
        } else {
            shown.forEach(line -> call.print(one(line)));
        }
    }

    /** IPFS Cluster's {@code add} ignores an unknown peer, so scripts may rely on that. */
    private @Nullable PeerId peer(String text) {
        String doing = "decoding allocations";
        if (!call.isLenient()) {
            return call.peer(text, doing);
        }
        PeerId peer = new ArgumentResolver(call, doing).peerIfKnown(text).orElse(null);
        if (peer == null) {
            call.surroundings()
                    .progress()
                    .println(TerminalText.safe("warning: --allocations ignores the unknown peer \"" + text
                            + "\"; \"peers ls\" lists the IDs"));
        }
        return peer;
    }

    /** Refuses before anything is sent. */
    private void check(AddParams params) {
        if (params.format().equals("car") && params.wrap()) {
            throw call.wrong("", "a CAR file cannot be wrapped, nor added with other paths");
        }
        if (!params.attributes().isEmpty() || !params.emptyFolders()) {
            call.client().requirePinion("store modes and times, or omit empty directories");
        }
        if (!call.isLenient()) {
            known("format", List.of("unixfs", "car"));
            known("layout", List.of("", "balanced", "trickle"));
        }
        if (params.rawLeaves() && call.given("raw-leaves") && !call.flag("raw-leaves")) {
            call.note("warning: --raw-leaves=false has no effect with CID version 1 or --nocopy, as in IPFS Cluster,"
                    + " so the CIDs can differ from those of ipfs add");
        }
    }

    private void known(String option, List<String> words) {
        if (!words.contains(call.option(option))) {
            throw call.unusable(option, "\"" + call.option(option) + "\" is none of " + String.join(", ", words));
        }
    }

    private void check(String path, AddParams params) {
        if (path.equals("-")) {
            if (around.input() == null) {
                throw call.wrong("", "nothing is piped into this command, so - cannot be added");
            }
            return;
        }
        if (Download.isUrl(path)) {
            return;
        }
        Path file = Path.of(path);
        if (params.noCopy()) {
            throw call.wrong("", "nocopy works with URLs only: " + path);
        }
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw call.failed("", path + ": no such file or directory" + around.where());
        }
        boolean follows = call.flag("dereference-args") || call.flag("dereference-symlinks");
        if (Files.isDirectory(file) && (follows || !Files.isSymbolicLink(file)) && !call.flag("recursive")) {
            throw call.wrong("", path + " is a directory, use -r to add it with what is in it");
        }
        if (!Files.isReadable(file) && !Files.isSymbolicLink(file)) {
            throw call.failed("", path + ": permission denied" + around.where());
        }
    }
}
