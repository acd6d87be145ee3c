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
package org.pinion.access.keyring;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.maintenance.common.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.ClusterSecretStore;
import org.pinion.spi.config.ClusterSecrets;
import org.pinion.spi.events.Event;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.QueryHandler;

/**
 * Carries out the steps of a rotation on this peer. A step is stored before it is applied, and repeating it changes nothing.
 * Any thread.
 */
final class LocalKeyring implements QueryHandler {
    static final String QUERY = "keyring.step";

    private final ClusterSecretStore store;
    private final Part<Host> host;
    private final Consumer<Event> events;

    LocalKeyring(ClusterSecretStore store, Part<Host> host, Consumer<Event> events) {
        this.store = store;
        this.host = host;
        this.events = events;
    }

    static Map<String, Object> statusRequest() {
        return Map.of("step", "status");
    }

    static Map<String, Object> addRequest(String secret) {
        return Map.of("step", "add", "secret", secret);
    }

    static Map<String, Object> switchRequest(String fingerprint) {
        return Map.of("step", "switch", "fingerprint", fingerprint);
    }

    /** {@code keep} lists the peers that are known to have the secret that remains. */
    static Map<String, Object> removeRequest(String remainingFingerprint, Collection<PeerId> keep) {
        List<String> ids = keep.stream().map(PeerId::toString).toList();
        return Map.of("step", "remove", "fingerprint", remainingFingerprint, "keep", ids);
    }

    @Override
    public String name() {
        return QUERY;
    }

    @Override
    public synchronized Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
        String step = Documents.text(request, "step");
        switch (step) {
            case "status" -> {}
            case "add" -> add(Documents.text(request, "secret"));
            case "switch" -> switchTo(Documents.text(request, "fingerprint"));
            case "remove" ->
                remove(
                        Documents.text(request, "fingerprint"),
                        request.get("keep") instanceof List<?> ids ? ids : List.of());
            default -> throw new ClusterException(ErrorCode.NOT_SUPPORTED, "a rotation has no step " + step);
        }
        return Cursor.of(List.of(
                KeyringState.of(store.read(), store.obstacle().orElse("")).document()));
    }

    private void add(String secret) {
        ClusterSecrets now = store.read();
        if (now.current().isEmpty()) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "this peer has no cluster secret to rotate");
        }
        change(new ClusterSecrets(now.current(), secret, now.previous()), "keyring.added");
    }

    private void switchTo(String fingerprint) {
        ClusterSecrets now = store.read();
        if (KeyringState.fingerprint(now.current()).equals(fingerprint)) {
            change(now, "keyring.switched");
        } else if (!now.next().isEmpty() && KeyringState.fingerprint(now.next()).equals(fingerprint)) {
            change(new ClusterSecrets(now.next(), "", now.current()), "keyring.switched");
        } else {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "this peer does not have the secret " + fingerprint);
        }
    }

    private void remove(String remainingFingerprint, List<?> keep) {
        ClusterSecrets now = store.read();
        if (!KeyringState.fingerprint(now.current()).equals(remainingFingerprint)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "this peer has not switched to the secret " + remainingFingerprint);
        }
        change(new ClusterSecrets(now.current(), "", ""), "keyring.removed");
        // A connection outlives its key. Peers that have the remaining secret connect again.
        Host running = host.get();
        running.connections().stream()
                .map(Connection::remotePeer)
                .distinct()
                .filter(peer -> !keep.contains(peer.toString()))
                .toList()
                .forEach(running::disconnect);
    }

    private void change(ClusterSecrets wanted, String eventType) {
        Host running = host.get();
        boolean differs = !wanted.equals(store.read());
        if (differs) {
            try {
                store.write(wanted);
            } catch (IOException e) {
                throw new ClusterException(ErrorCode.STORAGE, "cannot write service.json: " + e.getMessage(), e);
            }
        }
        running.useSecrets(
                NetworkSecret.ofHex(wanted.current()),
                wanted.others().stream().map(NetworkSecret::ofHex).toList());
        if (differs) {
            List<String> others =
                    wanted.others().stream().map(KeyringState::fingerprint).toList();
            String message = "this peer dials with the cluster secret " + KeyringState.fingerprint(wanted.current())
                    + (others.isEmpty()
                            ? " and accepts no other"
                            : " and also accepts " + String.join(" and ", others));
            events.accept(new Event(eventType, Map.of("message", message)));
        }
    }
}
