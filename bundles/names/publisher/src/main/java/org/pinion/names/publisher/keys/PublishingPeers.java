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

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.common.store.NameKey;
import org.pinion.names.common.store.NameStore;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.Keyring;

/** Knows which peers take part in publishing, and which of them can decrypt a key. Thread-safe. */
public final class PublishingPeers {

    private final PeerId self;
    private final Part<Keyring> keyring;
    private final Part<PeerNames> members;
    private final NameStore store;

    /** Looks its services up when they are needed. */
    public PublishingPeers(PeerId self, NameStore store, Parts parts) {
        this.self = self;
        keyring = parts.of(Keyring.class);
        members = parts.of(PeerNames.class);
        this.store = store;
    }

    /** Whether this peer may change names. */
    public boolean takesPart() {
        return store.isWritable() && writers().contains(self);
    }

    /** The live peers that are trusted and no followers. */
    List<PeerId> writers() {
        return members.get().live().stream()
                .filter(PeerNames.Member::writes)
                .map(PeerNames.Member::peer)
                .toList();
    }

    /** Asks the peers now, and exchanges the secrets that they or this peer lack; blocks for a few seconds at most. */
    public void survey() {
        keyring.get().exchange();
    }

    /** Whether this peer can decrypt a key. */
    public boolean isHolder(NameKey key) {
        return key.isSealedWithAny(keyring.get().ids());
    }

    /** Whether a peer can decrypt a key; for another one, as of the last survey. */
    public boolean isHolder(NameKey key, PeerId peer) {
        return peer.equals(self) ? isHolder(key) : otherHolders(key).contains(peer);
    }

    /** The other live peers that can decrypt a key, as of the last survey. */
    public List<PeerId> otherHolders(NameKey key) {
        return keyring.get().others().stream()
                .filter(other -> other.online() && key.isSealedWithAny(other.ids()))
                .map(Keyring.Holder::peer)
                .toList();
    }

    /** Selects the keys that this peer can decrypt and no other member can, not even one that is offline. */
    public Predicate<NameKey> onlyHere() {
        List<Keyring.Holder> others = keyring.get().others();
        return key -> isHolder(key) && others.stream().noneMatch(other -> key.isSealedWithAny(other.ids()));
    }

    /** How another member gets this peer's keys; empty if there is no member that could have them. */
    public Optional<String> sharingRemedy() {
        List<Keyring.Holder> others = keyring.get().others();
        if (others.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                others.stream().anyMatch(Keyring.Holder::receives)
                        ? "the other members get the key once they are online and can save it"
                        : Keyring.REMEDY);
    }
}
