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

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pinion.client.SizeCalls;
import org.pinion.client.TableRows;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.capacity.Sized;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.ObjectNames;
import org.pinion.spi.state.PinQuery;

/** Status and recovery. */
final class StatusCommands {
    private static final Option LOCAL = Option.flag("use the contacted peer only", "local");

    private StatusCommands() {}

    static List<Command<CommandRun>> all() {
        return List.of(
                status(),
                new Command<>(
                        "recover",
                        List.of(Argument.perhaps("CID", Source.CID)),
                        "Retries failed pins and unpins",
                        """
                        Queues failed pin and unpin operations again, and prints the resulting status of the CID, or \
                        of everything that was queued.
                        """,
                        List.of(Example.of("{}", "retries everything that failed")),
                        List.of(LOCAL),
                        StatusCommands::recover),
                new Command<>(
                        "sync",
                        List.of(Argument.perhaps("CID", Source.CID)),
                        "Compares statuses with the IPFS nodes",
                        """
                        Makes the peers check immediately what their IPFS nodes have pinned. Prints the status of the \
                        CID, or of everything that changed or is in error. This command comes from IPFS Cluster 0.11.
                        """,
                        List.of(Example.of("{} bafy…", "compares a CID's status with the IPFS nodes immediately")),
                        List.of(LOCAL),
                        StatusCommands::sync));
    }

    private static Command<CommandRun> status() {
        Set<String> words = new TreeSet<>(List.of("error", "queued"));
        for (TrackerStatus status : TrackerStatus.values()) {
            if (status.bit() != 0) {
                words.add(status.text());
            }
        }
        List<Option> options = new ArrayList<>();
        options.add(LOCAL);
        options.add(Option.text("", "comma-separated statuses: " + String.join(", ", words), "filter")
                .such(List.copyOf(words)));
        options.add(PinCommands.named());
        options.add(Option.flag("show the size of each pin, and the progress of fetches", SizeListings.SIZE));
        options.addAll(ListFormat.options("cid", "created", "name", SizeListings.SIZE));
        options.add(Option.flag("refresh the status until interrupted", "watch"));
        options.add(Option.duration("2s", "time between refreshes with --watch", "interval"));
        return new Command<>(
                "status",
                List.of(Argument.any("CID", Source.CID)),
                "Shows the status of pins on the peers",
                """
                Shows the status of each item of the pin set on each peer, with any errors. --filter shows only the \
                peers that have one of the given statuses. --filter and --name do not apply when CIDs are given.
                """,
                List.of(
                        Example.of(
                                "{} --filter error,unexpectedly_unpinned", "lists the pins that failed or were lost"),
                        Example.of("{} photos/a.txt", "shows the copies of an object of the bucket photos"),
                        Example.of("{} --watch --filter queued,pinning", "follows the pins in progress")),
                options,
                StatusCommands::status);
    }

    static ListFormat<GlobalPinInfo> listing(CommandRun call) {
        return new ListFormat<>(
                call.text()::status,
                call.json()::status,
                TableRows.STATUS,
                TableRows::status,
                Map.of(
                        "cid", info -> info.cid().toString(),
                        "name", GlobalPinInfo::name,
                        "created", info -> TableRows.time(info.created())));
    }

    private static void status(CommandRun call) {
        List<Cid> cids = new ArrayList<>();
        List<String> objects = new ArrayList<>();
        for (String text : call.arguments()) {
            ArgumentResolver.Target target = new ArgumentResolver(call, "parsing cid").target(text);
            if (target.object() == null) {
                cids.add(pinOf(call, text, target.cid()));
            } else {
                objects.add(target.object());
                noteIfEmpty(call, target.object(), target.cid());
            }
        }
        String filter = filter(call);
        if (call.arguments().isEmpty() && filter.isEmpty()) {
            ObjectRows.named(call, call.option("name"))
                    .forEach(pin -> objects.add(pin.item().options().name()));
        }
        if (SizeListings.isWanted(call)) {
            statusWithSizes(call, cids, rows(call, objects, () -> askWithSizes(call, cids, filter), status -> status));
        } else {
            statusWithoutSizes(call, rows(call, objects, () -> ask(call, cids, filter), Sized::item));
        }
    }

    /** A file in a folder is stored by the folder's pin, unless it has one of its own. */
    private static Cid pinOf(CommandRun call, String text, Cid cid) {
        if (!text.contains("/")) {
            return cid;
        }
        String path = new ArgumentResolver(call, "parsing cid").path(text).path();
        Cid root = path.startsWith("/ipfs/") ? IpfsPath.parse(path).root() : cid;
        if (root.equals(cid) || isPinned(call, cid) || !isPinned(call, root)) {
            return cid;
        }
        call.note(TerminalText.safe(text) + " is stored by the pin of its folder");
        return root;
    }

