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
package org.pinion.config.check;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.listeners.ListenAddresses;
import org.pinion.config.load.ComponentSelection;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.SettingValues;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.AccessSettings.Authentication;

/**
 * Finds listeners that accept writes without authentication although the operator probably does not want that: those that
 * are not on loopback, and those beside an API that requires authentication. Unix sockets are protected by their file
 * permissions. Any thread.
 */
public final class UnauthenticatedListeners {
    private static final String CREDENTIALS = "basic_auth_credentials";
    private static final Set<String> WRITABLE = Set.of("api.restapi", "api.pinsvcapi", "api.ipfsproxy", "api.kuborpc");
    private static final List<String> ADDRESS_PROPERTIES =
            List.of("http.listen.multiaddress", "libp2p.listen.multiaddress", "listen.multiaddress");

    private UnauthenticatedListeners() {}

    /**
     * The open addresses of one section.
     *
     * @param section for example {@code api.ipfsproxy}
     * @param addresses at least one
     * @param remedy what the operator can do
     */
    public record Finding(String section, List<String> addresses, String remedy) {
        public String place() {
            return section + " at " + String.join(", ", addresses);
        }

        public String line() {
            return place() + " accepts writes without authentication; " + remedy;
        }
    }

    /** Returns the findings for a configuration without faults, in the order of its sections. Reads the peer's folder. */
    public static List<Finding> of(LoadedConfig loaded, ComponentSelection selection) {
        return of(loaded, selection, Files.exists(PeerPaths.own(loaded.folder()).resolve(ApiAuthentication.FILE)));
    }

    /**
     * The same without reading the folder.
     *
     * @param hasUsers whether an authenticator has been in use on this peer
     */
    public static List<Finding> of(LoadedConfig loaded, ComponentSelection selection, boolean hasUsers) {
        boolean inUse = hasUsers
                || selection.configuresAuthenticator()
                || hasPasswords(selection)
                || !loaded.marks()
                        .configured()
                        .and(loaded.marks().marks().required())
                        .isPublic();
        List<ActiveSection> writable = new ArrayList<>();
        boolean besideProtected = inUse;
        for (ActiveSection section : selection.active().values()) {
            if (WRITABLE.contains(section.label()) && !selection.features().lacks(section.label())) {
                writable.add(section);
                besideProtected |= isProtected(section, false);
            }
        }
        List<Finding> findings = new ArrayList<>();
        for (ActiveSection section : writable) {
            if (!isProtected(section, inUse)) {
                findings.add(new Finding(section.label(), open(addresses(section), besideProtected), remedy(section)));
            }
        }
        if (trustsAnyHost(loaded, selection)) {
            findings.add(new Finding(
                    "cluster",
                    open(loaded.values("cluster").texts("listen_multiaddress").stream(), besideProtected),
                    "set cluster.secret on all peers, in service.json"));
        }
        return findings.stream()
                .filter(finding -> !finding.addresses().isEmpty())
                .toList();
    }

    /** Whether one of the APIs that accept writes has passwords. */
    public static boolean hasPasswords(ComponentSelection selection) {
        return selection.active().values().stream()
                .anyMatch(section ->
                        WRITABLE.contains(section.label()) && section.secrets().containsKey(CREDENTIALS));
    }

    private static boolean isProtected(ActiveSection section, boolean inUse) {
        Authentication mode = mode(section);
        return section.secrets().containsKey(CREDENTIALS)
                || mode == Authentication.REQUIRED
                || (mode == Authentication.AUTO && inUse);
    }

    private static Authentication mode(ActiveSection section) {
        return AccessSettings.of(section.properties()).authentication();
    }

    /** Without a secret any host can connect, and a wildcard in {@code trusted_peers} then lets it write. */
    private static boolean trustsAnyHost(LoadedConfig loaded, ComponentSelection selection) {
        if (!loaded.values("cluster").text("secret").isEmpty()) {
            return false;
        }
        return selection.active().values().stream()
                .anyMatch(section -> List.of("consensus.crdt", "consensus.raft").contains(section.label())
                        && loaded.values(section.label()).texts("trusted_peers").contains(SettingValues.ANY_PEER));
    }

    private static Stream<String> addresses(ActiveSection section) {
        return ADDRESS_PROPERTIES.stream()
                .flatMap(name ->
                        section.properties().get(name) instanceof String[] list ? Stream.of(list) : Stream.empty());
    }

    private static List<String> open(Stream<String> addresses, boolean besideProtected) {
        return addresses
                .filter(text -> {
                    Multiaddr address = Multiaddr.parse(text);
                    return !address.has("unix") && (besideProtected || !ListenAddresses.isLoopback(address));
                })
                .toList();
    }

    private static String remedy(ActiveSection section) {
        String first = mode(section) == Authentication.NONE
                ? "set " + section.label() + ".authentication to \"auto\" in service.json"
                : "create a token";
        return first + ", use a /unix address, or set " + section.label() + "." + CREDENTIALS + " in service.json";
    }
}
