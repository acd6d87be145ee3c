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
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import org.pinion.client.PinEditCalls;
import org.pinion.client.TableRows;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.client.pin.AwaitedStatus;
import org.pinion.client.pin.PinFlags;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.content.ResolvedContent;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.capacity.Sized;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;

/** The pin set. */
final class PinCommands {
    private static final String OBJECTS = "objects";
    private static final String OBJECT_OWNER = "object";
    private static final String UNDER_REPLICATED = "under-replicated";
    private static final List<String> TYPES = List.of("all", "clusterdag-pin", "meta-pin", "pin", "shard-pin");

    private PinCommands() {}

    static List<Command<CommandRun>> all() {
        return List.of(add(), PinEdits.set(), remove(), update(), list());
    }

    private static Command<CommandRun> add() {
        List<Option> options = new ArrayList<>(PinFlags.common("r"));
        options.add(PinEdits.MERGE);
        options.add(Option.flag("print CIDs only", "quiet", "q"));
        options.add(Option.text("recursive", "pin mode: recursive or direct", "mode")
                .such(List.of("direct", "recursive")));
        options.addAll(AwaitedStatus.options());
        options.addAll(PinListFile.options());
        return new Command<>(
                "pin add",
                List.of(Argument.any("CID|Path", Source.CID)),
                "Pins content on the cluster",
                """
                Adds items to the shared pin set. Peers are allocated, and their IPFS nodes fetch and pin the content. \
                A path that begins with /ipfs/, /ipns/ or /ipld/ is resolved first. If any argument is malformed, \
                nothing is pinned. The status is printed one second later.
                Peers in --allocations are allocated first, up to --max-copies. Pinning a CID again replaces its options, \
                unless --merge is given.

                --file pins a list: CIDs, paths or URLs, the output of ipfs pin ls, CSV or JSON. The other options \
                are defaults for its lines, and an existing pin keeps what neither gives. Bad lines are reported by \
                number, the others are pinned, and the command then fails. Pinion peers only.
                """,
                List.of(
                        Example.of("{} --wait --wait-timeout 5m bafy…", "pins a CID and waits until it is pinned"),
                        Example.of(
                                "{} --mode direct --metadata kind=index /ipfs/bafy…/index.html",
                                "pins only the block at a path, with metadata"),
                        Example.of("{} --dry-run --file /tmp/pins.csv", "shows what a list would pin")),
                options,
                PinCommands::add);
    }

    private static void add(CommandRun call) throws IOException {
        boolean hasList = PinListFile.isGiven(call);
        List<ResolvedContent> paths = hasList ? List.of() : paths(call);
        PinOptions wishes = PinFlags.read(call, text -> call.peer(text, "decoding allocations"))
                .mode(PinMode.ofText(call.option("mode")))
                .build();
        if (hasList) {
            PinListFile.pin(call, wishes);
        } else {
            each(call, paths, pinning(call, wishes).andThen(Optional::of), TrackerStatus.PINNED);
        }
    }

    private static Function<ResolvedContent, Pin> pinning(CommandRun call, PinOptions options) {
        if (!call.flag("merge")) {
            return content -> replace(call, content.path(), keepingName(call, content, options));
        }
        PinEditCalls edits = call.client().pinEdits();
        return content -> edits.merge(content.path(), options, new PinMerge(Set.of(), !call.given("mode")));
    }

    private static Pin replace(CommandRun call, String path, PinOptions options) {
        PinEditCalls.Replacement result = call.client().pinEdits().replace(path, options);
        PinEdits.warn(call, result.pin().cid(), result.replaced());
        return result.pin();
    }

    /** Pinning again replaces all options, which would remove the name by which the pin was just found. */
    private static PinOptions keepingName(CommandRun call, ResolvedContent content, PinOptions options) {
        return call.given("name")
                ? options
                : options.toBuilder().name(content.pinName()).build();
    }

    /** All of them are looked at before the first is changed. */
    private static List<ResolvedContent> paths(CommandRun call) {
        List<String> words = call.arguments().isEmpty() ? List.of("") : call.arguments();
        return words.stream().map(word -> path(call, word)).toList();
    }

    private static void each(
            CommandRun call,
            List<ResolvedContent> paths,
            Function<ResolvedContent, Optional<Pin>> change,
            TrackerStatus target) {
        List<Pin> done = new ArrayList<>();
        try {
            paths.forEach(path -> change.apply(path).ifPresent(done::add));
        } catch (RuntimeException e) {
            done.forEach(pin -> print(call, pin, target == TrackerStatus.PINNED)); // these are changed
            throw e;
        }
        StatusWait.finish(call, done, target);
    }

