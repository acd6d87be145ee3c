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

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pinion.client.PinEditCalls;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.client.pin.PinFlags;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PinMerge;

/** Changes of existing pins: {@code pin set}, {@code --merge}, and the warning about replaced options. */
final class PinEdits {
    static final Option MERGE = Option.flag("if the CID is pinned, keep the options that are not given", "merge");

    private static final List<String> CLEARABLE =
            List.of("name", "expire-in", "copies", "origins", "metadata", "require", "exclude", "spread");
    private static final String METADATA_KEY = "metadata.";

    private PinEdits() {}

    static Command<CommandRun> set() {
        List<Option> options = new ArrayList<>(PinFlags.common("r"));
        // Preferred peers count only when copies are allocated.
        options.removeIf(option -> option.name().equals("allocations"));
        options.add(clear(CLEARABLE));
        return new Command<>(
                "pin set",
                List.of(Argument.some("CID|Path", Source.CID)),
                "Changes some options of a pin and keeps the others",
                """
                Only the given options change, and metadata changes key by key. To move copies, use --require or \
                --exclude. A pin with several owners keeps the copies and the lifetime that the others need. Pinion peers only.
                """,
                List.of(
                        Example.of("{} --min-copies 3 report", "keeps at least three copies of the pin named report"),
                        Example.of(
                                "{} --metadata state=final --clear expire-in bafy…",
                                "sets one key and removes the expiry")),
                options,
                PinEdits::set);
    }

    private static void set(CommandRun call) {
        PinOptions options = PinFlags.read(call, text -> null).build();
        Set<String> cleared = cleared(call, CLEARABLE);
        List<Cid> cids = call.arguments().stream().map(call::cid).toList();
        if (cids.isEmpty() || (options.equals(PinOptions.NONE) && cleared.isEmpty())) {
            throw call.wrong(
                    "parsing arguments",
                    "pin set needs a pin and an option to change, such as --name; --clear removes one");
        }
        PinEditCalls edits = call.client().pinEdits();
        for (Cid cid : cids) {
            PinCommands.print(call, edits.edit(cid, options, new PinMerge(cleared, true)), true);
        }
    }

    static Option clear(List<String> clearable) {
        return Option.texts("remove an option: " + choices(clearable) + "; can be repeated", "clear")
                .such(clearable);
    }

    private static String choices(List<String> clearable) {
        return String.join(", ", clearable) + " or " + METADATA_KEY + "KEY";
    }

    /** The values of {@code --clear}, as the API names them. */
    static Set<String> cleared(CommandRun call, List<String> clearable) {
        Set<String> cleared = new TreeSet<>();
        for (String word : call.options("clear").stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .toList()) {
            if (word.startsWith(METADATA_KEY) && !word.equals(METADATA_KEY)) {
                cleared.add("meta-" + word.substring(METADATA_KEY.length()));
            } else if (clearable.contains(word)) {
                cleared.add(Map.of("metadata", "meta", "expire-in", "expire-at", "copies", "replication")
                        .getOrDefault(word, word));
            } else {
                throw call.unusable("clear", "\"" + word + "\" is not one of " + choices(clearable));
            }
        }
        return cleared;
    }

    /** Prints the former values to standard error. */
    static void warn(CommandRun call, Cid cid, Map<String, String> replaced) {
        if (replaced.isEmpty()) {
            return;
        }
        PrintStream err = call.surroundings().progress();
        call.output().flush();
        err.println("warning: " + cid + " was already pinned, and these options were replaced:");
        new TreeMap<>(replaced)
                .forEach((option, value) -> err.println("  "
                        + RowPrinter.line(
                                option.startsWith("meta-")
                                        ? "metadata: " + option.substring("meta-".length()) + "=" + value
                                        : option + ": " + value)));
        err.println("Pass --merge to keep such options, or set them again with \"pin set\".");
        err.flush();
    }
}
