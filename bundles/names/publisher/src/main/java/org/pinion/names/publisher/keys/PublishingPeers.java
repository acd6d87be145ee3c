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

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.names.common.store.NameKey;
import org.pinion.names.common.store.NameStore;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Knows which peers take part in publishing, and which of them can decrypt a key. Thread-safe. */
public final class PublishingPeers {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Query<Query.Empty, Status> STATUS =
            new Query<>("names.status", Query.Empty.class, Status.class, TIMEOUT);

    private final PeerId self;
    private final Part<Keyring> keyring;
    private final Part<PeerNames> members;
    private final Queries queries;
    private final NameStore store;

    /**
     * A peer takes part if it is {@code active} or on {@code standby}. Release 986b243 reads only the former, and leaves all work to the
     * active peer with the lowest ID, so a peer that is unfit for the work must not claim to be active.
     */
    private record Status(
            boolean active,
            List<String> secrets,
            @DocumentField(optional = true) boolean standby) {}

    /** Looks its services up when they are needed. */
    public PublishingPeers(PeerId self, NameStore store, Parts parts) {
        this.self = self;
        keyring = parts.of(Keyring.class);
        members = parts.of(PeerNames.class);
        queries = new Queries(parts);
        this.store = store;
    }

    /** Answers peers of release 986b243 from now on. {@code isWorking} says whether this peer's shared jobs run and succeed. */
    public void answer(BooleanSupplier isWorking) {
        queries.answer(STATUS, (caller, request) -> status(isWorking.getAsBoolean()));
    }

    private Status status(boolean isWorking) {
        boolean takesPart = takesPart();
        boolean isFit = isWorking
                && members.get().live().stream()
                        .noneMatch(member -> member.peer().equals(self) && member.full());
        return new Status(takesPart && isFit, List.copyOf(keyring.get().ids()), takesPart && !isFit);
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
