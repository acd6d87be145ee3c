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
import org.pinion.client.TableRows;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinQuery;

/** Status and recovery. */
final class StatusCommands {
    private static final Option LOCAL = Option.flag("ask the contacted peer only", "local");

    private StatusCommands() {}

    static List<Command<CommandRun>> all() {
        return List.of(
                status(),
                new Command<>(
                        "recover",
                        List.of(Argument.perhaps("CID", Source.CID)),
                        "Queue pins again that failed",
                        """
                        Pins and unpins that failed are queued again, and the status after that is printed: of the CID, or of \
                        everything that was queued.
                        """,
                        List.of(Example.of("{}", "queues again what failed")),
                        List.of(LOCAL),
                        StatusCommands::recover),
                new Command<>(
                        "sync",
                        List.of(Argument.perhaps("CID", Source.CID)),
                        "Compare statuses with the IPFS nodes",
                        """
                        A command of version 0.11: peers look at once what their IPFS nodes really pin. Prints the status of the \
                        CID, or of everything that changed or is in error.
                        """,
                        List.of(Example.of("{} bafy…", "compares with the IPFS nodes at once (of version 0.11)")),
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
        options.add(Option.text("", "comma list of: " + String.join(", ", words), "filter")
                .such(List.copyOf(words)));
        options.add(PinCommands.named());
        options.addAll(Listing.options("cid", "created", "name"));
        options.add(Option.flag("ask again and again, until interrupted", "watch"));
        options.add(Option.duration("2s", "time between two questions of watch", "interval"));
        return new Command<>(
                "status",
                List.of(Argument.any("CID", Source.CID)),
                "Show the status of pins on the peers",
                """
                What the peers do, or did, about the items of the pin set, with the errors. The filter shows only peers whose \
                status is one of those named; filter and name do not count for CIDs that are given.
                """,
                List.of(
                        Example.of("{} --filter error,unexpectedly_unpinned", "what the peers do about it"),
                        Example.of("{} --watch --filter queued,pinning", "the same again and again, as it changes")),
                options,
                StatusCommands::status);
    }

    static Listing<GlobalPinInfo> listing(CommandRun call) {
        return new Listing<>(
                call.text()::status,
                call.json()::status,
                call.json()::oldStatus,
                TableRows.STATUS,
                TableRows::status,
                Map.of(
                        "cid", info -> info.cid().toString(),
                        "name", GlobalPinInfo::name,
                        "created", info -> TableRows.time(info.created())));
    }

    private static void status(CommandRun call) {
        List<Cid> cids = new ArrayList<>();
        call.arguments().forEach(text -> cids.add(call.cid(text)));
        String filter = filter(call);
        if (call.flag("watch")) {
            new StatusWatch(call, listing(call), call.duration("interval")).run(() -> ask(call, cids, filter));
        } else if (cids.size() == 1) {
            listing(call).show(call, call.statuses().status(cids.get(0), call.flag("local")));
        } else {
            listing(call).showAll(call, ask(call, cids, filter));
        }
    }

    private static Cursor<GlobalPinInfo> ask(CommandRun call, List<Cid> cids, String filter) {
        boolean local = call.flag("local");
        if (cids.size() == 1) {
            return Cursor.of(List.of(call.statuses().status(cids.get(0), local)));
        }
        if (!cids.isEmpty()) {
            return call.statuses().statuses(cids, local);
        }
        if (!call.given("name")) {
            return call.statuses().statusAll(filter, local);
        }
        String name = call.option("name");
        // a peer of the reference gives all
        return call.statuses()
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
            listing(call).showAll(call, call.statuses().recoverAll(local));
        } else {
            listing(call).show(call, call.statuses().recover(call.cid(0), local));
        }
    }

    private static void sync(CommandRun call) {
        boolean local = call.flag("local");
        if (call.argument(0).isEmpty()) {
            listing(call).showAll(call, call.statuses().syncAll(local));
        } else {
            listing(call).show(call, call.statuses().sync(call.cid(0), local));
        }
    }
}
