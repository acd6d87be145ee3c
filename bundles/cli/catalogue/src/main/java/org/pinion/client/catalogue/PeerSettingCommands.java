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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.PeerSettingCalls;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.json.document.Documents;
import org.pinion.json.model.policy.PeerSetting;
import org.pinion.json.model.policy.PeerSettingChange;
import org.pinion.json.model.policy.PeerSettingChanges;
import org.pinion.json.model.policy.PeerSettings;
import org.pinion.spi.config.internal.OwnSettings;

/** The part of {@code config get}, {@code set} and {@code unset} that concerns single peers. */
final class PeerSettingCommands {
    private static final String PLAIN = "[\\w./:,@+=-]+";

    private PeerSettingCommands() {}

    static void get(CommandRun call, String key) {
        PeerSettingCalls calls = call.client().peerSettings();
        List<PeerSettings> peers = namesAll(call) ? calls.listOnAll(key) : calls.list(call.options("peer"), key);
        List<List<String>> rows = new ArrayList<>();
        for (PeerSettings peer : peers) {
            for (PeerSetting setting : peer.settings()) {
                String value = setting.value()
                        + (setting.afterRestart().isEmpty()
                                ? ""
                                : " (after a restart: " + setting.afterRestart() + ")");
                rows.add(Stream.of(peer.peername(), setting.key(), value, setting.source())
                        .map(RowPrinter::line)
                        .toList());
            }
        }
        if (call.encoding().isJson()) {
            printJson(call, peers.stream().map(Documents::toMap).toList());
        } else if (!rows.isEmpty()) {
            call.table(List.of("peer", "key", "value", "source"), rows);
        }
        String errors = peers.stream()
                .filter(peer -> !peer.error().isEmpty())
                .map(peer -> RowPrinter.line(peer.peername() + ": " + peer.error()))
                .collect(Collectors.joining("\n"));
        if (!errors.isEmpty()) {
            throw rows.isEmpty() ? call.failed("", errors) : call.partial(errors);
        }
    }

    /** Sets a key, or unsets it if the value is null. */
    static void change(CommandRun call, String key, @Nullable String value) {
        PeerSettingChanges change;
        try {
            change = send(call, key, value);
        } catch (ApiException e) {
            String message = String.valueOf(e.getMessage());
            String completed = withValue(message, key, call.argument(1));
            throw completed.equals(message) ? e : new ApiException(e.code(), completed);
        }
        List<PeerSettingChange> results = change.peers();
        if (call.encoding().isJson()) {
            printJson(call, Documents.toMap(change));
        } else {
            for (PeerSettingChange result : results) {
                call.print(RowPrinter.line(result.peername() + ": "
                                + describe(result, withValue(result.message(), key, call.argument(1))))
                        + "\n");
                result.warnings().forEach(warning -> call.note("warning: " + result.peername() + ": " + warning));
            }
        }
        if (!change.isComplete()) {
            long saved = results.stream().filter(PeerSettingChange::isSaved).count();
            throw call.partial("only " + saved + " of " + results.size() + " peers have confirmed the change");
        }
    }

    private static PeerSettingChanges send(CommandRun call, String key, @Nullable String value) {
        PeerSettingCalls calls = call.client().peerSettings();
        if (namesAll(call)) {
            return value == null ? calls.unsetOnAll(key) : calls.setOnAll(key, value);
        }
        List<String> peers = call.options("peer");
        return value == null ? calls.unset(peers, key) : calls.set(peers, key, value);
    }

    private static boolean namesAll(CommandRun call) {
        List<String> names = call.options("peer").stream()
                .flatMap(peers -> Stream.of(peers.split(",", -1)))
                .map(String::strip)
                .distinct()
                .toList();
        if (names.contains("all") && names.size() > 1) {
            throw call.wrong("parsing arguments", "--peer all names every member; leave the other names out");
        }
        return names.contains("all");
    }

    private static String describe(PeerSettingChange result, String message) {
        return switch (result.status()) {
            case "in_force" -> message + "; saved, and in force";
            case "needs_restart" -> message + "; saved, and needs a restart of the peer";
            case "no_effect" -> message + "; saved, but has no effect on this peer";
            case "unconfirmed" -> message + "; saved, but not in force yet";
            case "refused", "offline", "unsupported" -> "not changed: " + message;
            default -> message;
        };
    }

    private static void printJson(CommandRun call, Object json) {
        call.print(JsonRows.json(json, true) + "\n");
    }

    /** Completes the commands in a refusal with the value as it was typed, which the peer leaves out because it logs its messages. */
    static String withValue(String message, String key, String typed) {
        if (typed.chars().anyMatch(Character::isISOControl)) {
            return message;
        }
        String open = " " + key + " " + OwnSettings.VALUE;
        String inShell = "cluster:config-set" + open;
        if (message.contains(inShell)) {
            // The peer's shell cannot read standard input, and has no way to escape these characters.
            if (typed.equals("-") || typed.contains("'") || typed.contains("\\")) {
                return message;
            }
            return message.replace(
                    inShell, "cluster:config-set " + key + " " + quoted(typed).replace("'", "'\\''"));
        }
        return message.replace(open, " " + key + " " + quoted(typed));
    }

    private static String quoted(String text) {
        return text.matches(PLAIN) ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
