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
package org.pinion.access.keyring.sealing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Exchanges sealing secrets with the live members that may have them, and knows which member has which. Thread-safe. */
final class SecretExchange {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Query<Inventory, Offer> OFFER =
            new Query<>("keyring.secrets", Inventory.class, Offer.class, TIMEOUT);

    /** A rotation asks each member directly, because one can be reachable before its pings show that. */
    private static final Query<Query.Empty, Query.Empty> ROTATES =
            new Query<>("keyring.rotates", Query.Empty.class, Query.Empty.class, TIMEOUT);

    private static final Query<Handover, Inventory> HANDOVER =
            new Query<>("keyring.handover", Handover.class, Inventory.class, TIMEOUT);

    private final PeerId self;
    private final SealingSecrets secrets;
    private final SecretRecords records;
    private final Parts parts;
    private final Part<PeerNames> members;
    private final Queries queries;
    private final AtomicLong rounds = new AtomicLong();
    private final AtomicReference<Survey> survey = new AtomicReference<>(new Survey(0));

    /** The secrets of the peers that answered, the peers that exchange none with this one, and those that keep none. */
    private record Survey(long round, Map<PeerId, Set<String>> ids, Set<PeerId> refusing, Set<PeerId> unsupported) {
        Survey(long round) {
            this(round, new TreeMap<>(), new HashSet<>(), new HashSet<>());
        }
    }

    private record Inventory(List<String> ids) {}

    /** The IDs of a peer's secrets, whether it exchanges secrets with the caller, and those that the caller lacks. */
    private record Offer(List<String> ids, boolean exchanges, List<Secret> secrets) {}

    private record Handover(List<Secret> secrets) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Secret(byte[] secret) {}

    SecretExchange(PeerId self, SealingSecrets secrets, SecretRecords records, Parts parts) {
        this.self = self;
        this.secrets = secrets;
        this.records = records;
        this.parts = parts;
        members = parts.of(PeerNames.class);
        queries = new Queries(parts);
    }

    /** Answers the other peers from now on. */
    void answer() {
        queries.answer(ROTATES, (caller, request) -> Query.EMPTY);
        queries.answer(
                OFFER,
                (caller, request) ->
                        new Offer(List.copyOf(secrets.ids()), isRecipient(caller), lackedBy(caller, request.ids())));
        queries.answer(HANDOVER, (caller, request) -> {
            if (!takesFrom(caller)) {
                throw new ClusterException(ErrorCode.FORBIDDEN, "this peer takes no secrets from " + caller);
            }
            store(request.secrets());
            return new Inventory(List.copyOf(secrets.ids()));
        });
    }

    private boolean isRecipient(PeerId peer) {
        return new SecretRecipients(parts).includes(peer);
    }

    private boolean takesFrom(PeerId peer) {
        return records.table().unwritable().isEmpty() && isRecipient(peer);
    }

    /** Only a peer's ping shows that it is no follower. */
    private List<Secret> lackedBy(PeerId peer, Collection<String> ids) {
        List<Secret> lacked = secrets.stored().stream()
                .filter(secret -> !ids.contains(secret.id()))
                .map(secret -> new Secret(secret.bytes()))
                .toList();
        return !lacked.isEmpty() && liveOthers(true).contains(peer) && isRecipient(peer) ? lacked : List.of();
    }

    private void store(List<Secret> received) {
        secrets.store(received.stream()
                .flatMap(one -> SealingSecret.of(one.secret()).stream())
                .toList());
    }

    private List<PeerId> liveOthers(boolean writes) {
        return members.get().live().stream()
                .filter(member -> member.writes() == writes && !member.peer().equals(self))
                .map(PeerNames.Member::peer)
                .toList();
    }

    /** Fetches the secrets that this peer lacks, and hands over those that others lack; blocks for a few seconds at most. */
    void run() {
        Survey next = new Survey(rounds.incrementAndGet());
        List<Secret> received = fetch(next);
        Map<PeerId, List<Secret>> lacked = new TreeMap<>();
        next.ids.forEach(
                (peer, ids) -> lacked.put(peer, next.refusing.contains(peer) ? List.of() : lackedBy(peer, ids)));
        lacked.values().removeIf(List::isEmpty);
        queries.askEach(lacked.keySet(), HANDOVER, peer -> new Handover(lacked.getOrDefault(peer, List.of())))
                .forEach(outcome ->
                        outcome.response().ifPresent(held -> next.ids.put(outcome.peer(), Set.copyOf(held.ids()))));
        survey.updateAndGet(last -> last.round > next.round ? last : next);
        // This comes last, so that a peer with a full disk still hands its own secrets over.
        store(received);
    }

    private List<Secret> fetch(Survey next) {
        List<Secret> received = new ArrayList<>();
        for (PeerOutcome<Offer> outcome :
                queries.askAll(liveOthers(true), OFFER, new Inventory(List.copyOf(secrets.ids())))) {
            PeerId peer = outcome.peer();
            if (outcome.kind() == PeerOutcome.Kind.UNSUPPORTED) {
                next.unsupported.add(peer);
            }
            outcome.response().ifPresent(offer -> {
                next.ids.put(peer, Set.copyOf(offer.ids()));
                if (!offer.exchanges()) {
                    next.refusing.add(peer);
                } else if (takesFrom(peer)) {
                    received.addAll(offer.secrets());
                }
            });
        }
        return received;
    }

    /** The members that get this peer's secrets and do not respond now. Blocks for a few seconds at most. */
    List<PeerId> unableToRotate() {
        return queries
                .askAll(
                        others().stream()
                                .filter(Keyring.Holder::receives)
                                .map(Keyring.Holder::peer)
                                .toList(),
                        ROTATES,
                        Query.EMPTY)
                .stream()
                .filter(outcome -> outcome.response().isEmpty())
                .map(PeerOutcome::peer)
                .toList();
    }

    /** See {@link Keyring#others}. */
    List<Keyring.Holder> others() {
        Survey last = Objects.requireNonNull(survey.get());
        List<PeerId> readers = liveOthers(false);
        TrustPolicy trust = parts.of(TrustPolicy.class).get();
        PeerNames names = members.get();
        List<PeerId> offline = names.offline();
        return names.members().stream()
                .filter(peer -> names.isAlive(peer) || offline.contains(peer))
                .filter(peer -> !peer.equals(self)
                        && trust.isTrusted(peer)
                        && !readers.contains(peer)
                        && !last.unsupported.contains(peer))
                .map(peer -> describe(peer, last))
                .toList();
    }

    private Keyring.Holder describe(PeerId peer, Survey last) {
        Set<String> answered = last.ids.get(peer);
        Set<String> ids = answered == null ? records.heldBy(peer).orElse(Set.of()) : answered;
        // One common secret unwraps the others from the records.
        boolean receives =
                !Collections.disjoint(ids, secrets.ids()) || (!last.refusing.contains(peer) && isRecipient(peer));
        return new Keyring.Holder(peer, ids, answered != null && members.get().isAlive(peer), receives);
    }
}
