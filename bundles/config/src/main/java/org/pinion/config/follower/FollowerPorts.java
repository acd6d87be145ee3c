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
package org.pinion.config.follower;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.listeners.FreePortFinder;
import org.pinion.config.listeners.ListenAddresses;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.ValueType;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * Moves a follower's libp2p listeners to free ports when those of the template, or the defaults, are taken. A port that the
 * volunteer chose is never moved.
 *
 * <p>The choice is recorded in the peer's folder. It therefore survives reloads and restarts, and followers that start at the
 * same moment see each other's ports before either of them listens. For one thread.
 */
public final class FollowerPorts {
    private static final String FILE = "ports.json";
    private static final String LOCK = ".ports.lock";
    private static final String CONFIGURED = "configured";
    private static final String USED = "used";

    /** The key with the listen addresses, by section. */
    private static final List<Map.Entry<String, String>> LISTENERS = List.of(
            Map.entry("cluster", "listen_multiaddress"), Map.entry("ipfs_connector.embedded", "listen_multiaddresses"));

    private final Path folder;
    private final Map<String, String> environment;
    private final ConfigDocument document;
    private final Schema schema;

    /** @param document the template with local.json applied */
    public FollowerPorts(Path folder, Map<String, String> environment, ConfigDocument document, Schema schema) {
        this.schema = schema;
        this.folder = folder;
        this.environment = environment;
        this.document = document;
    }

    /**
     * Chooses and records the ports. The peer must not be listening yet.
     *
     * @return a notice for each listener that is not at its configured addresses
     */
    public List<String> reserve() throws IOException {
        Path root = folder.getParent();
        if (root == null || !Files.isWritable(root)) {
            return choose(Set.of());
        }
        try (FileChannel lock =
                FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock(); // released when the channel closes
            return choose(portsOfOtherFollowers(root));
        }
    }

    /** Puts the recorded addresses into the document, unless the configured ones have changed since. */
    public void apply() throws IOException {
        Map<String, ?> record = read(folder);
        for (Map.Entry<String, String> listener : LISTENERS) {
            String label = listener.getKey();
            List<String> configured = configured(label, listener.getValue());
            List<String> used = recorded(record, label, USED);
            if (configured.equals(recorded(record, label, CONFIGURED))
                    && !used.isEmpty()
                    && !used.equals(configured)
                    && isMovable(label, listener.getValue(), configured)) {
                document.set(label, listener.getValue(), used);
            }
        }
    }

    private List<String> choose(Set<String> reserved) throws IOException {
        Map<String, ?> before = read(folder);
        Map<String, @Nullable Object> record = new LinkedHashMap<>();
        List<String> notices = new ArrayList<>();
        try (FreePortFinder free = new FreePortFinder()) {
            for (Map.Entry<String, String> listener : LISTENERS) {
                String label = listener.getKey();
                List<String> configured = configured(label, listener.getValue());
                List<String> used = configured;
                if (isMovable(label, listener.getValue(), configured)) {
                    // The last start's ports come first: a router may forward them.
                    if (configured.equals(recorded(before, label, CONFIGURED))) {
                        used = recorded(before, label, USED);
                    }
                    if (used.stream().anyMatch(address -> isTaken(address, reserved))) {
                        used = replace(configured, free);
                    }
                }
                if (!used.equals(configured)) {
                    notices.add("NOTICE: " + label + " listens on " + String.join(", ", used)
                            + " because another program or follower had a port of " + String.join(", ", configured)
                            + "; set " + label + "." + listener.getValue() + " in "
                            + folder.resolve(PeerPaths.FOLLOWER_OVERRIDES)
                            + " to choose the port.");
                }
                record.put(label, new LinkedHashMap<>(Map.of(CONFIGURED, configured, USED, used)));
            }
        }
        if (!record.equals(before)) {
            PrivateFiles.createFolder(PeerPaths.own(folder));
            PrivateFiles.writeAtomically(PeerPaths.own(folder).resolve(FILE), JsonTree.pretty(record, 2));
        }
        return notices;
    }

