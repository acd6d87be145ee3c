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
package org.pinion.api.kuborpc;

import static java.util.Map.entry;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.KuboApiException;
import org.pinion.common.TextTable;
import org.pinion.spi.config.internal.ByteSize;

/** {@code encoding=text}: the results of commands as Kubo's command line prints them. */
final class TextEncoding {
    /** Turns one result of a command into text. */
    interface Encoder {
        String encode(KuboCall call, ResultView result);
    }

    private static final Encoder STRINGS = (call, result) -> result.lines("Strings", ResultView::text);
    private static final Encoder REF = (call, result) -> result.text("Ref") + "\n";

    private static final Map<String, Encoder> BY_COMMAND = Map.ofEntries(
            entry("version", NodeTextEncoders::version),
            entry("id", NodeTextEncoders::id),
            entry("commands", NodeTextEncoders::commands),
            entry("config", (call, result) -> NodeTextEncoders.setting(result.get("Value"))),
            entry("config/show", (call, result) -> NodeTextEncoders.setting(result)),
            entry("repo/stat", NodeTextEncoders::repoStat),
            entry("stats/repo", NodeTextEncoders::repoStat),
            entry("repo/version", NodeTextEncoders::repoVersion),
            entry("repo/gc", TextEncoding::collected),
            entry("repo/verify", TextEncoding::verifiedBlock),
            entry("bitswap/stat", NodeTextEncoders::bitswap),
            entry("stats/bitswap", NodeTextEncoders::bitswap),
            entry("bitswap/wantlist", (call, result) -> result.lines("Keys", ResultView::text)),
            entry("swarm/peers", (call, result) -> result.lines("Peers", NodeTextEncoders::connection)),
            entry("swarm/addrs", (call, result) -> NodeTextEncoders.addressBook(result.get("Addrs"))),
            entry("swarm/addrs/local", STRINGS),
            entry("swarm/addrs/listen", STRINGS),
            entry("swarm/connect", STRINGS),
            entry("swarm/disconnect", STRINGS),
            entry("routing/findprovs", (call, result) -> result.lines("Responses", peer -> peer.text("ID"))),
            entry(
                    "routing/findpeer",
                    (call, result) -> result.list("Responses").get(0).lines("Addrs", ResultView::text)),
            entry("routing/put", (call, result) -> result.text("ID") + "\n"),
            entry("name/resolve", (call, result) -> result.text("Path") + "\n"),
            entry("name/publish", NameTextEncoders::published),
            entry("name/put", (call, result) -> call.flag("quiet", false) ? "" : result.text("Name") + "\n"),
            entry("name/inspect", NameTextEncoders::inspected),
            entry("key/gen", (call, result) -> result.text("Id") + "\n"),
            entry("key/import", (call, result) -> result.text("Id") + "\n"),
            entry("key/list", NameTextEncoders::keys),
            entry("key/ls", NameTextEncoders::keys),
            entry("key/rm", NameTextEncoders::keys),
            entry("ls", FileTextEncoders::listing),
            entry("files/ls", FileTextEncoders::entries),
            entry("files/stat", FileTextEncoders::stat),
            entry(
                    "block/stat",
                    (call, result) -> "Key: " + result.text("Key") + "\nSize: " + result.text("Size") + "\n"),
            entry("block/put", (call, result) -> result.text("Key") + "\n"),
            entry("dag/put", (call, result) -> result.text("Cid") + "\n"),
            entry("dag/resolve", TextEncoding::resolved),
            entry("dag/import", TextEncoding::imported),
            entry("dag/stat", TextEncoding::dagStat),
            entry("pin/add", TextEncoding::pinned),
            entry("pin/rm", (call, result) -> result.lines("Pins", pin -> "unpinned " + pin.text())),
            entry("pin/update", TextEncoding::updated),
            entry("pin/ls", TextEncoding::pins),
            entry("pin/verify", TextEncoding::verifiedPin),
            entry("refs", REF),
            entry("refs/local", REF),
            entry("repo/ls", REF),
            entry("resolve", (call, result) -> result.text("Path") + "\n"));

    private TextEncoding() {}

