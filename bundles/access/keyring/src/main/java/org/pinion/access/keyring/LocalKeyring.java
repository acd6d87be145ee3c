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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterSecretStore;
import org.pinion.spi.config.internal.ClusterSecrets;
import org.pinion.spi.events.Event;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.query.Query;

/**
 * Carries out the steps of a rotation on this peer. A step is stored before it is applied, and repeating it changes nothing.
 * Any thread.
 */
final class LocalKeyring {
    static final Query<Request, KeyringState> QUERY =
            new Query<>("keyring.step", Request.class, KeyringState.class, Duration.ofSeconds(10));

    private final ClusterSecretStore store;
    private final Part<Host> host;
    private final Consumer<Event> events;

    LocalKeyring(ClusterSecretStore store, Part<Host> host, Consumer<Event> events) {
        this.store = store;
        this.host = host;
        this.events = events;
    }

    /**
     * A step. {@code add} has the secret, {@code switch} and {@code remove} have the fingerprint of the secret to dial with, and
     * {@code remove} keeps the connections of the peers that are known to have that secret.
     */
    record Request(
            String step,
            @DocumentField(optional = true) @Nullable String secret,
            @DocumentField(optional = true) @Nullable String fingerprint,
            @DocumentField(optional = true) @Nullable List<PeerId> keep) {
        /** Leaves out the secret. */
        @Override
        public String toString() {
            return step;
        }
    }

    synchronized KeyringState answer(Request request) {
        switch (request.step()) {
            case "status" -> {}
            case "add" -> add(required(request.secret(), "secret"));
            case "switch" -> switchTo(required(request.fingerprint(), "fingerprint"));
            case "remove" ->
                remove(
                        required(request.fingerprint(), "fingerprint"),
                        Objects.requireNonNullElse(request.keep(), List.of()));
            default -> throw new ClusterException(ErrorCode.NOT_SUPPORTED, "a rotation has no step " + request.step());
        }
        return KeyringState.of(store.read(), store.obstacle().orElse(""));
    }

    private static String required(@Nullable String value, String key) {
        if (value == null) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "this step of a rotation needs a " + key);
        }
        return value;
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

    private void remove(String remainingFingerprint, List<PeerId> keep) {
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
                .filter(peer -> !keep.contains(peer))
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
                throw new ClusterException(ErrorCode.STORAGE, "cannot store the cluster secret: " + e.getMessage(), e);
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