    private static Command<CommandRun> remove() {
        List<Option> options = new ArrayList<>(AwaitedStatus.options());
        options.addAll(PinListFile.options());
        return new Command<>(
                "pin rm",
                List.of(Argument.any("CID|Path", Source.CID)),
                "Unpins content",
                """
                Removes items from the shared pin set immediately; the IPFS nodes unpin them afterwards. The status is \
                printed one second later. --file unpins a list in any format that pin add --file takes.
                If you give a name, and its content is a version of add --replace, only that name loses it.
                While the content is in the trash, trash restore undoes the unpin.
                """,
                List.of(
                        Example.of("{} bafy…", "unpins a CID"),
                        Example.of("{} --dry-run --file /tmp/old.txt", "shows what a list would unpin")),
                options,
                PinCommands::remove);
    }

    private static void remove(CommandRun call) throws IOException {
        if (PinListFile.isGiven(call)) {
            PinListFile.unpin(call);
        } else {
            List<ResolvedContent> paths = paths(call);
            for (ResolvedContent content : paths) {
                // An unpin of its CID would leave the object, and end the caller's other pins of the same content.
                if (content.object() != null) {
                    throw call.failed(
                            "",
                            ContentCommands.printable(content.object()) + " is an object; delete it with an S3 client");
                }
            }
            each(call, paths, content -> NamedUnpin.unpin(call, content), TrackerStatus.UNPINNED);
        }
    }

    private static Command<CommandRun> update() {
        List<Option> options = new ArrayList<>();
        options.add(Option.text("", "name of the new pin", "name", "n"));
        options.add(Option.text("", "remove the new pin after this duration", "expire-in"));
        options.addAll(AwaitedStatus.options());
        return new Command<>(
                "pin update",
                List.of(Argument.one("existing-CID", Source.CID), Argument.one("new-CID|Path", Source.CID)),
                "Pins content with the options of an existing pin",
                """
                The new pin gets the options and allocations of the existing pin, so the IPFS nodes fetch only the \
                blocks that differ. The existing pin stays until pin rm removes it.
                """,
                List.of(Example.of(
                        "{} bafyOLD bafyNEW", "pins new content with the options and allocations of an existing pin")),
                options,
                PinCommands::update);
    }

    private static void update(CommandRun call) {
        Cid from = call.cid(0);
        String to = path(call, call.argument(1)).path();
        PinOptions.Builder options =
                PinOptions.builder().name(call.option("name")).pinUpdate(from);
        PinFlags.expiry(call, options);
        StatusWait.finish(call, List.of(call.client().pin(to, options.build())), TrackerStatus.PINNED);
    }

    private static Command<CommandRun> list() {
        List<Option> options = new ArrayList<>();
        options.add(Option.text("all", "comma-separated types: all, pin, meta-pin, clusterdag-pin, shard-pin", "filter")
                .such(TYPES));
        options.add(named());
        options.add(Option.text(
                "",
                "list only the pins and objects whose name contains this in any case, and the pins whose CID starts with it",
                "search"));
        options.add(Option.flag("list only the pins that are short of copies", UNDER_REPLICATED));
        options.add(Option.flag(
                "list the pins that only objects and share links keep too, as --name and --search do", OBJECTS));
        options.add(Option.flag("show the size of each pin", SizeListings.SIZE));
        options.addAll(ListFormat.options("added", "cid", "expires", "name", SizeListings.SIZE, "type"));
        return new Command<>(
                "pin ls",
                List.of(Argument.perhaps("CID", Source.CID)),
                "Lists the pin set, or one pin",
                """
                Lists what the cluster should keep, and on which peers; status shows what the peers have actually \
                pinned. --filter, --name and --search apply only without a CID. The types are pin (ordinary pins), meta-pin \
                (sharded pins), and clusterdag-pin and shard-pin (the parts of sharded pins).
                """,
                List.of(
                        Example.of("{} --filter pin --sort added --reverse", "lists the ordinary pins, newest first"),
                        Example.of("{} --name photos", "lists the pins with that name"),
                        Example.of("{} --search website", "finds pins by a part of their name")),
                options,
                PinCommands::list);
    }

    /** The option of lists that can be had for one name. */
    static Option named() {
        return Option.text("", "list only the pins with this name", "name", "n");
    }