    private static boolean isPinned(CommandRun call, Cid cid) {
        return call.client().status(cid, true).peers().values().stream()
                .anyMatch(peer -> peer.status() != TrackerStatus.UNPINNED);
    }

    private static void noteIfEmpty(CommandRun call, String object, Cid cid) {
        if (cid.equals(ObjectNames.EMPTY)) {
            call.note(object + " is empty, so it has no pin and needs no copies");
        }
    }

    /** The statuses of the pins, unless all arguments are objects, and then those of the objects. */
    private static <T> Supplier<Cursor<T>> rows(
            CommandRun call, List<String> objects, Supplier<Cursor<T>> pins, Function<Sized<GlobalPinInfo>, T> row) {
        boolean hasPins = call.arguments().isEmpty() || call.arguments().size() > objects.size();
        return () -> ObjectRows.concat(
                hasPins ? pins.get() : Cursor.empty(),
                () -> Cursor.of(objects).map(name -> row.apply(ObjectRows.status(call, name))));
    }

    private static void statusWithoutSizes(CommandRun call, Supplier<Cursor<GlobalPinInfo>> rows) {
        if (call.flag("watch")) {
            new StatusWatch<>(call, listing(call), info -> new Sized<>(info, null, Map.of())).run(rows);
        } else if (call.arguments().size() == 1) {
            listing(call).show(call, rows.get().take(1).get(0));
        } else {
            listing(call).showAllPins(call, rows.get());
        }
    }

    private static void statusWithSizes(CommandRun call, List<Cid> cids, Supplier<Cursor<Sized<GlobalPinInfo>>> rows) {
        ListFormat<Sized<GlobalPinInfo>> format = SizeListings.statuses(call, listing(call));
        if (call.flag("watch")) {
            new StatusWatch<>(call, format, status -> status).run(rows);
        } else if (call.arguments().size() == 1) {
            format.show(
                    call,
                    cids.isEmpty()
                            ? rows.get().take(1).get(0)
                            : call.client().sizes().status(cids.get(0), call.flag("local")));
        } else {
            format.showAll(call, rows.get());
        }
    }

    private static Cursor<Sized<GlobalPinInfo>> askWithSizes(CommandRun call, List<Cid> cids, String filter) {
        SizeCalls sizes = call.client().sizes();
        boolean local = call.flag("local");
        if (!cids.isEmpty()) {
            return sizes.statuses(cids, local);
        }
        if (!call.given("name")) {
            return sizes.statusAll(PinQuery.ALL, filter, local);
        }
        String name = call.option("name");
        return sizes.statusAll(PinQuery.ALL.withName(name), filter, local)
                .filter(status -> status.item().name().equals(name));
    }

    private static Cursor<GlobalPinInfo> ask(CommandRun call, List<Cid> cids, String filter) {
        boolean local = call.flag("local");
        if (cids.size() == 1) {
            return Cursor.of(List.of(call.client().status(cids.get(0), local)));
        }
        if (!cids.isEmpty()) {
            return call.client().statuses(cids, local);
        }
        if (!call.given("name")) {
            return call.client().statusAll(filter, local);
        }
        String name = call.option("name");
        // a peer of the reference gives all
        return call.client()
                .statusAll(PinQuery.ALL.withName(name), filter, local)
                .filter(info -> info.name().equals(name));
    }

    /** Every status that the filter lets pass, by name. */
    private static String filter(CommandRun call) {
        String text = call.option("filter");
        if (text.isEmpty()) {
            return "";
        }
        StatusFilter filter = StatusFilter.parse(text);
        if (filter.bits() == 0) {
            throw call.wrong("parsing filter flag", "no known status in \"" + text + "\"");
        }
        StringJoiner names = new StringJoiner(",");
        for (TrackerStatus status : TrackerStatus.values()) {
            if ((status.bit() & filter.bits()) != 0) {
                names.add(status.text());
            }
        }
        return names.toString();
    }

    private static void recover(CommandRun call) {
        boolean local = call.flag("local");
        if (call.argument(0).isEmpty()) {
            listing(call).showAll(call, call.client().recoverAll(local));
        } else {
            listing(call).show(call, call.client().recover(call.cid(0), local));
        }
    }

    private static void sync(CommandRun call) {
        boolean local = call.flag("local");
        if (call.argument(0).isEmpty()) {
            listing(call).showAll(call, call.client().syncAll(local));
        } else {
            listing(call).show(call, call.client().sync(call.cid(0), local));
        }
    }
}
