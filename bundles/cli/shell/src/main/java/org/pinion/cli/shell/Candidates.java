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
package org.pinion.cli.shell;

import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.shell.transport.InProcessTransport;
import org.pinion.client.ClusterClient;
import org.pinion.client.catalogue.ListedValues;
import org.pinion.client.catalogue.Source;
import org.pinion.client.catalogue.WordCompleter;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.config.internal.SettingsCatalog;
import org.pinion.spi.endpoint.internal.EndpointRegistry;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.internal.PinIndexes;

/** Looks up the values that complete a word. Each result and the work for it are bounded; an unavailable service has no values. */
final class Candidates implements WordCompleter.Values {
    static final int MAX = ListedValues.MAX_VALUES;

    /** The most pins that one completion of a CID reads. */
    static final int MAX_ROWS = 2_000;

    /** The most pins that one completion of a name reads. It is low because the search for a frequent prefix skips other pins. */
    private static final int MAX_NAMED_ROWS = 2 * MAX;

    /** Some listings ask all peers, of which one may be unreachable. */
    private static final Duration LISTING_TIMEOUT = Duration.ofSeconds(2);

    /** The first CIDs with a SHA-256 hash. */
    private static final String FIRST_V0 = "QmNLei78zWmzUdbeRB3CiUfAizWUrbeeZh5K1rhAQKCh51";

    private static final String FIRST_V1 = "bafybei" + "a".repeat(52);
    private static final Pattern CID_START = Pattern.compile("|Qm\\w*|b(a[a-z2-7]*)?");

    /** The line editor inserts a value unquoted, so a name that a user chose must not be an option or contain the shell's syntax. */
    private static final Pattern PLAIN_NAME = Pattern.compile("(?U)[\\w./][\\w./:@+-]*");

    /** Values of settings that can be typed without quotes. */
    private static final Pattern UNQUOTED = Pattern.compile("[\\w./:-]+");

    private final Services services;
    private final Supplier<InProcessTransport> transports;

    Candidates(Services services, Supplier<InProcessTransport> transports) {
        this.services = services;
        this.transports = transports;
    }

    @Override
    public List<String> of(Source source, String prefix, String previous) {
        return switch (source) {
            case NONE -> List.of();
            case CID ->
                begin(
                        Stream.of(listed(Source.SITE, prefix), names(prefix), cids(prefix))
                                .flatMap(List::stream),
                        prefix);
            case PIN_NAME -> names(prefix);
            case PEER -> begin(Stream.concat(peerNames(), peerIds()), prefix);
            case PEER_ID -> begin(peerIds(), prefix);
            case PLACEMENT_TERM -> begin(peerNames().map("peer="::concat), prefix);
            case METRIC -> metrics(prefix);
            case TYPE -> components(prefix, "");
            case IMPLEMENTATION -> components(prefix, previous);
            case CONFIG_KEY -> previous.isEmpty() ? keys(prefix) : values(previous, prefix);
            case CONFIG_SECTION -> sections(prefix);
            case FILE -> files(prefix);
            default -> listed(source, prefix);
        };
    }

    private static List<String> begin(Stream<String> words, String prefix) {
        return words.filter(word -> word.startsWith(prefix))
                .distinct()
                .limit(MAX)
                .toList();
    }

    private List<String> listed(Source source, String prefix) {
        // A request would wait for the endpoints to return.
        if (services.find(EndpointRegistry.class) == null) {
            return List.of();
        }
        try (ClusterClient client = transports.get().client(LISTING_TIMEOUT)) {
            return ListedValues.of(client, source, prefix).stream()
                    .filter(PLAIN_NAME.asMatchPredicate())
                    .toList();
        }
    }

    private Stream<String> peerNames() {
        PeerNames peers = services.find(PeerNames.class);
        return peers == null
                ? Stream.empty()
                : peers.members().stream().map(peers::name).filter(PLAIN_NAME.asMatchPredicate());
    }

    private Stream<String> peerIds() {
        PeerNames peers = services.find(PeerNames.class);
        return peers == null ? Stream.empty() : peers.members().stream().map(String::valueOf);
    }

    private List<String> metrics(String prefix) {
        Health health = services.find(Health.class);
        return health == null ? List.of() : begin(health.metricNames().stream(), prefix);
    }