    private static List<String> replace(List<String> addresses, FreePortFinder free) {
        List<String> replaced = new ArrayList<>();
        for (String address : addresses) {
            try {
                replaced.add(free.replace(address));
            } catch (IOException noSuchInterface) {
                replaced.add(address); // A libp2p host skips an address that it cannot bind.
            }
        }
        return replaced;
    }

    /** Empty if the section or its bundle is absent, or its addresses are malformed, which the section's own check reports. */
    private List<String> configured(String label, String path) {
        Map<?, ?> section = document.section(label);
        if (section == null || schema.find(label).isEmpty()) {
            return List.of();
        }
        Object json = section.get(path);
        try {
            return json == null ? schema.get(label).defaults().texts(path) : texts(ValueType.ADDRESSES.fromJson(json));
        } catch (IllegalArgumentException malformed) {
            return List.of();
        }
    }

    /** The addresses that {@code init} writes to local.json count as defaults, not as the volunteer's choice. */
    private boolean isMovable(String label, String path, List<String> configured) throws IOException {
        Section section = schema.get(label);
        if (environment.containsKey(section.key(path).orElseThrow().variable(section.variablePrefix()))) {
            return false;
        }
        Path file = folder.resolve(PeerPaths.FOLLOWER_OVERRIDES);
        Map<?, ?> local = Files.exists(file)
                ? ConfigDocument.copyOf(ServiceFile.parse(file)).section(label)
                : null;
        return local == null || !local.containsKey(path) || configured.equals(ListenAddresses.EMBEDDED_NODE);
    }

    private Set<String> portsOfOtherFollowers(Path root) throws IOException {
        Set<String> ports = new HashSet<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(root, other -> !other.equals(folder))) {
            for (Path other : folders) {
                Map<String, ?> record = read(other);
                for (String label : record.keySet()) {
                    recorded(record, label, USED)
                            .forEach(address -> port(Multiaddr.parse(address)).ifPresent(ports::add));
                }
            }
        }
        return ports;
    }

    /** For example {@code tcp/9096}; empty for port 0, which the system assigns. */
    private static Optional<String> port(Multiaddr address) {
        String protocol = address.has("udp") ? "udp" : "tcp";
        return address.value(protocol).filter(port -> !port.equals("0")).map(port -> protocol + "/" + port);
    }

    private static boolean isTaken(String text, Set<String> reserved) {
        Multiaddr address = Multiaddr.parse(text);
        Optional<String> port = port(address);
        Optional<String> ip = address.value("ip4").or(() -> address.value("ip6"));
        if (port.isEmpty() || ip.isEmpty()) {
            return false;
        }
        if (reserved.contains(port.get())) {
            return true;
        }
        try {
            int number = Integer.parseInt(port.get().substring("tcp/".length()));
            InetAddress host = InetAddress.getByName(ip.get());
            if (address.has("udp")) {
                new DatagramSocket(new InetSocketAddress(host, number)).close();
            } else {
                new ServerSocket(number, 1, host).close();
            }
            return false;
        } catch (IOException e) {
            // Another port would not help with an address that this machine does not have.
            return e instanceof BindException && String.valueOf(e.getMessage()).contains("in use");
        }
    }

    /** A missing or damaged record counts as empty: the ports are then chosen again. */
    private static Map<String, ?> read(Path folder) {
        Path file = PeerPaths.own(folder).resolve(FILE);
        try {
            return Files.isRegularFile(file) ? ServiceFile.parse(file) : Map.of();
        } catch (IOException | IllegalArgumentException damaged) {
            return Map.of();
        }
    }

    private static List<String> recorded(Map<String, ?> record, String label, String field) {
        Object json = record.get(label) instanceof Map<?, ?> entry ? entry.get(field) : null;
        try {
            return json == null ? List.of() : texts(ValueType.ADDRESS_LIST.fromJson(json));
        } catch (IllegalArgumentException damaged) {
            return List.of();
        }
    }

    private static List<String> texts(Object list) {
        return ((List<?>) list).stream().map(String::valueOf).toList();
    }
}
