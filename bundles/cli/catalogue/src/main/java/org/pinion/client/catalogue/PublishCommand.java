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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.pinion.client.add.FileSelection;
import org.pinion.client.add.FileTree;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.client.pin.PinFlags;
import org.pinion.common.site.HiddenFiles;
import org.pinion.ipld.dag.car.CarReader;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;
import org.pinion.spi.adder.AddOutput.Added;
import org.pinion.spi.names.ObjectNames;
import org.pinion.spi.placement.PlacementRules;

/** {@code publish}: uploads a folder without pinning it, and lets the name pin it and switch to it. */
final class PublishCommand {
    private static final String ABOUT = """
            Adds a directory or file, or takes a CID, and switches a site to it as soon as it has its \
            minimum of copies. The last line is the site's IPNS name, which stays the same for all versions. If the \
            content is not replicated in time, the command is interrupted, or a publish that began later has \
            finished first, the site stays as it was.
            Before the switch, the peer checks _redirects, _headers, symbolic links, and that the folder is not empty. Hidden \
            files other than .well-known are left out and named. A .car file is imported.

            The first publish creates the site and its key. The options --keep, --ttl, --hidden, --include, \
            --clean-urls, --not-found-page, metadata, placement rules and copies are remembered \
            for later versions. Versions do not expire; --keep limits them. \
            Switch a flag off as in --clean-urls=false.
            Publishing needs the role manage or a token for that site. Users with the role own can publish after \
            an administrator has run "config set access.selfservice.names 5".
            """;

    private static final List<String> REMEMBERED = List.of("metadata", "require", "exclude", "spread");

    private final CommandRun call;

    private PublishCommand(CommandRun call) {
        this.call = call;
    }

    static Command<CommandRun> command() {
        List<Option> options = new ArrayList<>();
        options.add(Source.SITE.completing(Option.text("", "name of the site, such as blog; required", "name", "n")));
        options.add(Option.number(
                "0", "how many versions stay pinned; 0 means as before, at first the peer's default", "keep"));
        options.add(Option.text("", "how long resolvers and browsers may cache the IPNS name, for example 1m", "ttl"));
        PinFlags.common().stream()
                .filter(option -> !List.of("name", "expire-in").contains(option.name()))
                .forEach(options::add);
        options.add(PinEdits.clear(REMEMBERED));
        options.add(Option.flag("include hidden files, except those such as .git and .env", "hidden", "H"));
        options.add(Option.texts(
                "include the hidden files of this name, such as .zarray; none clears the list", "include"));
        options.add(Option.flag("serve about.html at /about; on for a new site", "clean-urls"));
        options.add(Option.flag("serve 404.html for missing paths; on for a new site", "not-found-page"));
        options.add(Option.flag("switch without checking the site", "no-check"));
        options.add(Option.choice(
                List.of("unixfs", "car"), "input format: unixfs or car; by default car for a .car file", "format"));
        options.add(Option.text("", "publish the pin, site or object of this name instead of a path", "from"));
        options.add(Option.flag("accepted as in add; publish always waits", "wait"));
        options.add(NameCalls.waitTimeout());
        options.add(UploadDisplay.REHASH);
        options.add(UploadDisplay.RETRY);
        options.add(Option.flag("print the /ipns/ path only", "quiet", "q"));
        return new Command<>(
                "publish",
                List.of(Argument.perhaps("path|cid", Source.FILE)),
                "Publishes a directory or CID as the new version of a site",
                ABOUT,
                List.of(
                        Example.of("{} ./dist --name blog", "publishes a site"),
                        Example.of(
                                "{} ./data --name dataset --keep 2 --min-copies 2 --max-copies 3",
                                "keeps two versions, each on two or three peers")),
                options,
                call -> new PublishCommand(call).run());
    }

    private void run() throws IOException {
        String source = call.argument(0);
        String from = call.option("from");
        if (source.isEmpty() == from.isEmpty() || call.option("name").isEmpty()) {
            throw call.wrong("", "publish needs --name, and one of a path, a CID and --from");
        }
        NameCalls name = new NameCalls(call, call.option("name"));
        StringBuilder query = new StringBuilder(pinQuery());
        for (String option : List.of("keep", "ttl")) {
            String value = call.option(option);
            if (!value.isEmpty() && (option.equals("ttl") || !value.equals("0"))) {
                query.append(option).append('=').append(NameCalls.encode(value)).append('&');
            }
        }
        for (String flag : List.of("hidden", "clean-urls", "not-found-page", "no-check")) {
            if (call.given(flag)) {
                query.append(flag).append('=').append(call.flag(flag)).append('&');
            }
        }
        call.options("include")
                .forEach(file ->
                        query.append("include=").append(NameCalls.encode(file)).append('&'));
        Cid cid;
        if (!from.isEmpty()) {
            cid = call.cid(from);
        } else if (Files.exists(Path.of(source))) {
            Path path = Path.of(source).toRealPath();
            Added added = isArchive(source)
                    ? importArchive(name, query.toString(), path)
                    : upload(name, query.toString(), path, "unixfs");
            cid = Objects.requireNonNull(added.cid());
            added.allocations()
                    .forEach(holder -> query.append("holder=").append(holder).append('&'));
        } else {
            cid = cid(source);
        }
        name.awaitSwitch("/versions?" + query + "cid=" + cid + name.startQuery());
    }

