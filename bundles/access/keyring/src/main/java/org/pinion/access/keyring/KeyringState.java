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

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.config.internal.ClusterSecrets;

/**
 * What a peer reports about its cluster secrets. It holds fingerprints, which are empty for a secret that is not set.
 *
 * @param obstacle why the peer cannot store another secret; empty if it can
 */
record KeyringState(String current, String next, String previous, String obstacle) {
    private static final int FINGERPRINT_BYTES = 6;

    static KeyringState of(ClusterSecrets secrets, String obstacle) {
        return new KeyringState(
                fingerprint(secrets.current()), fingerprint(secrets.next()), fingerprint(secrets.previous()), obstacle);
    }

    /** The start of the SHA-256 digest of the secret's hex digits, which an operator can compute with {@code sha256sum}. */
    static String fingerprint(String secret) {
        if (secret.isEmpty()) {
            return "";
        }
        byte[] digest =
                Multihash.sha256(secret.getBytes(StandardCharsets.US_ASCII)).digest();
        return HexFormat.of().formatHex(digest, 0, FINGERPRINT_BYTES);
    }
}