    /** The text form of a command, or null if it has none. */
    static @Nullable Encoder of(String command) {
        return BY_COMMAND.get(command);
    }

    private static String collected(KuboCall call, ResultView result) {
        if (result.has("Error")) {
            return "Error: " + result.text("Error") + "\n";
        }
        return (call.flag("quiet", false) ? "" : "removed ") + result.text("Key") + "\n";
    }

    private static String verifiedBlock(KuboCall call, ResultView result) {
        String message = result.text("Msg");
        return message.isEmpty() ? result.number("Progress") + " blocks processed.\r" : message + "\n";
    }

    private static String resolved(KuboCall call, ResultView result) {
        String rest = result.text("RemPath");
        return result.text("Cid") + (rest.isEmpty() ? "" : "/" + rest);
    }

    private static String imported(KuboCall call, ResultView result) {
        if (result.has("Stats")) {
            ResultView stats = result.get("Stats");
            return "Imported " + stats.number("BlockCount") + " blocks (" + stats.number("BlockBytesCount")
                    + " bytes)\n";
        }
        ResultView root = result.get("Root");
        if (!root.text("PinErrorMsg").isEmpty()) {
            throw new KuboApiException("pinning root \"" + root.text("Cid") + "\" FAILED: " + root.text("PinErrorMsg"));
        }
        return "Pinned root\t" + root.text("Cid") + "\tsuccess\n";
    }

    /** Only the summary has a text form, not the progress before it. */
    private static String dagStat(KuboCall call, ResultView result) {
        if (!result.has("UniqueBlocks")) {
            return "";
        }
        float ratio = result.get("Ratio").value() instanceof Number number ? number.floatValue() : 0;
        int width = result.list("DagStats").get(0).text("Cid").length();
        return "\n" + TextTable.pad("CID", width) + "\t" + TextTable.pad("Blocks", 15) + "\tSize\n"
                + result.lines(
                        "DagStats",
                        dag -> dag.text("Cid") + "\t" + TextTable.pad(Long.toString(dag.number("NumBlocks")), 15) + "\t"
                                + dag.number("Size"))
                + "\nSummary\nTotal Size: " + size(result.number("TotalSize"))
                + "\nUnique Blocks: " + result.number("UniqueBlocks")
                + "\nShared Size: " + size(result.number("SharedSize"))
                + "\nRatio: "
                + String.format(Locale.ROOT, "%f", ratio)
                + "\n\n\n";
    }

    /** Rows in columns that are at least one blank apart, as Kubo prints them. */
    static String aligned(List<List<String>> rows, int minWidth) {
        return TextTable.align(rows, 1, minWidth).stream()
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    private static String size(long bytes) {
        return bytes + " (" + ByteSize.format(bytes) + ")";
    }

    private static String pinned(KuboCall call, ResultView result) {
        String how = call.flag("recursive", true) ? " recursively" : " directly";
        return result.lines("Pins", pin -> "pinned " + pin.text() + how);
    }

    private static String updated(KuboCall call, ResultView result) {
        List<ResultView> pins = result.list("Pins");
        return "updated " + pins.get(0).text() + " to " + pins.get(1).text() + "\n";
    }

    private static String pins(KuboCall call, ResultView result) {
        if (result.has("Cid")) {
            return pin(call, result.text("Cid"), result);
        }
        ResultView pins = result.get("Keys");
        return pins.keys().stream().map(cid -> pin(call, cid, pins.get(cid))).collect(Collectors.joining());
    }

    private static String pin(KuboCall call, String cid, ResultView pin) {
        String name = pin.text("Name").isEmpty() ? "" : " " + pin.text("Name");
        return cid + (call.flag("quiet", false) ? "" : " " + pin.text("Type") + name) + "\n";
    }

    private static String verifiedPin(KuboCall call, ResultView result) {
        boolean intact = Boolean.parseBoolean(result.text("Ok"));
        if (call.flag("quiet", false)) {
            return intact ? "" : result.text("Cid") + "\n";
        }
        return result.text("Cid")
                + (intact ? " ok\n" : " broken\n")
                + result.lines("BadNodes", bad -> "  " + bad.text("Cid") + ": " + bad.text("Err"));
    }
}