    private static void listWithSizes(CommandRun call) {
        ListFormat<Sized<Pin>> format = SizeListings.pins(call, listing(call));
        if (!call.argument(0).isEmpty()) {
            ArgumentResolver.Target one = target(call);
            format.show(
                    call,
                    one.object() == null
                            ? call.client().sizes().allocation(one.cid())
                            : ObjectRows.pin(call, one.object()));
            return;
        }
        PinQuery query = query(call);
        boolean withObjects = call.flag(OBJECTS) || call.given("name");
        Cursor<Sized<Pin>> pins = call.given("search")
                ? call.client().sizes().search(query, SearchText.of(call.option("search")))
                : call.client()
                        .sizes()
                        .allocations(query)
                        .filter(pin -> query.matches(pin.item())
                                && (withObjects || !OwnerMarks.isOwnedOnlyBy(pin.item(), OBJECT_OWNER)));
        format.showAll(call, ObjectRows.after(pins, call, types(call), pin -> pin));
    }

    private static ArgumentResolver.Target target(CommandRun call) {
        return new ArgumentResolver(call, "parsing cid").target(call.argument(0));
    }

    private static PinQuery query(CommandRun call) {
        PinQuery types = PinQuery.ALL.withTypes(types(call));
        return call.given("name") ? types.withName(call.option("name")) : types;
    }

    private static void listUnderReplicated(CommandRun call) {
        if (!call.argument(0).isEmpty()) {
            throw call.unusable(UNDER_REPLICATED, "it takes no CID; \"status CID\" shows the copies of one pin");
        }
        SearchText text = SearchText.of(call.option("search"));
        if (SizeListings.isWanted(call)) {
            SizeListings.pins(call, listing(call))
                    .showAll(call, call.client().sizes().underReplicated(query(call), text));
        } else {
            listing(call).showAll(call, call.client().underReplicated(query(call), text));
        }
    }

    private static void list(CommandRun call) {
        if (call.flag(UNDER_REPLICATED)) {
            listUnderReplicated(call);
            return;
        }
        if (SizeListings.isWanted(call)) {
            listWithSizes(call);
            return;
        }
        if (!call.argument(0).isEmpty()) {
            ArgumentResolver.Target one = target(call);
            listing(call)
                    .show(
                            call,
                            one.object() == null
                                    ? call.client().allocation(one.cid())
                                    : ObjectRows.pin(call, one.object()).item());
            return;
        }
        Set<PinType> types = types(call);
        if (call.given("search")) {
            Cursor<Pin> found = call.client().search(query(call), SearchText.of(call.option("search")));
            listing(call).showAll(call, ObjectRows.after(found, call, types, Sized::item));
        } else if (call.given("name")) {
            PinQuery query = query(call);
            // a peer of the reference gives all
            Cursor<Pin> found = call.client().allocations(query).filter(query::matches);
            listing(call).showAll(call, ObjectRows.after(found, call, types, Sized::item));
        } else {
            StringJoiner words = new StringJoiner(",");
            types.forEach(type -> words.add(type.text()));
            String filter = types.isEmpty() ? "all" : words.toString();
            listing(call)
                    .showAllPins(
                            call,
                            call.flag(OBJECTS)
                                    ? call.client().allocations(filter)
                                    : call.client().allocationsExcept(filter, OBJECT_OWNER));
        }
    }

    /** The types that the filter lets pass; empty = all. */
    private static Set<PinType> types(CommandRun call) {
        Set<PinType> types = EnumSet.noneOf(PinType.class);
        boolean all = false;
        for (String word : call.option("filter").split(",")) {
            PinType type = PinType.ofText(word.strip());
            if (word.isBlank() || word.strip().equals("all")) {
                all = true;
            } else if (type != PinType.BAD) {
                types.add(type);
            } else if (!call.isLenient()) {
                throw call.unusable("filter", "no type \"" + word + "\"; there are " + String.join(", ", TYPES));
            }
        }
        return all ? Set.of() : types;
    }

    private static ListFormat<Pin> listing(CommandRun call) {
        return new ListFormat<>(
                call.text()::pin,
                call.json()::pin,
                TableRows.PIN,
                TableRows::pin,
                Map.of(
                        "cid", pin -> pin.cid().toString(),
                        "name", pin -> pin.options().name(),
                        "type", pin -> pin.type().text(),
                        "added", pin -> TableRows.time(pin.timestamp()),
                        "expires", pin -> TableRows.time(pin.options().expireAt())));
    }

    /** Prints a pin that was changed, which as JSON lacks what only a stored one has. */
    static void print(CommandRun call, Pin pin, boolean submitted) {
        if (call.flag("quiet") && !call.encoding().isJson()) {
            call.print(pin.cid() + "\n");
            return;
        }
        boolean special = submitted && call.encoding() == Encoding.JSON;
        call.print(special ? call.json().submitted(pin) : listing(call).form(call, pin));
    }

    private static ResolvedContent path(CommandRun call, String argument) {
        return new ArgumentResolver(call, "parsing path").path(argument);
    }
}
