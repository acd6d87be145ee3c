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
package org.pinion.names.publisher.keys;

import java.util.Map;
import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.names.common.store.NameKey;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.Keyring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encrypts and decrypts the private keys of names with the sealing secrets. Any thread; blocks as {@link Keyring} does. */
public final class KeySealer {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");

    private final Part<Keyring> keyring;

    /** Looks the keyring up when it is needed. */
    public KeySealer(Parts parts) {
        keyring = parts.of(Keyring.class);
    }

    /** Whether this peer has a secret with which the key is encrypted. */
    public boolean canOpen(NameKey key) {
        return key.isSealedWithAny(keyring.get().ids());
    }

    boolean needsResealing(NameKey key) {
        return keyring.get().needsResealing(key.sealed().keySet());
    }

    /** The key with copies for the current secrets, and none for rotated ones; empty if it cannot be opened. */
    Optional<NameKey> reseal(NameKey key) {
        return open(key)
                .map(opened -> key.withSealed(seal(opened), keyring.get().rotatedIds()));
    }

    /** Encrypts a key, and returns the results by the IDs of the secrets. */
    public Map<String, byte[]> seal(PrivateKey key) {
        return keyring.get().sealWithEach(key.marshal(), PeerId.of(key).bytes());
    }

    /** Decrypts a key; empty if this peer has none of its secrets, or if it is damaged. */
    public Optional<PrivateKey> open(NameKey key) {
        if (!canOpen(key)) {
            return Optional.empty();
        }
        Optional<byte[]> opened =
                keyring.get().openAny(key.sealed(), key.ipnsName().bytes());
        if (opened.isEmpty()) {
            LOG.warn("the encrypted key of {} is damaged; import it again", key.path());
        }
        return opened.map(PrivateKey::unmarshal);
    }
}
