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
package org.pinion.config.init;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.ServiceFile;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;

/**
 * The file {@code config} of a Kubo repository, translated into the embedded node's key and settings. Faults are {@link
 * IllegalArgumentException}.
 *
 * @spec https://github.com/ipfs/kubo/blob/master/docs/config.md
 */
final class KuboConfig {
    private static final Set<String> ROUTING_TYPES =
            Set.of("none", "auto", "autoclient", "dht", "dhtclient", "dhtserver", "delegated");
    /** The transports on which both kinds of node listen in the same way. */
    private static final Pattern LISTENER = Pattern.compile("/ip[46]/[^/]+/(tcp/\\d+|udp/\\d+/quic-v1)");

    private final Path file;
    private final String swarmKey;
    private final Map<String, @Nullable Object> json;

    KuboConfig(Path repository) throws IOException {
        file = repository.resolve("config");
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException(repository + " is not a Kubo repository: it has no file \"config\"");
        }
        Path keyFile = repository.resolve("swarm.key");
        swarmKey = Files.notExists(keyFile) ? "" : SwarmKeyFile.read(keyFile);
        json = ServiceFile.parse(file);
    }

    PrivateKey key() {
        PrivateKey key;
        try {
            key = PrivateKey.unmarshal(Base64.getDecoder().decode(text("Identity.PrivKey")));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": Identity.PrivKey is missing or not a private key", e);
        }
        if (!PeerId.of(key).equals(PeerId.parse(text("Identity.PeerID")))) {
            throw new IllegalArgumentException(file + ": Identity.PrivKey does not belong to Identity.PeerID");
        }
        return key;
    }

    boolean isInPrivateNetwork() {
        return !swarmKey.isEmpty();
    }

    boolean requiresApiToken() {
        return value("API.Authorizations") instanceof Map<?, ?> users && !users.isEmpty();
    }

    /** The keys of {@code ipfs_connector.embedded} that correspond to Kubo's; what has no equivalent goes to {@code notes}. */
    Map<String, Object> settings(List<String> notes) {
        Map<String, Object> settings = new LinkedHashMap<>();
        List<String> listeners = new ArrayList<>();
        for (String address : texts(value("Addresses.Swarm"))) {
            if (LISTENER.matcher(address).matches()) {
                listeners.add(address);
            } else {
                notes.add("not taken over: the listen address " + address);
            }
        }
        if (!listeners.isEmpty()) {
            settings.put("listen_multiaddresses", listeners);
        }
        settings.put("announce_multiaddresses", texts(value("Addresses.Announce")));
        String routing = text("Routing.Type").isEmpty() ? "auto" : text("Routing.Type");
        if (!ROUTING_TYPES.contains(routing)) {
            notes.add("not taken over: Routing.Type " + routing + "; routing is none until you set it");
            routing = "none";
        }
        if (isInPrivateNetwork()) {
            settings.put("swarm_key", swarmKey);
        }
        settings.put("routing", routing);
        settings.put("routing_bootstrap", withDefaults("routing_bootstrap", texts(value("Bootstrap"))));
        Object routers = value("Routing.DelegatedRouters");
        settings.put(
                "routing_endpoints",
                withDefaults("routing_endpoints", routers == null ? List.of("auto") : texts(routers)));
        settings.put("port_mapping", !text("Swarm.DisableNatPortMap").equals("true"));
        settings.put("provide_strategy", provideStrategy());
        settings.put("peering", peerings());
        if (!text("Datastore.StorageMax").isEmpty()) {
            settings.put("storage_max", text("Datastore.StorageMax"));
        }
        for (String path : List.of("Addresses.AppendAnnounce", "Addresses.NoAnnounce", "Swarm.AddrFilters")) {
            if (!texts(value(path)).isEmpty()) {
                notes.add("not taken over: " + path);
            }
        }
        return settings;
    }

    /** Kubo writes {@code auto} for its defaults, which are of no use in a private network. */
    private List<String> withDefaults(String key, List<String> values) {
        return values.stream()
                .filter(value -> !(isInPrivateNetwork() && value.equals("auto")))
                .flatMap(value -> value.equals("auto")
                        ? PeerInitializer.KUBO_DEFAULTS.getOrDefault(key, List.of()).stream()
                        : Stream.of(value))
                .distinct()
                .toList();
    }

    private String provideStrategy() {
        if (text("Provide.Enabled").equals("false")) {
            return "none";
        }
        String strategy = text("Provide.Strategy").isEmpty() ? text("Reprovider.Strategy") : text("Provide.Strategy");
        return switch (strategy) {
            case "", "all", "flat" -> "all";
            case "roots" -> "roots";
            // An import turns MFS into a pin.
            default -> "pinned";
        };
    }

    private List<String> peerings() {
        List<String> addresses = new ArrayList<>();
        if (value("Peering.Peers") instanceof List<?> peers) {
            for (Object peer : peers) {
                if (peer instanceof Map<?, ?> fields) {
                    List<String> known = texts(fields.get("Addrs"));
                    (known.isEmpty() ? List.of("") : known)
                            .forEach(address -> addresses.add(address + "/p2p/" + fields.get("ID")));
                }
            }
        }
        return addresses;
    }

    private static List<String> texts(@Nullable Object value) {
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }

    private String text(String path) {
        return Objects.toString(value(path), "");
    }

    private @Nullable Object value(String path) {
        Object at = json;
        for (String name : path.split("\\.", -1)) {
            at = at instanceof Map<?, ?> fields ? fields.get(name) : null;
        }
        return at;
    }
}
