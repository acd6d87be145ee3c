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

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.json.PlainJson;
import org.pinion.spi.config.internal.ByteSize;

/** The text form of the commands that describe the node; see {@link TextEncoding}. */
final class NodeTextEncoders {

    private NodeTextEncoders() {}

    static String version(KuboCall call, ResultView result) {
        String version = result.text("Version");
        String withCommit = version + "-" + result.text("Commit");
        if (call.flag("all", false)) {
            return "Kubo version: " + withCommit + "\nRepo version: " + result.text("Repo") + "\nSystem version: "
                    + result.text("System") + "\nGolang version: " + result.text("Golang") + "\n";
        }
        if (call.flag("repo", false)) {
            return result.text("Repo") + "\n";
        }
        return (call.flag("number", false) ? "" : "ipfs version ") + (call.flag("commit", false) ? withCommit : version)
                + "\n";
    }

    static String id(KuboCall call, ResultView result) {
        if (!call.has("format")) {
            return PlainJson.text(result.value(), "\t") + "\n\n";
        }
        return call.option("format", "")
                .replace("<id>", result.text("ID"))
                .replace("<aver>", result.text("AgentVersion"))
                .replace("<pubkey>", result.text("PublicKey"))
                .replace("<addrs>", result.lines("Addresses", ResultView::text).strip())
                .replace(
                        "<protocols>",
                        result.lines("Protocols", ResultView::text).strip())
                .replace("\\n", "\n")
                .replace("\\t", "\t");
    }

    static String commands(KuboCall call, ResultView root) {
        List<String> lines = new ArrayList<>();
        addCommand("", root, call.flag("flags", false), lines);
        return lines.stream().sorted().collect(Collectors.joining("\n", "", "\n"));
    }

    private static void addCommand(String prefix, ResultView command, boolean flags, List<String> lines) {
        String name = prefix + command.text("Name");
        lines.add(name);
        if (flags) {
            command.list("Options")
                    .forEach(option ->
                            lines.add(name + " --" + option.list("Names").get(0).text()));
        }
        command.list("Subcommands").forEach(below -> addCommand(name + " ", below, flags, lines));
    }

    static String setting(ResultView value) {
        return (value.value() instanceof String text ? text : PlainJson.text(value.value(), "  ")) + "\n";
    }

    static String repoStat(KuboCall call, ResultView result) {
        boolean all = !call.flag("size-only", false);
        List<List<String>> table = new ArrayList<>();
        if (all) {
            table.add(List.of("NumObjects:", result.text("NumObjects")));
        }
        table.add(List.of("RepoSize:", bytes(call, result.number("RepoSize"))));
        table.add(List.of("StorageMax:", bytes(call, result.number("StorageMax"))));
        if (all) {
            table.add(List.of("RepoPath:", result.text("RepoPath")));
            table.add(List.of("Version:", result.text("Version")));
        }
        return TextEncoding.aligned(table, 0);
    }

    static String repoVersion(KuboCall call, ResultView result) {
        return (call.flag("quiet", false) ? "" : "ipfs repo version ") + "fs-repo@" + result.text("Version") + "\n";
    }

    static String bitswap(KuboCall call, ResultView result) {
        return "bitswap status"
                + "\n\tblocks received: " + result.number("BlocksReceived")
                + "\n\tblocks sent: " + result.number("BlocksSent")
                + "\n\tdata received: " + bytes(call, result.number("DataReceived"))
                + "\n\tdata sent: " + bytes(call, result.number("DataSent"))
                + "\n\tdup blocks received: " + result.number("DupBlksReceived")
                + "\n\tdup data received: " + bytes(call, result.number("DupDataReceived"))
                + "\n\twantlist [" + result.list("Wantlist").size() + " keys]\n"
                + result.lines("Wantlist", want -> "\t\t" + want.text())
                + "\tpartners [" + result.list("Peers").size() + "]\n"
                + (call.flag("verbose", false) ? result.lines("Peers", peer -> "\t\t" + peer.text()) : "");
    }

    static String connection(ResultView peer) {
        String direction = !peer.has("Direction") ? "" : peer.number("Direction") == 1 ? " inbound" : " outbound";
        return peer.text("Addr") + "/p2p/" + peer.text("Peer") + direction;
    }

    static String addressBook(ResultView peers) {
        return peers.keys().stream()
                .sorted()
                .map(id ->
                        id + " (" + peers.list(id).size() + ")\n" + peers.lines(id, address -> "\t" + address.text()))
                .collect(Collectors.joining());
    }

    private static String bytes(KuboCall call, long bytes) {
        return call.flag("human", false) ? ByteSize.format(bytes) : Long.toString(bytes);
    }
}
