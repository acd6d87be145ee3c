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
package org.pinion.client.pin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.client.command.Invocation;
import org.pinion.client.command.Option;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PinOptions;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.placement.PlacementRules;

/** The options of commands that make a pin, by pinning or adding. Any thread. */
public final class PinFlags {
    private PinFlags() {}

    /** Reads one item of the peers to prefer. */
    @ConsumerType
    public interface PeerReader {
        /** The peer that a text names, or null to leave it out. */
        @Nullable
        PeerId peer(String text);
    }

    /**
     * The options that all commands have which make a pin.
     *
     * @param replicationAliases more names of {@code --copies}; in {@code add}, its letter means recursive
     */
    public static List<Option> common(String... replicationAliases) {
        List<String> names = new ArrayList<>(List.of("copies"));
        names.addAll(List.of(replicationAliases));
        List<Option> options = new ArrayList<>();
        options.add(copies(names.toArray(String[]::new)));
        options.addAll(replication());
        options.addAll(description("comma-separated peers to allocate first"));
        return List.copyOf(options);
    }

    /** The option {@code --copies}, which stands for both options of {@link #replication}. */
    public static Option copies() {
        return copies("copies");
    }

    private static Option copies(String... names) {
        return Option.number("0", "number of copies; unless 0, it sets both --min-copies and --max-copies", names)
                .alsoSpelled("replication");
    }

    /** How many copies there shall be. */
    public static List<Option> replication() {
        return List.of(
                Option.number(
                                "0",
                                "fewest copies to accept; -1 means every peer, 0 the cluster's default",
                                "min-copies")
                        .alsoSpelled("replication-min", "rmin"),
                Option.number("0", "copies to aim for; -1 means every peer, 0 the cluster's default", "max-copies")
                        .alsoSpelled("replication-max", "rmax"));
    }

    /**
     * What the pin is called, how long it lasts and where it shall be.
     *
     * @param peers the help for the peers to prefer
     */
    public static List<Option> description(String peers) {
        return List.of(
                Option.text("", "name of the pin", "name", "n"),
                Option.text("", "remove the pin after this duration, for example 72h", "expire-in"),
                Option.texts("metadata as key=value; can be repeated", "metadata"),
                Option.text("", peers, "allocations").alsoSpelled("allocs"),
                Option.texts("place copies only on peers with TAG=VALUE or peer=NAME; can be repeated", "require"),
                Option.texts("place no copies on peers with TAG=VALUE or peer=NAME; can be repeated", "exclude"),
                Option.text("", "spread the copies over the values of this tag", "spread"));
    }

    /** What the options of both lists say; fails as the invocation wants it if they cannot be used. */
    public static PinOptions.Builder read(Invocation call, PeerReader reader) {
        PinOptions.Builder options = PinOptions.builder()
                .name(call.option("name"))
                .replication(call.number("min-copies"), call.number("max-copies"))
                .metadata(metadata(call))
                .userAllocations(allocations(call, reader));
        if (call.given("copies") && call.number("copies") != 0) {
            options.replication(call.number("copies"), call.number("copies"));
        }
        expiry(call, options);
        return options;
    }

    /** Takes over when the pin ends, if that was said. */
    public static void expiry(Invocation call, PinOptions.Builder options) {
        String text = call.option("expire-in");
        if (text.isEmpty()) {
            return;
        }
        try {
            options.expireAt(call.now().plus(GoDuration.parse(text)));
        } catch (IllegalArgumentException e) {
            throw call.unusable("expire-in", e.getMessage());
        }
    }

    private static Map<String, String> metadata(Invocation call) {
        Map<String, String> metadata = new TreeMap<>();
        for (String pair : call.options("metadata")) {
            int equals = pair.indexOf('=');
            if (equals < 0) {
                throw call.unusable("metadata", "not key=value: \"" + pair + "\"");
            }
            metadata.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        for (String rule : List.of("require", "exclude", "spread")) {
            if (call.given(rule)) {
                String text = rule.equals("spread") ? call.option(rule) : String.join(",", call.options(rule));
                metadata.put(PlacementRules.METADATA_PREFIX + rule, text);
            }
        }
        return metadata;
    }

    private static List<PeerId> allocations(Invocation call, PeerReader reader) {
        List<PeerId> peers = new ArrayList<>();
        for (String text : call.option("allocations").split(",")) {
            PeerId peer = text.isBlank() ? null : reader.peer(text.strip());
            if (peer != null) {
                peers.add(peer);
            }
        }
        return peers;
    }
}