    private List<String> components(String prefix, String type) {
        Components components = services.find(Components.class);
        if (components == null) {
            return List.of();
        }
        return begin(
                components.list().stream()
                        .filter(row -> type.isEmpty() || row.type().equals(type))
                        .map(row -> type.isEmpty() ? row.type() : row.implementation())
                        .distinct(),
                prefix);
    }

    /** The labels of sections are included, because a whole section can be added or removed. */
    private List<String> keys(String prefix) {
        LiveConfig config = services.find(LiveConfig.class);
        SettingsCatalog catalog = services.find(SettingsCatalog.class);
        Set<String> names = new TreeSet<>(config == null ? List.of() : config.keys());
        names.addAll(catalog == null ? List.of() : catalog.sections());
        return begin(names.stream(), prefix);
    }

    /** Returns the values that the schema enumerates for a key, or else its default. */
    private List<String> values(String key, String prefix) {
        SettingsCatalog catalog = services.find(SettingsCatalog.class);
        if (catalog == null) {
            return List.of();
        }
        return begin(
                catalog.sections().stream()
                        .filter(section -> key.startsWith(section + "."))
                        .flatMap(section -> catalog.keys(section).stream())
                        .filter(setting -> setting.key().equals(key))
                        .flatMap(setting -> setting.choices().isEmpty()
                                ? Stream.of(setting.defaultValue()).filter(UNQUOTED.asMatchPredicate())
                                : setting.choices().stream()),
                prefix);
    }

    private List<String> sections(String prefix) {
        LiveConfig config = services.find(LiveConfig.class);
        if (config == null) {
            return List.of();
        }
        return begin(
                config.keys().stream()
                        .filter(key -> key.indexOf('.') > 0)
                        .map(key -> key.substring(0, key.lastIndexOf('.')))
                        .distinct(),
                prefix);
    }

    private List<String> names(String prefix) {
        PinIndexes indexes = services.find(PinIndexes.class);
        if (indexes == null) {
            return List.of();
        }
        List<Pin> pins = indexes.find(PinQuery.ALL.withNamePrefix(prefix), null).take(MAX_NAMED_ROWS);
        return begin(pins.stream().map(pin -> pin.options().name()).filter(PLAIN_NAME.asMatchPredicate()), prefix);
    }

    /** CIDs in the order of the pin set, from the first that can begin so. */
    private List<String> cids(String prefix) {
        Pinset pinset = services.find(Pinset.class);
        Set<String> found = new LinkedHashSet<>();
        if (pinset == null || !CID_START.matcher(prefix).matches()) {
            return List.of();
        }
        try (Cursor<Pin> pins = pinset.list(first(prefix))) {
            int rows = 0;
            for (Pin pin = pins.next(); pin != null && found.size() < MAX && rows < MAX_ROWS; pin = pins.next()) {
                rows++;
                String cid = pin.cid().toString();
                if (cid.startsWith(prefix)) {
                    found.add(cid);
                } else if (!found.isEmpty()) {
                    break;
                }
            }
        }
        return List.copyOf(found);
    }

    /** A CID before all that begin so, as near as can be said; null = the start of the pin set. */
    private static @Nullable Cid first(String prefix) {
        if (prefix.startsWith("Qm")) {
            Cid near = parsed(prefix + "1".repeat(Math.max(0, FIRST_V0.length() - prefix.length())));
            return near == null ? Cid.parse(FIRST_V0) : near;
        }
        return prefix.length() < 4
                ? null
                : parsed(prefix + FIRST_V1.substring(Math.min(prefix.length(), FIRST_V1.length())));
    }

    private static @Nullable Cid parsed(String text) {
        try {
            return Cid.parse(text);
        } catch (IllegalArgumentException none) {
            return null;
        }
    }

    private static List<String> files(String prefix) {
        int slash = prefix.lastIndexOf('/') + 1;
        Path folder = Path.of(slash == 0 ? "." : prefix.substring(0, slash));
        Set<String> found = new TreeSet<>();
        try (DirectoryStream<Path> children = Files.newDirectoryStream(folder)) {
            for (Path child : children) {
                String name = String.valueOf(child.getFileName());
                if (name.startsWith(prefix.substring(slash)) && (!name.startsWith(".") || prefix.length() > slash)) {
                    found.add(prefix.substring(0, slash) + name + (Files.isDirectory(child) ? "/" : ""));
                }
                if (found.size() >= MAX) {
                    break;
                }
            }
        } catch (java.io.IOException unreadable) {
            return List.of();
        }
        return List.copyOf(found);
    }
}
