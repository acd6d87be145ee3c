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
package org.pinion.config.identity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.TextFile;
import org.pinion.config.file.JsonTree;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.ipld.multiformats.PublicKey;

/**
 * A peer's ID and private key, as stored in identity.json. The key never appears in messages.
 *
 * @param id the peer ID
 * @param key its private key
 */
public record IdentityFile(PeerId id, PrivateKey key) {
    public static final String FILE = "identity.json";
    private static final String WRONG_ENVIRONMENT = "applying environment variables to the identity: ";

    /** The start of a libp2p key message of the type Ed25519. The seed and the public key follow. */
    private static final byte[] ED25519_HEADER = {0x08, 0x01, 0x12, 0x40};

    private static final int ED25519_HALF_BYTES = 32;

    public static IdentityFile generate() {
        PrivateKey key = PrivateKey.generate(KeyType.ED25519);
        return new IdentityFile(PeerId.of(key), key);
    }

    /**
     * Loads the identity from a peer's folder.
     *
     * @param service service.json, which held the identity in old versions
     * @throws IllegalArgumentException with the reference's message if the identity is missing or invalid
     */
    public static IdentityFile load(Path folder, Map<String, String> environment, Map<String, ?> service)
            throws IOException {
        Path file = folder.resolve(FILE);
        IdentityFile identity;
        if (!Files.notExists(file)) { // Not Files.exists: an unreadable folder may still contain the file.
            try {
                Map<String, @Nullable Object> json = JsonTree.parseObject(TextFile.read(file));
                identity = of(text(json, "id"), text(json, "private_key"));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("error loading identity from " + file + ": " + e.getMessage(), e);
            }
        } else {
            identity = inService(service, file);
        }
        return identity.withEnvironment(environment);
    }

    /**
     * Whether identity.json counts and has an Ed25519 key whose public half is that of its ID. Unlike {@link #load}, this does not
     * derive the public half from the seed: outside the framework, that makes Java verify BouncyCastle's signed jar.
     */
    public static boolean isPlausible(Path folder, Map<String, String> environment) {
        if (environment.containsKey("CLUSTER_ID") || environment.containsKey("CLUSTER_PRIVATEKEY")) {
            return false;
        }
        try {
            Map<String, @Nullable Object> json = JsonTree.parseObject(TextFile.read(folder.resolve(FILE)));
            byte[] message = Base64.getDecoder().decode(text(json, "private_key"));
            int header = ED25519_HEADER.length;
            return message.length == header + 2 * ED25519_HALF_BYTES
                    && Arrays.equals(message, 0, header, ED25519_HEADER, 0, header)
                    && PeerId.parse(text(json, "id"))
                            .matches(PublicKey.of(
                                    KeyType.ED25519,
                                    Arrays.copyOfRange(message, header + ED25519_HALF_BYTES, message.length)));
        } catch (IOException | IllegalArgumentException reportedByLoad) {
            return false;
        }
    }

    /** Returns true if the folder has no identity.json. */
    public static boolean isMissing(Path folder) {
        return !Files.exists(folder.resolve(FILE));
    }

    private static IdentityFile inService(Map<String, ?> service, Path file) {
        Object cluster = service.get("cluster");
        Map<?, ?> old = cluster instanceof Map<?, ?> map ? map : Map.of();
        if (!old.containsKey("id") && !old.containsKey("private_key")) {
            throw new IllegalArgumentException("error loading identity: open " + file
                    + ": no such file or directory; put it back, or make a new peer, with a new service.json and secret,"
                    + " with: ipfs-cluster-service --config " + file.getParent() + " init");
        }
        try {
            return of(text(old, "id"), text(old, "private_key"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("error loading identity: " + e.getMessage(), e);
        }
    }

    /** Applies the overrides {@code CLUSTER_ID} and {@code CLUSTER_PRIVATEKEY}, if they are set. */
    public IdentityFile withEnvironment(Map<String, String> environment) {
        String wantedId = environment.get("CLUSTER_ID");
        String wantedKey = environment.get("CLUSTER_PRIVATEKEY");
        if (wantedId == null && wantedKey == null) {
            return this;
        }
        try {
            return of(
                    wantedId == null ? id.toString() : wantedId,
                    wantedKey == null ? Base64.getEncoder().encodeToString(key.marshal()) : wantedKey);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(WRONG_ENVIRONMENT + e.getMessage(), e);
        }
    }

    private static String text(Map<?, ?> json, String name) {
        Object value = json.get(name);
        if (value == null) {
            return "";
        }
        if (value instanceof String text) {
            return text;
        }
        throw new IllegalArgumentException(name + " is " + JsonTree.typeOf(value) + ", must be a string");
    }

    private static IdentityFile of(String id, String key) {
        PeerId peer;
        try {
            peer = PeerId.parse(id);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("error decoding cluster ID: " + e.getMessage(), e);
        }
        byte[] message;
        try {
            message = Base64.getDecoder().decode(key);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("error decoding private_key: it is not base64 with padding");
        }
        if (message.length == 0) {
            throw new IllegalArgumentException("no identity private_key set");
        }
        PrivateKey secret;
        try {
            secret = PrivateKey.unmarshal(message);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("error parsing private_key ID: it is not a libp2p private key");
        }
        if (!peer.matches(secret.publicKey())) {
            throw new IllegalArgumentException("identity ID does not match the private_key");
        }
        return new IdentityFile(peer, secret);
    }

    /** Returns the content of identity.json. */
    public String toFile() {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("id", id.toString());
        json.put("private_key", Base64.getEncoder().encodeToString(key.marshal()));
        return JsonTree.pretty(json, 4);
    }

    @Override
    public String toString() {
        return "Identity[" + id + "]";
    }
}
