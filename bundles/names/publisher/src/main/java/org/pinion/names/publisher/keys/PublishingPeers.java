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
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Documents;
import org.pinion.maintenance.common.Waits;
import org.pinion.names.publisher.store.NameKey;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.records.ClusterRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows which live peers take part in publishing and which secrets each has, and hands this peer's secrets to those that may have
 * them. Periodic work falls to the peer with the lowest ID that can do it. Two peers may do it at once, so it must be safe to
 * repeat. Thread-safe.
 */
public final class PublishingPeers {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");
    private static final String STATUS = "names.status";
    private static final String SECRETS = "names.secrets";
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(10);

    private final PeerId self;
    private final SealingSecrets secrets;
    private final Executors executors;
    private final Parts parts;
    private final Part<PeerNames> members;
    private final Part<PeerQueries> queries;
    private final Part<ClusterRecords> records;
    private volatile @Nullable Survey survey;

    /** The peers that were asked, and the IDs of the secrets of those that take part. */
    private record Survey(long nanos, List<PeerId> asked, Map<PeerId, Set<String>> secretIds) {}

    /** Knows no peer until the first survey. */
    public PublishingPeers(PeerId self, SealingSecrets secrets, Parts parts, Executors executors) {
        this.self = self;
        this.secrets = secrets;
        this.executors = executors;
        this.parts = parts;
        members = parts.of(PeerNames.class);
        queries = parts.of(PeerQueries.class);
        records = parts.of(ClusterRecords.class);
    }

    /** What the other peers call. */
    public List<QueryHandler> handlers() {
        return List.of(new NameQuery(STATUS, (caller, request) -> status()), new NameQuery(SECRETS, this::receive));
    }

    private Map<String, Object> status() {
        return Map.of("active", isActive(), "secrets", List.copyOf(secrets.ids()));
    }

    private Map<String, Object> receive(PeerId caller, Map<String, Object> request) {
        if (!isActive() || !new SecretRecipients(parts).includes(caller)) {
            throw new ClusterException(ErrorCode.FORBIDDEN, "this peer takes no secrets from " + caller);
        }
        secrets.store(Documents.documents(request, "secrets").stream()
                .map(secret -> Documents.bytes(secret, "secret"))
                .toList());
        return status();
    }

    private boolean isActive() {
        ClusterRecords tables = records.now();
        return tables != null && tables.unavailable().isEmpty() && writers().contains(self);
    }

    /** The live peers that are trusted and no followers. */
    List<PeerId> writers() {
        return members.get().live().stream()
                .filter(PeerNames.Member::writes)
                .map(PeerNames.Member::peer)
                .toList();
    }

    /** Asks the peers if they have changed or the last survey is old; blocks for a few seconds at most. */
    public void surveyIfDue() {
        Survey last = survey;
        if (last == null
                || !last.asked.equals(writers())
                || executors.nanoTime() - last.nanos >= SURVEY_INTERVAL.toNanos()) {
            survey();
        }
    }

    /** Asks the peers now, and hands over the secrets that they lack; blocks for a few seconds at most. */
    public void survey() {
        List<PeerId> asked = writers();
        Map<PeerId, Map<String, ?>> requests = new HashMap<>();
        asked.stream().filter(peer -> !peer.equals(self)).forEach(peer -> requests.put(peer, Map.of()));
        Map<PeerId, Set<String>> secretIds = ask(STATUS, requests);
        requests.clear();
        SecretRecipients recipients = new SecretRecipients(parts);
        secretIds.forEach((peer, ids) -> {
            List<byte[]> lacking = secrets.storedExcept(ids);
            if (!lacking.isEmpty() && recipients.includes(peer)) {
                requests.put(
                        peer,
                        Map.of(
                                "secrets",
                                lacking.stream()
                                        .map(secret -> Map.of("secret", secret))
                                        .toList()));
            }
        });
        secretIds.putAll(ask(SECRETS, requests));
        survey = new Survey(executors.nanoTime(), asked, secretIds);
    }

    private Map<PeerId, Set<String>> ask(String query, Map<PeerId, Map<String, ?>> requests) {
        Map<PeerId, CompletableFuture<Map<String, Object>>> calls = new HashMap<>();
        requests.forEach((peer, request) -> calls.put(peer, queries.get().call(peer, query, request, TIMEOUT)));
        Map<PeerId, Set<String>> secretIds = new TreeMap<>();
        calls.forEach((peer, call) -> {
            try {
                Map<String, Object> status = Waits.await(call, TIMEOUT.multipliedBy(2), query);
                if (Documents.flag(status, "active") && status.get("secrets") instanceof List<?> ids) {
                    secretIds.put(peer, ids.stream().map(String::valueOf).collect(Collectors.toSet()));
                }
            } catch (ClusterException e) {
                LOG.debug("peer {} did not answer {}: {}", peer, query, e.getMessage());
            }
        });
        return secretIds;
    }

    /** Whether this peer prunes histories, polls followed names and sends records to the network. */
    public boolean isCoordinator() {
        return isFirstOf(others(ids -> true));
    }

    /** Whether this peer renews the records of a key. */
    public boolean isSigner(NameKey key) {
        return secrets.canOpen(key) && isFirstOf(otherHolders(key));
    }

    private boolean isFirstOf(List<PeerId> others) {
        return survey != null && isActive() && others.stream().allMatch(peer -> self.compareTo(peer) < 0);
    }

    /** The other live peers that can decrypt a key, as of the last survey. */
    public List<PeerId> otherHolders(NameKey key) {
        return others(ids -> !Collections.disjoint(ids, key.sealed().keySet()));
    }

    /** The other live peers that take part, as of the last survey. */
    public List<PeerId> others() {
        return others(ids -> true);
    }

    private List<PeerId> others(Predicate<Set<String>> bySecretIds) {
        Survey last = survey;
        PeerNames names = members.get();
        return last == null
                ? List.of()
                : last.secretIds.entrySet().stream()
                        .filter(peer -> bySecretIds.test(peer.getValue()) && names.isAlive(peer.getKey()))
                        .map(Map.Entry::getKey)
                        .toList();
    }
}