    /** The options that {@code add} and {@code pin add} have too. */
    private String pinQuery() {
        PinOptions pin = PinFlags.read(call, text -> call.peer(text, "decoding allocations"))
                .build();
        Set<String> cleared = PinEdits.cleared(call, REMEMBERED);
        StringBuilder query = new StringBuilder();
        BiConsumer<String, Object> add =
                (key, value) -> query.append(NameCalls.encode(key) + "=" + NameCalls.encode(value.toString()) + "&");
        if (pin.replicationMin() != 0) {
            add.accept("replication-min", pin.replicationMin());
        }
        if (pin.replicationMax() != 0) {
            add.accept("replication-max", pin.replicationMax());
        }
        if (!cleared.isEmpty()) {
            add.accept("clear", String.join(",", cleared));
        }
        pin.userAllocations().forEach(peer -> add.accept("holder", peer));
        pin.metadata().forEach((key, value) -> {
            if (key.startsWith(PlacementRules.METADATA_PREFIX)) {
                add.accept(key.substring(PlacementRules.METADATA_PREFIX.length()), value);
            } else {
                add.accept("metadata", key + "=" + value);
            }
        });
        return query.toString();
    }

    /** Takes no name: after a failed build, a pin or site that is named like the missing folder must not go live. */
    private Cid cid(String source) {
        try {
            if (ContentReferences.parseExplicit(source).isEmpty() && !source.startsWith(ObjectNames.SCHEME)) {
                throw call.failed(
                        "",
                        source + ": no such file or directory"
                                + call.surroundings().where()
                                + ", and not a CID; for the name of a pin or site, use --from");
            }
        } catch (IllegalArgumentException malformed) {
            throw call.failed("", String.valueOf(malformed.getMessage()));
        }
        return call.cid(source);
    }

    private boolean isArchive(String source) {
        return call.option("format").isEmpty()
                ? source.toLowerCase(Locale.ROOT).endsWith(".car") && Files.isRegularFile(Path.of(source))
                : call.option("format").equals("car");
    }

    private Added importArchive(NameCalls name, String query, Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file);
                CarReader archive = new CarReader(in)) {
            var unused = archive.roots();
        } catch (IOException | IllegalArgumentException e) {
            throw call.failed(
                    "",
                    file + " cannot be read as a CAR archive: " + e.getMessage()
                            + "; to publish it as it is, pass --format unixfs");
        }
        return upload(name, query + "car=true", file, "car");
    }

    private HiddenFiles hiddenFiles(NameCalls name) {
        HiddenFiles remembered = name.hiddenFiles();
        try {
            return remembered.changed(
                    call.given("hidden") ? String.valueOf(call.flag("hidden")) : "", call.options("include"));
        } catch (IllegalArgumentException e) {
            throw call.wrong("", String.valueOf(e.getMessage()));
        }
    }

    private Added upload(NameCalls name, String query, Path path, String format) throws IOException {
        HiddenFiles hidden = hiddenFiles(name);
        FileSelection selection =
                new FileSelection(hidden::selects, call.surroundings().pipes());
        FolderSurvey survey = FolderSurvey.of(List.of(path), selection);
        survey.requireAddable(call, "");
        if (!survey.leftOut().isEmpty()) {
            name.note("left out: " + survey.leftOut());
            name.note("To publish one of them, pass --include with its name"
                    + (hidden.all() ? "." : "; --hidden publishes all except those such as .git and .env."));
        }
        if (survey.isEmpty()) {
            throw call.failed("", path + " has no files to publish");
        }
        UploadDisplay display =
                new UploadDisplay(call, call.surroundings().shown() && !call.flag("quiet"), survey.bytes());
        try (FileTree files = new FileTree(List.of(path), selection, display.options())) {
            Added root = name.upload(query, files, format);
            display.complete();
            return root;
        } finally {
            display.clear();
        }
    }
}
